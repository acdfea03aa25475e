package dev.memdi.routing;

import dev.memdi.api.Assurance;
import dev.memdi.api.Clock;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.resharding.Retirement;
import dev.memdi.command.DataCommand;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.routing.BlockingCall.KeyShards;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The blocking calls of a {@link ShardSession}. A call is a series of ordinary attempts, and waits
 * between them in a queue for each of its keys.
 *
 * <p>A queue tracks a revision at which its key was empty, and the last revision that may have
 * changed the key. While the latter is higher, the queue is <i>awake</i>, and its first calls make
 * attempts. Otherwise {@link KeyPolls} asks the leader for the next change. So no change is missed,
 * in whatever order answers arrive.
 *
 * <p>Calls with keys in several shards wait in the session of shard 0, whose coordinator runs their
 * attempts. The revisions of a queue are always those of its key's shard. Attempts at {@link
 * ScriptedKeys} go to a coordinator too.
 */
final class WaitingCalls {
  private static final class Waiter {
    final BlockingCall call;
    final long sinceNanos;
    final Map<Queue, Long> queues = new LinkedHashMap<>(2); // revisions before the attempt
    BlockingCall.@Nullable Wait wait; // after the last attempt that found nothing
    @Nullable PendingOperation attempt; // in flight
    boolean diverted; // the attempt in flight
    boolean follows; // the attempt in flight was sent behind a write
    boolean usesLog; // it is too large to be diverted, or the coordinator was too slow
    boolean busy; // an attempt is in flight, or the waiter backs off after one
    boolean stalled; // one of its shards does not answer, so others need not wait for it

    Waiter(BlockingCall call, long sinceNanos) {
      this.call = call;
      this.sinceNanos = sinceNanos;
    }

    boolean isAtCoordinator() {
      return diverted || call.shards() != null;
    }
  }

  private static final class Queue {
    final Key key;
    final Object kind;
    final SequencedSet<Waiter> waiters = new LinkedHashSet<>(2);
    final List<Waiter> untried = new ArrayList<>(); // arrived while the queue was awake
    long empty = -1; // until an attempt has found nothing; a new replica is at revision 0
    long changed = -1;
    boolean tried; // an attempt has found nothing, if only at an unknown revision
    boolean hasTimer; // time alone may serve its calls
    int diverted; // attempts in flight
    int served; // calls served since it woke up, which bounds the attempts in flight

    Queue(Key key, Object kind) {
      this.key = key;
      this.kind = kind;
    }

    boolean isAwake() {
      return changed > empty;
    }
  }

  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final long MAX_TIMER_MILLIS = Duration.ofDays(1).toMillis();
  private static final int MAX_IN_FLIGHT = 1024;
  private static final int MAX_MOVES = 8;

  private final BlockedClients.CallsHost host;
  private final SessionCore core;
  private final Clock clock;
  private final LongAdder waiting;
  private final Map<BlockingCall, Waiter> waiters = new LinkedHashMap<>();
  private final Map<Key, Map<Object, Queue>> queues = new LinkedHashMap<>();
  private final SequencedSet<Queue> touched = new LinkedHashSet<>();
  private @Nullable KeyShards shards; // null until a call spans several shards
  private @Nullable Refusal retirement;

  /**
   * @param waiting counts the calls that have found nothing
   */
  WaitingCalls(BlockedClients.CallsHost host, SessionCore core, Clock clock, LongAdder waiting) {
    this.host = host;
    this.core = core;
    this.clock = clock;
    this.waiting = waiting;
  }

  /** Makes the first attempt of a call, but not before the calls that are due at its keys. */
  void add(BlockingCall call) {
    if (retirement != null) {
      call.complete(new Outcome.Refused(retirement));
      return;
    }
    BlockingCall.Wait earlier = call.earlierWait();
    Waiter waiter = new Waiter(call, earlier == null ? clock.nanos() : earlier.sinceNanos());
    waiters.put(call, waiter);
    shards = call.shards() == null ? shards : call.shards();
    // A coordinator may be stuck while this shard serves, so its calls have queues of their own.
    Object kind = List.of(call.kind(), call.shards() == null);
    boolean behind = false;
    for (Key key : call.keys()) {
      Queue queue =
          queues
              .computeIfAbsent(key, _ -> new LinkedHashMap<>(2))
              .computeIfAbsent(kind, _ -> new Queue(key, kind));
      waiter.queues.put(queue, 0L);
      if (queue.waiters.add(waiter) && queue.isAwake()) {
        behind = true;
        queue.untried.add(waiter);
        touch(queue);
      }
    }
    if (earlier != null) {
      resume(waiter, earlier);
    } else if (!behind) {
      attempt(waiter);
    }
    if (call.ending() != null) {
      end(call);
    }
  }

  /** Continues a wait that began in a retired shard, whose revisions mean nothing here. */
  private void resume(Waiter waiter, BlockingCall.Wait earlier) {
    waiter.wait = earlier;
    waiter.queues.keySet().forEach(queue -> queue.tried = true);
    waiting.increment();
    retryByTime(waiter, earlier.blocked());
    timeOutAfter(waiter, earlier.blocked().timeoutMillis());
    attempt(waiter);
  }

  /** Passes each call back to its router, as soon as it has no attempt in flight. */
  void retire(Refusal refusal) {
    retirement = refusal;
    for (Waiter waiter : List.copyOf(waiters.values())) {
      if (waiter.attempt == null) {
        finish(waiter, new Outcome.Refused(refusal));
      }
    }
  }

  /** Ends a cancelled or timed-out call, once it is certain that the call has popped nothing. */
  void end(BlockingCall call) {
    Waiter waiter = waiters.get(call);
    if (waiter == null) {
      return;
    }
    PendingOperation attempt = waiter.attempt;
    if (attempt == null) {
      giveUp(waiter);
      return;
    }
    if (waiter.wait == null) {
      host.sendWaiting(); // a client that has half-closed still gets an available element
      if (waiter.isAtCoordinator() && clock.nanos() - waiter.sinceNanos < PAUSE.toNanos()) {
        host.schedule(call, PAUSE, () -> end(call)); // the withdrawal would overtake the attempt
        return;
      }
    }
    core.requests().withdraw(attempt, BlockingCall.CANCELLED);
    host.flushSoon();
  }

  void endAll(Refusal refusal) {
    for (BlockingCall call : List.copyOf(waiters.keySet())) {
      call.end(refusal);
      end(call);
    }
  }

  /** The leader reports that a key may have changed at that revision. */
  void changed(Key key, long revision) {
    host.endPoll(shards, key);
    for (Queue queue : queues.getOrDefault(key, Map.of()).values()) {
      queue.changed = Math.max(queue.changed, revision);
      touch(queue);
    }
  }

  /**
   * Sends an attempt for each element that a write of this node may add, directly after it. They
   * then usually share a log entry. That saves the consumers a round trip, and the writer's next
   * command can't overtake the attempts.
   */
  void follow(Operation operation) {
    if (queues.isEmpty()) {
      return;
    }
    Map<Queue, Integer> arrivals = new LinkedHashMap<>();
    countArrivals(operation, List.of(), arrivals);
    // A move's destination may have waiters too. As in Redis, they come after those of the write.
    for (int moves = 0; moves <= MAX_MOVES && !arrivals.isEmpty(); moves++) {
      List<BlockingCall> started = new ArrayList<>();
      arrivals.forEach((queue, elements) -> followWith(queue, elements, started));
      arrivals.clear();
      started.forEach(call -> countArrivals(call.request().operation(), call.keys(), arrivals));
    }
  }

  private void countArrivals(Operation operation, List<Key> except, Map<Queue, Integer> arrivals) {
    if (!(operation instanceof Operation.Steps write)) {
      return;
    }
    for (Step step : write.steps()) {
      if (step instanceof Step.Call || step instanceof Step.Copy) {
        for (Key key : step.keys()) {
          Map<Object, Queue> ofKey = queues.get(key);
          int elements = ofKey == null || except.contains(key) ? 0 : addedBy(step);
          if (ofKey != null && elements > 0) {
            ofKey.values().forEach(queue -> arrivals.merge(queue, elements, Integer::sum));
          }
        }
      }
    }
  }

  /** An estimate: a wrong one costs needless attempts, or further rounds. */
  private static int addedBy(Step step) {
    if (!(step instanceof Step.Call(CommandCall call, _))) {
      return 1;
    }
    // an embedding application may submit unknown commands; the shard refuses them
    DataCommand command = DataCommands.find(call.words());
    return switch (command == null ? "" : command.name()) {
      case "lpush", "rpush" -> call.words().size() - 2;
      case "zadd" -> call.words().size() / 2 - 1;
      default -> command != null && command.has(DataCommand.Trait.DENYOOM) ? 1 : 0;
    };
  }

  /** Stops at a busy waiter, whose attempt may precede the write. Nobody must overtake it. */
  private void followWith(Queue queue, int elements, List<BlockingCall> started) {
    List<Waiter> first =
        queue.waiters.stream()
            .limit(Math.min(elements, MAX_IN_FLIGHT))
            .takeWhile(it -> !it.busy && it.call.request().operation() instanceof Operation.Write)
            .toList();
    for (Waiter waiter : first) {
      attempt(waiter, /* diverts= */ false);
      if (waiter.attempt == null) {
        return;
      }
      waiter.follows = true;
      started.add(waiter.call);
    }
  }

  /** Starts the attempts that are due, and polls the empty keys for changes. */
  void advance() {
    while (!touched.isEmpty()) {
      Queue queue = touched.removeFirst();
      if (queue.isAwake()) {
        int max = Math.clamp(queue.served, 1, MAX_IN_FLIGHT);
        queue.waiters.stream().filter(it -> !it.stalled).limit(max).toList().forEach(this::attempt);
        queue.untried.removeIf(waiter -> waiter.busy || !queue.waiters.contains(waiter));
        continue;
      }
      queue.served = 0;
      queue.untried.stream().filter(each -> each.wait == null).toList().forEach(this::attempt);
      queue.untried.clear();
      if (queue.tried && !queue.waiters.isEmpty()) {
        host.poll(shards, queue.key, queue.empty + 1);
      }
    }
  }

  private void touch(Queue queue) {
    touched.add(queue);
    host.flushSoon();
  }

  private void attempt(Waiter waiter) {
    // through the log, it would overtake the diverted attempts of its queues
    boolean diverts = core.scripted().shouldDivert(waiter.call.request(), clock.nanos());
    for (Queue queue : waiter.queues.keySet()) {
      diverts |= queue.diverted > 0;
    }
    attempt(waiter, diverts && !waiter.usesLog && waiter.call.shards() == null);
  }

  private void attempt(Waiter waiter, boolean diverts) {
    BlockingCall call = waiter.call;
    BlockingCall.Wait wait = waiter.wait;
    if (waiter.busy || !waiters.containsKey(call)) {
      return;
    }
    if (wait != null && call.ending() != null) {
      giveUp(waiter);
      return;
    }
    Request request =
        wait == null ? call.request() : call.retry(wait.blocked().retry(), clock.epochMillis());
    request = diverts || call.shards() != null ? ExecRouting.ofAttempt(request) : request;
    Optional<Refusal> refusal = wait == null ? Optional.empty() : call.refusal();
    if (refusal.isEmpty()) {
      var attempt =
          new Submission(request.within(SessionCore.FOREVER), it -> attemptEnded(waiter, it));
      refusal = core.add(attempt.with(Pacing.WAIT).with(call.listener()), clock.nanos());
    }
    if (refusal.isPresent()) {
      answered(waiter, new Outcome.Refused(refusal.get()));
      return;
    }
    waiter.busy = true;
    waiter.attempt = core.requests().last();
    waiter.diverted = diverts;
    waiter.queues.keySet().forEach(queue -> queue.diverted += diverts ? 1 : 0);
    waiter.queues.replaceAll((queue, _) ->
        Math.max(queue.changed, waiter.isAtCoordinator() ? call.reached(queue.key) : -1));
    if (diverts && wait == null) {
      withdrawAfterPause(waiter, clock.nanos());
    }
    host.flushSoon();
  }

  /** Only its first answer tells a call's timeout, so that must not wait for a long script. */
  private void withdrawAfterPause(Waiter waiter, long sentNanos) {
    PendingOperation attempt = waiter.attempt;
    Duration left = PAUSE.minusNanos(clock.nanos() - sentNanos);
    if (left.isPositive()) {
      host.schedule(waiter, left, () -> withdrawAfterPause(waiter, sentNanos));
    } else if (attempt != null) {
      waiter.usesLog = true;
      core.requests().withdraw(attempt, BlockingCall.CANCELLED);
      host.flushSoon();
    }
  }

  private void attemptEnded(Waiter waiter, Outcome outcome) {
    boolean wasFirstDiverted = waiter.diverted && waiter.wait == null;
    if (wasFirstDiverted) {
      host.unschedule(waiter);
    }
    answered(waiter, outcome);
    if (waiter.diverted) {
      waiter.diverted = false;
      waiter.queues.keySet().forEach(queue -> queue.diverted--);
    }
    if (wasFirstDiverted && waiter.usesLog && waiter.wait == null) {
      attempt(waiter);
    }
  }

  private void answered(Waiter waiter, Outcome ofAttempt) {
    Outcome outcome = BlockingCall.ofStep(ofAttempt);
    waiter.stalled =
        waiter.attempt != null
            && waiter.call.shards() != null
            && outcome instanceof Outcome.Refused(Refusal why)
            && stalls(waiter, why);
    int served = waiter.follows ? 0 : 1; // the others behind that write have had their attempts
    waiter.follows = false;
    waiter.busy = false;
    waiter.attempt = null;
    switch (outcome) {
      case Outcome.Done(Result.Replied(ReplyValue.Blocked blocked), Assurance assurance) ->
          foundNothing(waiter, blocked, assurance);
      case Outcome.Done(Result.Many _, _) -> {} // it was withdrawn in time
      case Outcome.Refused _ when waiter.stalled -> pause(waiter);
      case Outcome.Refused(Refusal.TooLarge _) when waiter.diverted -> {
        waiter.usesLog = true;
        pause(waiter);
      }
      case Outcome.Refused(Refusal refusal) when waitsOn(waiter, refusal) -> {}
      default -> {
        waiter.queues.keySet().forEach(queue -> queue.served += served);
        finish(waiter, outcome);
        if (waiter.wait != null && outcome instanceof Outcome.Done) {
          waiter.queues.keySet().stream().filter(it -> it.hasTimer).forEach(this::attemptFirst);
        }
        return;
      }
    }
    if (waiter.call.ending() != null) {
      giveUp(waiter);
    } else if (retirement != null) {
      finish(waiter, new Outcome.Refused(retirement));
    } else {
      waiter.queues.keySet().forEach(this::touch);
    }
  }

  /** Whether a refusal suggests an unresponsive shard, which also delays a coordinator's queue. */
  private static boolean stalls(Waiter waiter, Refusal refusal) {
    return refusal instanceof Refusal.Unavailable
        ? refusal.kind() != RefusalKind.WAIT_CANCELLED && Retirement.successorIn(refusal).isEmpty()
        : waiter.wait == null && refusal.kind() == RefusalKind.TRANSACTIONS;
  }

  private void foundNothing(Waiter waiter, ReplyValue.Blocked blocked, Assurance assurance) {
    boolean isFirst = waiter.wait == null;
    waiter.wait = new BlockingCall.Wait(waiter.sinceNanos, blocked, assurance);
    long seen =
        waiter.isAtCoordinator() ? -1 : blocked.seen().index(); // a batch has no revision yet
    waiter.queues.forEach((queue, before) -> {
      queue.empty = Math.max(queue.empty, Math.max(seen, before));
      queue.tried = true;
    });
    retryByTime(waiter, blocked);
    if (isFirst) {
      waiting.increment();
      waiter.call.beginsToWait();
      timeOutAfter(waiter, blocked.timeoutMillis());
    }
  }

  private void retryByTime(Waiter waiter, ReplyValue.Blocked blocked) {
    long usual = waiter.call.retryMillis();
    for (Queue queue : waiter.queues.keySet()) {
      if (usual > 0) {
        queue.hasTimer = true;
        retryAfter(queue, blocked.retryMillis() > 0 ? blocked.retryMillis() : usual, usual);
      }
    }
  }

  /** The calls of a queue would all find the same, so one of them looks. */
  private void retryAfter(Queue queue, long millis, long laterMillis) {
    if (!queue.waiters.isEmpty()) {
      host.schedule(
          queue,
          Duration.ofMillis(millis),
          () -> {
            attemptFirst(queue);
            retryAfter(queue, laterMillis, laterMillis);
          });
    }
  }

  private void attemptFirst(Queue queue) {
    queue.waiters.stream().filter(it -> !it.stalled).findFirst().ifPresent(this::attempt);
  }

  private void timeOutAfter(Waiter waiter, long millis) {
    if (millis <= 0) {
      return; // it has no timeout
    }
    long left = millis - (clock.nanos() - waiter.sinceNanos) / 1_000_000;
    if (left <= 0) {
      waiter.call.timeOut();
    } else {
      Duration delay = Duration.ofMillis(Math.min(left, MAX_TIMER_MILLIS));
      host.schedule(waiter.call, delay, () -> timeOutAfter(waiter, millis));
    }
  }

  /** Whether a refused attempt leaves the call without an outcome. */
  private boolean waitsOn(Waiter waiter, Refusal refusal) {
    if (refusal instanceof Refusal.Busy busy
        && !busy.isLackOfRoom()
        && (waiter.wait != null || busy.kind() != RefusalKind.RATE)) {
      pause(waiter);
      return true;
    }
    if (waiter.wait == null || refusal.kind() == RefusalKind.WAIT_CANCELLED) {
      return refusal.kind() == RefusalKind.WAIT_CANCELLED;
    }
    // as in Redis, a key of another type wakes nobody, but it fails a call that another key wakes
    List<Queue> wrong =
        waiter.queues.keySet().stream().filter(queue -> isOtherType(refusal, queue.key)).toList();
    if (wrong.isEmpty()
        || waiter.call.needsKey()
        || waiter.queues.keySet().stream().anyMatch(it -> it.isAwake() && !wrong.contains(it))) {
      return false;
    }
    wrong.forEach(it -> it.empty = Math.max(it.empty, waiter.queues.getOrDefault(it, 0L)));
    return true;
  }

  private void pause(Waiter waiter) {
    waiter.busy = true;
    host.schedule(
        waiter,
        PAUSE,
        () -> {
          waiter.busy = false;
          waiter.queues.keySet().forEach(this::touch);
          if (waiter.stalled || waiter.wait == null) {
            attempt(waiter);
          }
        });
  }

  private static boolean isOtherType(Refusal refusal, Key key) {
    return refusal instanceof Refusal.Invalid invalid
        && invalid.isWrongType()
        && invalid.shownKey().equals(key.toString());
  }

  private void giveUp(Waiter waiter) {
    finish(waiter, waiter.call.outcomeAtEnd(waiter.wait));
  }

  private void finish(Waiter waiter, Outcome outcome) {
    waiters.remove(waiter.call);
    for (Queue queue : waiter.queues.keySet()) {
      queue.waiters.remove(waiter);
      if (!queue.waiters.isEmpty()) {
        touch(queue);
        continue;
      }
      Map<Object, Queue> ofKey = queues.getOrDefault(queue.key, Map.of());
      ofKey.remove(queue.kind);
      if (ofKey.isEmpty()) {
        queues.remove(queue.key);
        host.endPoll(shards, queue.key);
      }
    }
    if (waiter.wait != null) {
      waiting.decrement();
      host.unschedule(waiter.call);
    }
    waiter.call.leave(waiter.wait);
    waiter.call.complete(outcome);
  }
}
