package dev.memdi.coordination;

import dev.memdi.api.Answers;
import dev.memdi.api.Key;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Step;
import dev.memdi.store.transaction.BatchAnswer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The requests of a coordinator that have no answer yet, in the order of their arrival.
 *
 * <p>The home rejects a whole batch if an edge has given up one of its requests. So a request that
 * may time out before its commit is refused, in a batch that has no other work to lose.
 */
final class ExecQueue {
  private final CoordinatorLimits limits;
  private final Map<WaitingExec.Id, WaitingExec> waiting = new LinkedHashMap<>();
  private long bytes;
  private OptionalLong batchBegun = OptionalLong.empty(); // of one that executes requests
  private long lastBatchMillis;
  private long usualBatchMillis; // the shorter of the last two: a failover slows only one
  private boolean refusing; // the last batch had only late requests

  ExecQueue(CoordinatorLimits limits) {
    this.limits = limits;
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /** The number of requests for blind batches, with those of the present one. */
  int blindRequests() {
    return (int)
        waiting.values().stream().filter(request -> request.blind && !request.late).count();
  }

  /** A request for which there is no room is dropped. Its edge repeats it. */
  void add(WaitingExec request) {
    WaitingExec same = waiting.get(request.id);
    if (same != null) {
      same.replyTo = request.replyTo;
      same.repeated = true;
    } else if (bytes < limits.queueBytes()) {
      waiting.put(request.id, request);
      bytes += request.bytes;
    }
  }

  /** Takes out the requests that have these answers. */
  Map<WaitingExec, Outcome> remove(List<BatchAnswer> answers) {
    Map<WaitingExec, Outcome> answered = new LinkedHashMap<>();
    for (BatchAnswer answer : answers) {
      WaitingExec request =
          waiting.remove(new WaitingExec.Id(answer.incarnation(), answer.sequence()));
      if (request != null) {
        bytes -= request.bytes;
        answered.put(request, answer.outcome());
      }
    }
    return answered;
  }

  /** These requests wait for a long command, so they are not late. Returns their edges. */
  Set<ActorRef<Answers>> excuse(Predicate<WaitingExec> which, long nowMillis) {
    Set<ActorRef<Answers>> edges = new LinkedHashSet<>();
    for (WaitingExec request : waiting.values()) {
      if (which.test(request)) {
        request.excusedMillis = nowMillis;
        edges.add(request.replyTo);
      }
    }
    return edges;
  }

  /** The requests for the next batch. Late ones and the others take turns. */
  List<WaitingExec> next(Set<Integer> silentShards, long nowMillis) {
    batchBegun.ifPresent(begun -> {
      usualBatchMillis = Math.min(lastBatchMillis, nowMillis - begun);
      lastBatchMillis = nowMillis - begun;
    });
    List<WaitingExec> late = refuseLate(silentShards, nowMillis);
    List<WaitingExec> timely = late.isEmpty() || refusing ? timely(silentShards) : List.of();
    refusing = timely.isEmpty() && !late.isEmpty();
    batchBegun = timely.isEmpty() ? OptionalLong.empty() : OptionalLong.of(nowMillis);
    return refusing ? late : timely;
  }

  private List<WaitingExec> refuseLate(Set<Integer> silentShards, long nowMillis) {
    long patience = limits.patience().toMillis();
    long inTime = Math.max(patience / 4, patience - 2 * usualBatchMillis);
    List<WaitingExec> late = new ArrayList<>();
    for (WaitingExec request : waiting.values()) {
      long waited = nowMillis - request.arrivedMillis;
      Optional<Integer> silent = request.awaited.filter(silentShards::contains);
      if (waited <= inTime || late.size() == CoordinatorLimits.MOST_REQUESTS) {
        break;
      }
      waited = nowMillis - request.excusedMillis;
      if (request.late || waited > (silent.isEmpty() ? inTime : patience)) {
        request.late = true;
        request.refusal = request.refusal.or(() -> Optional.of(tooLate(silent)));
        late.add(request);
      }
    }
    return late;
  }

  /**
   * All changes of a batch in one shard get one revision. So a request that tells revisions comes
   * last, and no later one of the batch writes its keys.
   */
  private List<WaitingExec> timely(Set<Integer> silentShards) {
    List<WaitingExec> batch = new ArrayList<>();
    List<WaitingExec> last = new ArrayList<>();
    Set<Key> keysOfLast = new HashSet<>();
    boolean lastIsOpen = false; // one of them may use any key
    for (WaitingExec request : waiting.values()) {
      if (batch.size() + last.size() == CoordinatorLimits.MOST_REQUESTS) {
        break;
      }
      if (request.late
          || (request.refusal.isEmpty()
              && request.awaited.filter(silentShards::contains).isPresent())) {
        continue;
      }
      if (request.refusal.isPresent() || !request.exec.needsRevisions()) {
        batch.add(request);
      } else if (request.onlyReads()) {
        last.add(request);
        keysOfLast.addAll(request.exec.keys());
      } else if (!lastIsOpen && (last.isEmpty() || namesOtherKeys(request, keysOfLast))) {
        last.add(request);
        keysOfLast.addAll(request.exec.keys());
        lastIsOpen = !namesItsKeys(request);
      }
    }
    // Under load, the end of a batch is cut off. So those at the end go alone when they are oldest.
    if (!last.isEmpty() && !batch.isEmpty() && isOverdue(last.getFirst(), batch.getFirst())) {
      return last;
    }
    batch.addAll(last);
    return batch;
  }

  private static boolean isOverdue(WaitingExec request, WaitingExec oldestOther) {
    return oldestOther.arrivedMillis - request.arrivedMillis > CoordinatorLimits.LONGEST_RUN_MILLIS;
  }

  private static boolean namesOtherKeys(WaitingExec request, Set<Key> keys) {
    return namesItsKeys(request) && request.exec.keys().stream().noneMatch(keys::contains);
  }

  private static boolean namesItsKeys(WaitingExec request) {
    return request.exec.steps().steps().stream()
        .noneMatch(step -> step instanceof Step.Script || step instanceof Step.Call);
  }

  private static Refusal tooLate(Optional<Integer> silentShard) {
    return silentShard
        .<Refusal>map(shard ->
            new Refusal.Unavailable("shard %d of the keyspace does not answer".formatted(shard)))
        .orElse(Refusal.Busy.TRANSACTIONS);
  }
}
