package dev.memdi.client;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Consistency;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.client.protocol.ChangesQuestion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A Redis command of a network client. A blocking one is a series of attempts, with polls for a
 * change of its keys in between. Each attempt is a numbered write, so it takes an element exactly
 * once, whichever nodes it reaches. A wait never ends during an attempt. Thread-safe.
 *
 * <p>An attempt over several shards tells no revision. So the call asks each shard for its present
 * one, and then tries again.
 */
final class RemoteCall {
  private static final long PAUSE_MILLIS = 100;

  /** A call needs a feature level that has commands. The node replaces it. */
  private static final int COMMANDS_LEVEL = 5;

  private final Backend backend;
  private final List<Bytes> arguments;
  private final List<Integer> keyPositions;
  private final boolean reads;
  private final Function<Operation, Request> options;
  private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();

  // guarded by this; no callback runs under the lock
  private final Set<Key> polled = new HashSet<>();
  private final Map<Key, Long> reached = new HashMap<>(); // by their shards before the last attempt
  private final Map<Key, Long> seen = new HashMap<>(); // revisions at which the keys had nothing
  private ReplyValue.@Nullable Blocked blocked; // by the last attempt that found nothing
  private @Nullable Outcome ending; // unless an attempt in flight finds something
  private boolean attempting = true;

  RemoteCall(
      Backend backend, List<Bytes> arguments, boolean reads, Function<Operation, Request> options) {
    this.backend = backend;
    this.arguments = arguments;
    this.keyPositions = keyPositions(arguments);
    this.reads = reads;
    this.options = options;
  }

  /** Returns what cancels the wait. */
  Runnable start(Consumer<Outcome> whenDone) {
    var ignored = outcome.thenAccept(whenDone);
    backend.submit(request(arguments), this::answered);
    return () -> end(new Outcome.Refused(RefusalKind.CANCELLED_BY_APPLICATION.unavailable()));
  }

  /**
   * The keys that a blocking command waits for. For other commands it is a guess that only chooses
   * the node, which finds the keys itself.
   */
  private static List<Integer> keyPositions(List<Bytes> arguments) {
    int size = arguments.size();
    int first = 1;
    int count = 1;
    switch (upper(arguments.getFirst())) {
      case "BLPOP", "BRPOP", "BZPOPMIN", "BZPOPMAX" -> count = size - 2;
      case "XGROUP", "XINFO", "OBJECT", "MEMORY", "LMPOP", "ZMPOP" -> first = 2;
      case "EVAL", "EVAL_RO", "EVALSHA", "EVALSHA_RO", "FCALL", "FCALL_RO" -> first = 3;
      case "BLMPOP", "BZMPOP" -> {
        first = 3;
        String number = size > 2 ? arguments.get(2).utf8() : "";
        count = number.matches("\\d{1,9}") ? Integer.parseInt(number) : 0;
      }
      case "XREAD", "XREADGROUP" -> {
        while (first < size && !upper(arguments.get(first)).equals("STREAMS")) {
          first += upper(arguments.get(first)).equals("GROUP") ? 3 : 1; // a name may be "streams"
        }
        count = (size - ++first) / 2;
      }
      default -> {}
    }
    boolean fits = count > 0 && count <= size - first;
    return fits ? IntStream.range(first, first + count).boxed().toList() : List.of(1);
  }

  private static String upper(Bytes argument) {
    return argument.utf8().toUpperCase(Locale.ROOT);
  }

  /** The node sets the time and the seed, and runs a command that does not write as a read. */
  private Request request(List<Bytes> sent) {
    CommandCall call = new CommandCall(sent, keyPositions, 0, 0, 0, COMMANDS_LEVEL);
    return options.apply(
        reads
            ? new Operation.Call(call)
            : new Operation.Steps(List.of(), List.of(new Step.Call(call, true))));
  }

  private void answered(Outcome ofAttempt) {
    Outcome got = ofAttempt;
    if (got instanceof Outcome.Done(Result.Many(var only), var assurance)) {
      got = Outcome.of(only.getFirst(), assurance);
    }
    if (got instanceof Outcome.Done(Result.Replied(ReplyValue.Blocked now), var assurance)) {
      boolean isFirst;
      synchronized (this) {
        isFirst = blocked == null;
        blocked = now;
        if (now.spansShards()) {
          seen.putAll(reached);
        } else {
          keys().forEach(key -> seen.put(key, now.seen().index()));
        }
      }
      if (isFirst && now.timeoutMillis() > 0) {
        Outcome nothing = new Outcome.Done(new Result.Replied(now.otherwise()), assurance);
        CompletableFuture<Outcome> timer = outcome.copy(); // an outcome cancels the timeout
        var ignored =
            timer
                .completeOnTimeout(nothing, now.timeoutMillis(), TimeUnit.MILLISECONDS)
                .thenAccept(this::end);
      }
      waitOn();
    } else if (got instanceof Outcome.Refused(Refusal why) && mayPass(why)) {
      after(PAUSE_MILLIS, this::waitOn);
    } else {
      outcome.complete(got);
    }
  }

  private static void after(long millis, Runnable task) {
    CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, Thread::startVirtualThread)
        .execute(task);
  }

  /** A call that has begun to wait continues while its shard has no leader. */
  private synchronized boolean mayPass(Refusal why) {
    return blocked != null
        && (why instanceof Refusal.Unavailable
            || (why instanceof Refusal.Busy busy && !busy.isLackOfRoom()));
  }

  private void waitOn() {
    List<Key> unpolled = new ArrayList<>();
    Outcome end;
    synchronized (this) {
      attempting = false;
      end = ending;
      keys().stream().filter(polled::add).forEach(unpolled::add);
      ReplyValue.Blocked last = blocked;
      if (last != null && last.retryMillis() > 0) {
        after(last.retryMillis(), () -> pauseEnded(last));
      }
    }
    if (end == null) {
      unpolled.forEach(key -> poll(key, 0));
    } else {
      outcome.complete(end);
    }
  }

  private List<Key> keys() {
    return keyPositions.stream().map(at -> new Key(arguments.get(at))).toList();
  }

  /** -1 if it is not known, so that a poll asks for the present revision. */
  private synchronized long seen(Key key) {
    return seen.getOrDefault(key, -1L);
  }

  private void poll(Key key, long from) {
    int shard = HashSlot.shardOf(HashSlot.of(key), backend.shards());
    backend.ask(
        ChangesQuestion.ofKey(shard, key, Math.max(from, seen(key) + 1)),
        changes -> changed(key, changes),
        next -> {}, // only for watches: the node finds the shard of a key
        why -> end(new Outcome.Refused(why)));
  }

  private void changed(Key key, Changes changes) {
    List<Bytes> retry = null;
    synchronized (this) {
      if (attempting || ending != null || blocked == null) {
        polled.remove(key); // the poll after the attempt starts at what that has seen
        return;
      }
      if (isNews(changes, seen(key))) {
        polled.remove(key);
        reached.put(key, changes.next() - 1);
        if (!seen.containsKey(key) && !reached.keySet().containsAll(keys())) {
          return;
        }
        attempting = true;
        retry = blocked.retry();
      }
    }
    if (retry == null) {
      poll(key, changes.next());
    } else {
      attempt(retry);
    }
  }

  @SuppressWarnings("ReferenceEquality") // a later attempt has a pause of its own
  private void pauseEnded(ReplyValue.Blocked by) {
    synchronized (this) {
      if (attempting || ending != null || blocked != by) {
        return;
      }
      attempting = true;
    }
    attempt(by.retry());
  }

  private void attempt(List<Bytes> retry) {
    Request usual = request(retry); // it must see the change, so it never reads locally
    backend.submit(
        new Request(usual.operation(), usual.ack(), Consistency.LINEARIZABLE, usual.timeout())
            .with(usual.patience()),
        this::answered);
  }

  private static boolean isNews(Changes changes, long seen) {
    return seen < 0
        ? changes.next() > 0
        : changes.gap() || changes.events().stream().anyMatch(it -> it.revision().index() > seen);
  }

  private void end(Outcome end) {
    synchronized (this) {
      if (ending != null) {
        return;
      }
      ending = end;
      if (attempting) {
        return;
      }
    }
    outcome.complete(end);
  }
}
