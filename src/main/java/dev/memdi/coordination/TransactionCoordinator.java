package dev.memdi.coordination;

import dev.memdi.api.Answers;
import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.codec.BurstDecoder;
import dev.memdi.api.codec.ControlRequest;
import dev.memdi.api.codec.LoggedCommand;
import dev.memdi.command.Scripts;
import dev.memdi.store.PublishedTable;
import dev.memdi.store.transaction.BatchAnswer;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitDecision;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.CommitReply;
import dev.memdi.store.transaction.CommitRules;
import dev.memdi.store.transaction.PendingRevisions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * Runs two-phase commit for a home shard during one leadership. It completes one {@link Batch} at a
 * time, while those of the {@link BatchPipeline} wait behind it.
 *
 * <pre>
 *   Begin ─► complete the last decision ─┐
 *        ┌───────────────────────────────┘
 *        └► run and lock ─► Commit at the home ─► answer ─► Release at the others ─┐
 *        ▲                                                                         │
 *        └─────────────────────────────────────────────────────────────────────────┘
 * </pre>
 *
 * <p>Every answer is committed in the home's log, even a refusal, because only the log shows
 * whether an earlier coordinator has executed the request. Large answers to reads are exempt, since
 * a read may run twice. So are the answers of a {@link ReadCheck}.
 */
final class TransactionCoordinator {
  private final CoordinatorContext context;
  private final ShardMessenger messenger;
  private final ExecQueue queue;
  private final BatchScheduler scheduler;
  private final ContendedKeys contendedKeys;
  private final Deque<Attempt> inFlight = new ArrayDeque<>();
  private long epoch; // 0 until the first Begin is applied
  private long lastBatchNumber; // within the epoch
  private boolean busy;
  private boolean suspectsStaleLock; // a shard may still hold an earlier batch's lock
  private volatile @Nullable Batch current;
  private List<BatchAnswer> amended = List.of();
  private Optional<BatchId> lockedBy = Optional.empty(); // at the last check

  TransactionCoordinator(
      int home,
      int shards,
      CoordinatorLimits limits,
      Scripts scripts,
      CommitRules rules,
      CoordinatorHost host) {
    this.messenger = new ShardMessenger(host);
    this.queue = new ExecQueue(limits);
    var replies = new ExecReplies(home, queue, host);
    this.context =
        new CoordinatorContext(
            home, shards, limits, scripts, rules, host, messenger, replies, new ShardClocks(home));
    this.scheduler = new BatchScheduler(context, queue, this::proceed);
    this.contendedKeys = scheduler.contendedKeys();
  }

  /**
   * Queues the requests of a burst, which arrived when the home's clock read {@code shardTime}. A
   * large one may be decoded by {@link CoordinatorHost#offLoop}, so that its edge gets reports
   * meanwhile.
   */
  void add(Burst burst, long shardTime, long arrivedMillis, ActorRef<Answers> replyTo) {
    context.clocks().arrived(shardTime, arrivedMillis);
    scheduler.advanceHomeTime(shardTime);
    if (burst.size() <= CoordinatorLimits.LOOP_BURST_BYTES) {
      enqueue(burst, arrivedMillis, replyTo);
    } else if (burst.count() > 1 || !queue.recordRetry(firstId(burst), replyTo)) {
      // A batch in flight may hold locks, so it must not wait for a free thread.
      context.host().offLoopIf(!busy, () -> enqueueLarge(burst, arrivedMillis, replyTo));
    }
  }

  /** The time of decoding must not make a request late, or each of its retries would be refused. */
  private void enqueueLarge(Burst burst, long arrivedMillis, ActorRef<Answers> replyTo) {
    enqueue(burst, arrivedMillis, replyTo);
    var _ = queue.restartTimeouts(it -> it.arrivedMillis == arrivedMillis, context.host().millis());
  }

  private static WaitingExec.Id firstId(Burst burst) {
    BurstDecoder header = new BurstDecoder(burst);
    return new WaitingExec.Id(header.incarnation(), header.firstSequence());
  }

  private void enqueue(Burst burst, long arrivedMillis, ActorRef<Answers> replyTo) {
    for (BurstDecoder writes = new BurstDecoder(burst); writes.hasNext(); ) {
      if (writes.next() instanceof LoggedCommand.Client write
          && write.write() instanceof Operation.Exec exec
          && !context.host().ignores(replyTo, write.sequence(), write.allowance())) {
        var request = new WaitingExec(write, exec, replyTo, arrivedMillis);
        queue.add(request);
        contendedKeys.deferIfContended(request);
        suspectsStaleLock |= request.control instanceof ControlRequest.DropStaleLocks;
      }
    }
  }

  void add(WaitingRetirement request) {
    scheduler.add(request);
  }

  /** Whether a batch or a recovery is in flight. Its end calls {@link #proceed}. */
  boolean isBusy() {
    return busy;
  }

  /**
   * Restarts the timeouts of the requests that a shard's long command blocks, and returns their
   * edges. These are all requests, unless batches already skip that shard as unresponsive.
   */
  Set<ActorRef<Answers>> shardIsBusy(int shard) {
    boolean all = !messenger.unresponsive().contains(shard);
    return queue.restartTimeouts(
        request -> all || request.awaited.equals(Optional.of(shard)), context.host().millis());
  }

  /** Restarts the timeouts of all requests, as their edges do on the report of a long batch. */
  void restartAllTimeouts() {
    var _ = queue.restartTimeouts(_ -> true, context.host().millis());
  }

  /** Whether {@link #proceed} may have work. */
  boolean mayProceed() {
    return !busy || mayPipeline() || mayLockContendedKeys();
  }

  private boolean mayPipeline() {
    return !inFlight.isEmpty() && !suspectsStaleLock && scheduler.pipeline().isReady();
  }

  /** A lock for a later batch would replace that of a batch in flight, or fence its next one. */
  private boolean mayLockContendedKeys() {
    return contendedKeys.needsLock()
        && (!busy || (!inFlight.isEmpty() && inFlight.getLast().commitsWithoutLocks));
  }

  /** Begins the first epoch, or starts a batch if requests wait and it may start. */
  void proceed() {
    if (!busy && epoch == 0) {
      begin(0);
    } else if (!busy) {
      startAlone();
    } else if (mayPipeline()) {
      start(scheduler.nextPipelined(this::nextId));
    }
    if (mayLockContendedKeys()) {
      contendedKeys.lock(peekId());
    }
  }

  private void startAlone() {
    if (suspectsStaleLock) {
      dropStaleLocks();
    }
    if (contendedKeys.hasLock()) {
      lastBatchNumber++; // a batch that locks must not inherit keys, which may have expired since
    }
    Batch batch = scheduler.next(this::nextId);
    if (batch == null && contendedKeys.giveUpLock()) {
      messenger.abort(context.home(), nextId());
    }
    start(batch);
  }

  private void start(@Nullable Batch batch) {
    if (batch != null) {
      busy = true;
      current = batch;
      inFlight.add(new Attempt(batch));
      batch.prepare(inFlight.getLast());
    }
  }

  private BatchId nextId() {
    return new BatchId(context.home(), epoch, ++lastBatchNumber);
  }

  private BatchId peekId() {
    return new BatchId(context.home(), epoch, lastBatchNumber + 1);
  }

  /**
   * Reports a lock to its coordinator if this shard has held it since the last check. That
   * coordinator may not know of the lock: a deposed coordinator can have begun a later epoch, or a
   * shard can have lost writes.
   */
  void checkLock() {
    Optional<BatchId> before = lockedBy;
    lockedBy = context.host().replica(context.home()).flatMap(PublishedTable::lockedBy);
    if (lockedBy.isPresent() && lockedBy.equals(before)) {
      context.host().reportStaleLock(lockedBy.get().home());
    }
  }

  /** Stops at the end of the leadership. The next coordinator recovers the batch in flight. */
  void stop() {
    messenger.cancelAll();
    abandonRun();
  }

  /** Cancels a run that is suspended for a fetch, and ends a retirement. Any thread may call it. */
  void abandonRun() {
    if (current instanceof ExecBatch batch) {
      batch.abandon();
    }
    scheduler.abandonRetirement();
  }

  private void begin(long above) {
    messenger.cancelAll();
    busy = true;
    current = null;
    inFlight.clear();
    messenger.send(
        context.home(),
        new CommitMessage.Begin(context.home(), above),
        reply -> {
          CommitReply.Begun begun = (CommitReply.Begun) reply;
          epoch = begun.epoch();
          scheduler.beginEpoch(begun);
          lastBatchNumber = 0;
          amended = List.of();
          suspectsStaleLock = true;
          begun
              .last()
              .filter(_ -> context.rules().completesLastDecision())
              .ifPresentOrElse(last -> release(last, () -> {}, this::next), this::next);
        });
  }

  /** Safe between batches, since all shards have applied the last decision. */
  private void dropStaleLocks() {
    suspectsStaleLock = false;
    for (int shard = 0; shard < context.shards(); shard++) {
      if (shard != context.home() && context.mayUse(shard) && context.rules().dropsOldLocks()) {
        messenger.abort(shard, new BatchId(context.home(), epoch, lastBatchNumber));
      }
    }
  }

  /**
   * Handles the home's reply to a commit.
   *
   * @param whenFailed runs first if the commit is rejected or fenced
   */
  private void onReply(
      CommitReply reply,
      LongConsumer whenApplied,
      Consumer<CommitReply> whenFailed,
      Runnable whenRejected) {
    switch (reply) {
      case CommitReply.Applied(long index) -> whenApplied.accept(index);
      case CommitReply.Rejected(List<BatchAnswer> settled) -> {
        whenFailed.accept(reply);
        context.replies().send(settled);
        whenRejected.run();
      }
      case CommitReply.Fenced(long byEpoch) -> {
        whenFailed.accept(reply);
        begin(byEpoch);
      }
      case CommitReply.Begun _, CommitReply.Locked _, CommitReply.Unfinished _ ->
          throw new IllegalStateException("no reply to a commit: " + reply);
    }
  }

  /**
   * The second phase: sends each shard its effects, and retries until all have applied them. No
   * other batch starts meanwhile.
   */
  private void release(CommitDecision decision, Runnable whenApplied, Runnable then) {
    if (decision.effects().isEmpty() && decision.provisional().isEmpty()) {
      amended = List.of();
      whenApplied.run();
      then.run();
      return;
    }
    // The callbacks must not hold the decision, whose effects may be huge.
    int awaited = context.rules().awaitedReleases(decision.effects().size());
    long index = decision.index();
    List<BatchAnswer> provisional = decision.provisional();
    long effectBytes = decision.effects().values().stream().mapToLong(Bytes::length).sum();
    Map<Integer, Long> applied = new HashMap<>();
    Runnable endIfAll =
        () -> {
          if (applied.size() == awaited) {
            applied.putIfAbsent(context.home(), index);
            amended =
                provisional.stream()
                    .map(answer -> answer.with(PendingRevisions.resolve(answer.outcome(), applied)))
                    .toList();
            // 0 means that a later coordinator took over. The home then has the true revisions.
            if (!applied.containsValue(0L)) {
              context.replies().send(amended);
            }
            whenApplied.run();
            forgetIfLarge(effectBytes, then);
          }
        };
    decision
        .effects()
        .forEach((shard, effects) ->
            messenger.send(
                shard,
                new CommitMessage.Release(decision.id(), Optional.of(effects)),
                reply -> {
                  applied.put(shard, ((CommitReply.Applied) reply).index());
                  endIfAll.run();
                }));
    endIfAll.run();
  }

  /**
   * Follows a large decision with an empty commit. The home keeps a decision in memory until the
   * next commit, which may never come, or may be too large to carry the amended answers.
   */
  private void forgetIfLarge(long effectBytes, Runnable then) {
    long bytes =
        effectBytes + amended.stream().mapToLong(answer -> SizeEstimate.of(answer.outcome())).sum();
    if (bytes <= 2 * context.limits().batchBytes()) {
      then.run();
      return;
    }
    var empty = new CommitMessage.Commit(nextId(), Map.of(), new TreeMap<>(), List.of(), amended);
    amended = List.of();
    messenger.send(context.home(), empty, reply -> onReply(reply, _ -> then.run(), _ -> {}, then));
  }

  /** Ends the oldest batch, or the recovery. */
  private void next() {
    context.host().keepAlive(() -> {});
    current = null;
    inFlight.pollFirst();
    busy = !inFlight.isEmpty();
    Runnable completion = busy ? inFlight.getFirst().completion : null;
    if (completion == null) {
      proceed();
    } else {
      completion.run();
    }
  }

  /** Takes one batch from the end of its prepare phase to its release or abort. */
  private final class Attempt implements Batch.Listener {
    private final Batch batch;
    private CommitMessage.@Nullable Commit proposed; // only if it is pipelined
    private @Nullable Runnable completion; // of a reply that has overtaken an earlier batch
    private boolean commitsWithoutLocks;

    Attempt(Batch batch) {
      this.batch = batch;
    }

    @Override
    public void prepared(Batch.Draft draft) {
      Batch.Proposal proposal;
      try {
        proposal = draft.complete(amended);
      } catch (CommitSize.Exceeded e) {
        messenger.later(CoordinatorLimits.RETRY_DELAY, this::failed);
        return;
      }
      CommitMessage.Commit commit = proposal.commit().forDecision();
      LongConsumer whenApplied =
          index ->
              context.host().offLoopIf(batch.completesOffLoop(), () -> committed(commit, index));
      proposed = commit.predecessors() > 0 ? commit : null;
      messenger.send(
          context.home(),
          proposal.encoded(),
          reply -> {
            contendedKeys.replied(commit.id());
            if (!(reply instanceof CommitReply.Applied) && inFlight.contains(this)) {
              scheduler.pipeline().drain();
            }
            inOrder(() -> onReply(reply, whenApplied, batch::commitFailed, this::failed));
          });
      commitsWithoutLocks = batch instanceof ExecBatch exec && !exec.hasLocks();
      contendedKeys.committing(commit, commitsWithoutLocks ? peekId() : null);
      if (mayLockContendedKeys()) {
        contendedKeys.lock(peekId());
      }
    }

    @Override
    public void read(ReadCheck check) {
      lastBatchNumber--; // the home requires consecutive numbers within a pipeline
      inFlight.removeLast();
      busy = !inFlight.isEmpty();
      current = null;
      scheduler.pipeline().skip();
      check.start(queue, contendedKeys::deferIfContended, TransactionCoordinator.this::proceed);
      if (queue.isEmpty()) {
        proceed();
      } else { // a chain of reads must not occupy the event loop
        messenger.later(Duration.ZERO, TransactionCoordinator.this::proceed);
      }
    }

    /** Runs a task once all earlier batches have ended, unless this one is discarded. */
    private void inOrder(Runnable task) {
      if (equals(inFlight.peekFirst())) {
        task.run();
      } else {
        completion = task;
      }
    }

    private void committed(CommitMessage.Commit commit, long index) {
      batch.committed(commit, index);
      Runnable then =
          batch instanceof EpochBatch ? () -> begin(0) : TransactionCoordinator.this::next;
      release(commit.decisionAt(index), batch::released, () -> batch.finish(then));
    }

    @Override
    public void failed() {
      inOrder(this::abort);
    }

    /** The batches behind this one can never commit. Their requests stay in the queue. */
    private void abort() {
      batch.abort();
      while (inFlight.size() > 1) {
        inFlight.removeLast().discard();
      }
      next();
    }

    private void discard() {
      if (proposed != null && !context.rules().discardsPipelinedBatches()) {
        context.replies().send(proposed.answers());
      }
      batch.abort();
    }

    @Override
    public void fenced(long byEpoch) {
      begin(byEpoch);
    }
  }
}
