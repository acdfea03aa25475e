package dev.memdi.coordination;

import dev.memdi.api.Key;
import dev.memdi.store.transaction.BatchAnswer;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.ShardEffects;
import dev.memdi.store.transaction.UncommittedWrites;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;

/**
 * Lets a coordinator run its next batch while earlier ones commit. The run reads their uncommitted
 * writes, and the home commits it only after them. Only batches without locks are pipelined.
 *
 * <pre>
 *   batch 1   run │ commit ──────────► reply
 *   batch 2       │ run │ commit ──────────► reply
 *   batch 3             │ run │ commit ──────────► reply
 * </pre>
 *
 * <p>Once a batch can't be added, the pipeline drains, and the next batch begins a new one.
 */
final class BatchPipeline {
  static final int MAX_DEPTH = 32;

  /** A collection that all batches change retains the first batch's snapshot of the table. */
  static final long MAX_AGE_MILLIS = 1_000;

  /** From this many requests and other writes in flight on, requests linger to share a commit. */
  static final int BUSY_REQUESTS = 8;

  /** The length of that wait, counted from the previous batch. */
  static final Duration LINGER = Duration.ofMillis(5);

  /** After a pipelined run was wasted, this many batches commit alone. */
  private static final int BACK_OFF_BATCHES = 4;

  private record InFlight(
      BatchId id, List<WaitingExec> requests, List<Key> keys, long bytes, long sentMillis) {}

  private final CoordinatorContext context;
  private final ExecQueue queue;
  private final Runnable wakeUp;
  private final Queue<InFlight> batches = new ArrayDeque<>();
  private final Set<WaitingExec> requests = new HashSet<>();
  private UncommittedWrites writes = new UncommittedWrites();
  private long bytes;
  private long startMillis;
  private long lastAddedMillis;
  private boolean open; // all batches in flight were added
  private boolean lingering; // its timer runs
  private boolean commitsAreQuick; // so the next commit or request ends a wait, without a timer
  private int backOff;

  BatchPipeline(CoordinatorContext context, ExecQueue queue, Runnable wakeUp) {
    this.context = context;
    this.queue = queue;
    this.wakeUp = wakeUp;
  }

  UncommittedWrites writes() {
    return writes;
  }

  int depth() {
    return batches.size();
  }

  /** The coordinator has cancelled its timers. */
  void beginEpoch() {
    lingering = false;
  }

  /** Call it when no batch is in flight. It forgets the discarded ones. */
  void reset() {
    open = false;
    if (!batches.isEmpty()) {
      batches.clear();
      requests.clear();
      writes = new UncommittedWrites();
      bytes = 0;
    }
  }

  /** Offers a batch without locks, whose commit is about to be sent. */
  void add(BatchId id, List<WaitingExec> executed, BatchRun run, List<ShardEffects.KeyWrite> own) {
    lastAddedMillis = context.host().millis();
    startMillis = batches.isEmpty() ? lastAddedMillis : startMillis;
    open =
        backOff == 0
            && run.isInHeap()
            && run.unloggedAnswers().isEmpty()
            && bytes + run.bytesInFlight() <= context.limits().batchBytes();
    for (WaitingExec request : executed) {
      open &= !request.late;
    }
    for (BatchAnswer answer : run.answers()) {
      open &= !answer.provisional();
    }
    backOff = Math.max(0, backOff - 1);
    if (open) {
      batches.add(
          new InFlight(
              id,
              executed,
              writes.add(id, own, run.table()),
              run.bytesInFlight(),
              lastAddedMillis));
      requests.addAll(executed);
      bytes += run.bytesInFlight();
      if (isReady()) {
        context.messenger().later(Duration.ZERO, wakeUp);
      }
    }
  }

  void committed(BatchId id) {
    if (!batches.isEmpty() && batches.element().id.equals(id)) {
      InFlight first = batches.remove();
      first.requests.forEach(requests::remove);
      writes.remove(id, first.keys);
      bytes -= first.bytes;
      commitsAreQuick = context.host().millis() - first.sentMillis <= 2 * LINGER.toMillis();
    }
  }

  /** The batch from {@link #next} has ended without a commit, so another one may take its place. */
  void skip() {
    open = !batches.isEmpty();
  }

  void recordWastedRun() {
    backOff = queue.deferred().isEmpty() ? BACK_OFF_BATCHES : 0; // these were the cause
  }

  void drain() {
    open = false;
  }

  /** Whether {@link #next} may start a batch or a timer. */
  boolean isReady() {
    return open
        && !batches.isEmpty()
        && batches.size() < MAX_DEPTH
        && queue.size() - queue.deferred().size() > requests.size()
        && !((lingering || commitsAreQuick) && shouldLinger());
  }

  /** The requests of a batch that should start now. No other one starts until it is added. */
  List<WaitingExec> next(int maxRequests) {
    long now = context.host().millis();
    if (!isReady() || now - startMillis > MAX_AGE_MILLIS) {
      return List.of();
    }
    if (shouldLinger()) {
      lingering = true;
      context.messenger().later(LINGER.minusMillis(now - lastAddedMillis), this::endLinger);
      return List.of();
    }
    open = false;
    return queue.nextBehind(requests, this::canJoin, maxRequests, now);
  }

  private boolean shouldLinger() {
    return queue.size() + context.host().uncommittedWrites() >= BUSY_REQUESTS
        && context.host().millis() - lastAddedMillis < LINGER.toMillis();
  }

  private void endLinger() {
    lingering = false;
    wakeUp.run();
  }

  private boolean canJoin(WaitingExec request) {
    return request.refusal.isEmpty()
        && request.control == null
        && !request.mustNotWrite
        && !request.flushes()
        && !request.exec.needsRevisions()
        && request.bytes <= context.limits().batchBytes()
        && context.hasAllKeysOf(request);
  }
}
