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
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * A coordinator's unanswered requests, in order of arrival.
 *
 * <p>The home rejects a whole batch if an edge has abandoned one of its requests. So a request that
 * may time out before its commit is <em>late</em>. Late requests are refused in a separate batch,
 * whose rejection wastes no work.
 */
final class ExecQueue {
  private final CoordinatorLimits limits;
  private final Map<WaitingExec.Id, WaitingExec> waiting = new LinkedHashMap<>();
  private final Set<WaitingExec> deferred = new LinkedHashSet<>();
  private long bytes;
  private OptionalLong batchBegun = OptionalLong.empty(); // empty after a batch of late requests
  private long lastBatchMillis;
  private long usualBatchMillis; // the shorter of the last two: a failover slows only one
  private boolean refusing; // the last batch had only late requests

  ExecQueue(CoordinatorLimits limits) {
    this.limits = limits;
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  int size() {
    return waiting.size();
  }

  void forEach(Consumer<WaitingExec> action) {
    waiting.values().forEach(action);
  }

  /** The requests that wait for {@link ContendedKeys}. Those that the caller removes run again. */
  Set<WaitingExec> deferred() {
    return deferred;
  }

  void defer(WaitingExec request) {
    if (request.equals(waiting.get(request.id))) { // neither a retry nor dropped
      deferred.add(request);
    }
  }

  /** The number of requests for blind batches, including those in flight. */
  int blindRequests() {
    return (int)
        waiting.values().stream().filter(request -> request.blind && !request.late).count();
  }

  /** Queues a request, or records its retry. A full queue drops it, and the edge retries. */
  void add(WaitingExec request) {
    if (!recordRetry(request.id, request.replyTo) && bytes < limits.queueBytes()) {
      waiting.put(request.id, request);
      bytes += request.bytes;
    }
  }

  /** Returns false if no such request waits. */
  boolean recordRetry(WaitingExec.Id id, ActorRef<Answers> replyTo) {
    WaitingExec same = waiting.get(id);
    if (same != null) {
      same.replyTo = replyTo;
      same.retried = true;
    }
    return same != null;
  }

  /** Removes the requests that these answers belong to, and returns their outcomes. */
  Map<WaitingExec, Outcome> remove(List<BatchAnswer> answers) {
    Map<WaitingExec, Outcome> answered = new LinkedHashMap<>();
    for (BatchAnswer answer : answers) {
      WaitingExec request =
          waiting.remove(new WaitingExec.Id(answer.incarnation(), answer.sequence()));
      if (request != null) {
        bytes -= request.bytes;
        deferred.remove(request);
        answered.put(request, answer.outcome());
      }
    }
    return answered;
  }

  /** Restarts the timeouts of requests that a long command blocks, and returns their edges. */
  Set<ActorRef<Answers>> restartTimeouts(Predicate<WaitingExec> which, long nowMillis) {
    Set<ActorRef<Answers>> edges = new LinkedHashSet<>();
    for (WaitingExec request : waiting.values()) {
      if (which.test(request)) {
        request.timeoutStartMillis = nowMillis;
        edges.add(request.replyTo);
      }
    }
    return edges;
  }

  /** The candidates for the next batch. Batches of late and of timely requests alternate. */
  List<WaitingExec> next(Set<Integer> unresponsiveShards, long nowMillis) {
    batchBegun.ifPresent(begun -> {
      usualBatchMillis = Math.min(lastBatchMillis, nowMillis - begun);
      lastBatchMillis = nowMillis - begun;
    });
    List<WaitingExec> late = refuseLate(unresponsiveShards, nowMillis);
    List<WaitingExec> timely = late.isEmpty() || refusing ? timely(unresponsiveShards) : List.of();
    refusing = timely.isEmpty() && !late.isEmpty();
    batchBegun = timely.isEmpty() ? OptionalLong.empty() : OptionalLong.of(nowMillis);
    return refusing ? late : timely;
  }

  /**
   * The requests for a pipelined batch. They end before the first one that can't join or may be
   * late, so that none starves.
   */
  List<WaitingExec> nextBehind(
      Set<WaitingExec> inFlight, Predicate<WaitingExec> canJoin, int maxRequests, long nowMillis) {
    List<WaitingExec> batch = new ArrayList<>();
    int max = Math.min(maxRequests, CoordinatorLimits.MAX_REQUESTS);
    long earliest = nowMillis - inTimeMillis();
    for (WaitingExec request : waiting.values()) {
      if (inFlight.contains(request) || deferred.contains(request)) {
        continue;
      }
      if (batch.size() == max || request.arrivedMillis < earliest || !canJoin.test(request)) {
        break;
      }
      batch.add(request);
    }
    batchBegun = batch.isEmpty() ? batchBegun : OptionalLong.of(nowMillis);
    return batch;
  }

  /** The longest wait after which a request is still likely to commit before its timeout. */
  private long inTimeMillis() {
    long patience = limits.patience().toMillis();
    return Math.max(patience / 4, patience - 2 * usualBatchMillis);
  }

  private List<WaitingExec> refuseLate(Set<Integer> unresponsiveShards, long nowMillis) {
    long patience = limits.patience().toMillis();
    long inTime = inTimeMillis();
    List<WaitingExec> late = new ArrayList<>();
    for (WaitingExec request : waiting.values()) {
      long waited = nowMillis - request.arrivedMillis;
      Optional<Integer> unresponsive = request.awaited.filter(unresponsiveShards::contains);
      if (waited <= inTime || late.size() == CoordinatorLimits.MAX_REQUESTS) {
        break;
      }
      waited = nowMillis - request.timeoutStartMillis;
      if (request.late || waited > (unresponsive.isEmpty() ? inTime : patience)) {
        request.late = true;
        request.refusal = request.refusal.or(() -> Optional.of(tooLate(unresponsive)));
        late.add(request);
      }
    }
    return late;
  }

  /**
   * Orders the requests that can run. All changes of a batch in one shard get the same revision. So
   * a request that returns revisions comes last, and no later request of the batch writes its keys.
   */
  private List<WaitingExec> timely(Set<Integer> unresponsiveShards) {
    List<WaitingExec> batch = new ArrayList<>();
    List<WaitingExec> last = new ArrayList<>();
    Set<Key> keysOfLast = new HashSet<>();
    boolean lastUsesAnyKey = false; // a request in last may use undeclared keys
    for (WaitingExec request : waiting.values()) {
      if (batch.size() + last.size() == CoordinatorLimits.MAX_REQUESTS) {
        break;
      }
      if (request.late
          || deferred.contains(request)
          || (request.refusal.isEmpty()
              && request.awaited.filter(unresponsiveShards::contains).isPresent())) {
        continue;
      }
      if (request.refusal.isPresent() || !request.exec.needsRevisions()) {
        batch.add(request);
      } else if (request.onlyReads()) {
        last.add(request);
        keysOfLast.addAll(request.exec.keys());
      } else if (!lastUsesAnyKey && (last.isEmpty() || declaresOtherKeys(request, keysOfLast))) {
        last.add(request);
        keysOfLast.addAll(request.exec.keys());
        lastUsesAnyKey = !declaresAllKeys(request);
      }
    }
    // Under load, a batch drops its tail. So an overdue tail runs alone, or it would starve.
    if (!last.isEmpty() && !batch.isEmpty() && isOverdue(last.getFirst(), batch.getFirst())) {
      return last;
    }
    batch.addAll(last);
    return batch;
  }

  private static boolean isOverdue(WaitingExec request, WaitingExec oldestOther) {
    return oldestOther.arrivedMillis - request.arrivedMillis > CoordinatorLimits.MAX_RUN_MILLIS;
  }

  private static boolean declaresOtherKeys(WaitingExec request, Set<Key> keys) {
    return declaresAllKeys(request) && request.exec.keys().stream().noneMatch(keys::contains);
  }

  private static boolean declaresAllKeys(WaitingExec request) {
    return request.exec.steps().steps().stream()
        .noneMatch(step -> step instanceof Step.Script || step instanceof Step.Call);
  }

  private static Refusal tooLate(Optional<Integer> unresponsiveShard) {
    return unresponsiveShard
        .<Refusal>map(shard ->
            new Refusal.Unavailable("shard %d of the keyspace does not answer".formatted(shard)))
        .orElse(Refusal.Busy.TRANSACTIONS);
  }
}
