package dev.memdi.coordination;

import dev.memdi.api.Key;
import dev.memdi.api.codec.ControlRequest;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.codec.FreezeChange;
import dev.memdi.api.resharding.Retirement;
import dev.memdi.api.resharding.RetirementResult;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses a coordinator's next {@link Batch}: its kind, its requests and when it starts. Batches
 * report back what they observe, so the choice adapts to load and contention.
 */
final class BatchScheduler {
  /** The longest wait for the next requests of the clients that a blind batch has answered. */
  private static final Duration LINGER = Duration.ofMillis(2);

  /** With fewer requests, lingering saves less time than it takes. */
  private static final int MIN_LINGER_REQUESTS = 8;

  private final CoordinatorContext context;
  private final ShardMessenger messenger;
  private final ExecQueue queue;
  private final Runnable wakeUp;
  private final BatchPipeline pipeline;
  private final ContendedKeys contendedKeys;
  private Freeze freeze = Freeze.NONE; // the home's, which is constant within an epoch
  private Optional<ShardGeneration> successor = Optional.empty(); // likewise
  private volatile @Nullable WaitingRetirement retirement;
  private long homeTime = Long.MIN_VALUE; // when the latest request arrived
  private boolean retryScheduled;
  private boolean contended;
  private int maxRequests = CoordinatorLimits.MAX_REQUESTS;
  private int batchesOffLoop; // how many more batches skip the event loop
  private long stepsPerCommand; // of Lua; a decaying maximum of the means of batches
  private int awaitedBlindRequests;
  private long lingerGeneration; // invalidates earlier timers

  /** Calls {@code wakeUp} when a wait has ended, and {@link #next} may have a batch. */
  BatchScheduler(CoordinatorContext context, ExecQueue queue, Runnable wakeUp) {
    this.context = context;
    this.messenger = context.messenger();
    this.queue = queue;
    this.wakeUp = wakeUp;
    this.pipeline = new BatchPipeline(context, queue, wakeUp);
    this.contendedKeys = new ContendedKeys(context, queue, wakeUp);
  }

  ContendedKeys contendedKeys() {
    return contendedKeys;
  }

  BatchPipeline pipeline() {
    return pipeline;
  }

  /** Ends all waits, since the coordinator has cancelled the timers of the previous epoch. */
  void beginEpoch(CommitReply.Begun begun) {
    freeze = begun.freeze();
    successor = begun.successor();
    pipeline.beginEpoch();
    contendedKeys.beginEpoch();
    retryScheduled = false;
    awaitedBlindRequests = 0;
  }

  void advanceHomeTime(long shardTime) {
    homeTime = Math.max(homeTime, shardTime);
  }

  /** Makes a retirement the next batch, unless another one is in flight. */
  void add(WaitingRetirement request) {
    WaitingRetirement earlier = retirement;
    if (earlier == null || earlier.hasEnded()) {
      retirement = request;
    } else {
      request.end(RetirementResult.TIMED_OUT);
    }
  }

  /** The coordinator has stopped. Any thread may call it. */
  void abandonRetirement() {
    Optional.ofNullable(retirement).ifPresent(request -> request.end(RetirementResult.NOT_LEADER));
  }

  /** Returns the batch to start now, or null. The first request in line decides its kind. */
  @Nullable Batch next(Supplier<BatchId> ids) {
    pipeline.reset();
    Batch retiring = retirementBatch(ids);
    if (retiring != null) {
      return retiring;
    }
    if (contended) {
      queue.deferred().clear(); // the batch locks their keys anyway
    }
    List<WaitingExec> requests = queue.next(messenger.unresponsive(), context.host().millis());
    if (successor.isPresent()) {
      requests.forEach(request -> request.refusal = successor.map(Retirement::refusal));
    } else {
      requests.forEach(request -> request.applyFreeze(freeze.at(homeTime)));
    }
    List<WaitingExec> blind = new ArrayList<>();
    List<WaitingExec> others = new ArrayList<>(requests.size());
    for (WaitingExec request : requests) {
      (isBlind(request) ? blind : others).add(request);
    }
    if (!blind.isEmpty() && isBlind(requests.getFirst()) && blind.size() >= awaitedBlindRequests) {
      awaitedBlindRequests = 0;
      return new BlindBatch(context, this, ids.get(), blind);
    }
    requests = others;
    if (requests.isEmpty()) {
      retryLater();
      return null;
    }
    int size = 0;
    while (size < requests.size()
        && !requests.get(size).needsOwnBatch()
        && (size == 0 || !requests.get(size).flushes())) {
      size++;
    }
    return size == 0
        ? ownBatch(requests.getFirst(), ids)
        : new ExecBatch(context, this, ids.get(), requests.subList(0, Math.min(size, maxRequests)));
  }

  /** Returns a batch to start behind those in flight, or null. */
  @Nullable Batch nextPipelined(Supplier<BatchId> ids) {
    if (retirement != null || successor.isPresent() || freeze.at(homeTime) != Freeze.State.OPEN) {
      pipeline.drain();
    }
    List<WaitingExec> requests = pipeline.next(maxRequests);
    return requests.isEmpty() ? null : new ExecBatch(context, this, ids.get(), requests);
  }

  private @Nullable Batch retirementBatch(Supplier<BatchId> ids) {
    WaitingRetirement request = retirement;
    if (request == null) {
      return null;
    }
    if (successor.isPresent()) {
      boolean same = successor.get().equals(request.asked.successor());
      request.end(same ? RetirementResult.RETIRED : RetirementResult.CANCELLED);
    } else if (!messenger.unresponsive().isEmpty()) {
      request.end(RetirementResult.TIMED_OUT); // it would lock the other shards in vain
    } else if (!request.hasEnded()) {
      return new RetirementBatch(context, ids.get(), request, freeze);
    }
    retirement = null;
    return null;
  }

  private @Nullable Batch ownBatch(WaitingExec request, Supplier<BatchId> ids) {
    BatchId id = ids.get();
    request.awaited = messenger.unresponsive().stream().findFirst();
    if (request.awaited.isPresent()) {
      return next(ids); // the request needs every shard, so it would lock the others in vain
    }
    return switch (request.control) {
      case ControlRequest.ChangeFreeze(FreezeChange change) ->
          new FreezeBatch(context, id, request, change);
      case ControlRequest.OpenSnapshots _ -> new BackupBatch(context, id, request);
      case null, default -> throw new IllegalStateException("no batch for " + request.control);
    };
  }

  /** Only an {@link ExecBatch} handles refusals and unresponsive shards. */
  private boolean isBlind(WaitingExec request) {
    return request.blind
        && request.refusal.isEmpty()
        && request.bytes <= context.limits().batchBytes()
        && context.home() == 0
        && messenger.unresponsive().isEmpty();
  }

  /** Polls while queued requests can't run, as when they need an unresponsive shard. */
  private void retryLater() {
    if (queue.size() > queue.deferred().size() && !retryScheduled) {
      retryScheduled = true;
      messenger.later(
          CoordinatorLimits.RETRY_DELAY,
          () -> {
            retryScheduled = false;
            wakeUp.run();
          });
    }
  }

  /**
   * The number of requests that the next blind batch should wait for. Call it before the current
   * batch is answered. Busy clients send again right after their answers. Without a wait, they
   * split into two alternating groups, and each group waits for the round trips of both.
   */
  int lingerTarget() {
    int queued = Math.min(queue.blindRequests(), CoordinatorLimits.MAX_REQUESTS);
    return queued < MIN_LINGER_REQUESTS ? 0 : queued - queued / MIN_LINGER_REQUESTS;
  }

  /** Delays the next blind batch until it has this many requests, or {@link #LINGER} has passed. */
  void linger(int requests) {
    awaitedBlindRequests = requests;
    if (requests > 0) {
      long generation = ++lingerGeneration;
      messenger.later(
          LINGER,
          () -> {
            if (generation == lingerGeneration) {
              awaitedBlindRequests = 0;
              wakeUp.run();
            }
          });
    }
  }

  /** Whether the last batch conflicted with other writes, so that the next should lock first. */
  boolean isContended() {
    return contended;
  }

  /** Whether these requests will probably fit the budget of the event loop. */
  boolean triesEventLoop(List<WaitingExec> requests) {
    return batchesOffLoop == 0
        && stepsPerCommand * commandsIn(requests) <= CoordinatorLimits.LOOP_STEPS / 2;
  }

  void recordRun(List<WaitingExec> requests, long luaSteps) {
    long mean = luaSteps / Math.max(1, commandsIn(requests));
    stepsPerCommand =
        Math.max(Math.min(mean, CoordinatorLimits.LOOP_STEPS), stepsPerCommand * 15 / 16);
  }

  private static long commandsIn(List<WaitingExec> requests) {
    long commands = 0;
    for (WaitingExec request : requests) {
      commands += request.exec.steps().steps().size();
    }
    return commands;
  }

  void recordPreparation(BatchPreparation ended) {
    contended = !contendedKeys.containsAll(ended.conflicts());
    batchesOffLoop =
        ended.leftLoop() ? CoordinatorLimits.BATCHES_OFF_LOOP : Math.max(0, batchesOffLoop - 1);
  }

  void recordConflict(List<WaitingExec> requests, Map<Key, Long> checks) {
    contended = !contendedKeys.isolate(requests, checks);
  }

  /**
   * Halves the batch size while scripts publish faster than other nodes receive. A batch buffers
   * its published messages until it commits, and its byte limit does not count them.
   */
  void adaptBatchSize(int committedRequests, boolean throttled) {
    maxRequests =
        throttled
            ? Math.max(1, committedRequests / 2)
            : Math.max(maxRequests, 2 * committedRequests);
  }
}
