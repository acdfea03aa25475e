package dev.memdi.coordination;

import dev.memdi.api.Answers;
import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.codec.BurstDecoder;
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
 * The coordinator of a shard during one leadership. It commits one batch of requests at a time.
 *
 * <pre>
 *   Begin ─► complete the last decision ─┐
 *        ┌───────────────────────────────┘
 *        └► run and lock ─► Commit at the home ─► answer ─► Release at the others ─┐
 *        ▲                                                                         │
 *        └─────────────────────────────────────────────────────────────────────────┘
 * </pre>
 *
 * <p>Every answer goes through the home's log, also a refusal. Only the log knows whether an
 * earlier coordinator has executed the request. A large answer to a read needs no such check. A
 * batch with large changes is answered after its releases.
 */
final class TransactionCoordinator {
  private static final Operation.Exec NOTHING =
      new Operation.Exec(new Operation.Steps(List.of(), List.of()), false);

  private final CoordinatorContext context;
  private final ShardMessenger messenger;
  private final ExecQueue queue;
  private final BatchScheduler scheduler;
  private long epoch; // 0 until it has begun
  private long count;
  private boolean busy;
  private boolean suspectsLock; // a shard may have a lock of an earlier batch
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
  }

  /** Takes the requests of a burst, which arrived when the home had that time. */
  void add(Burst burst, long shardTime, long arrivedMillis, ActorRef<Answers> replyTo) {
    context.clocks().arrived(shardTime, arrivedMillis);
    scheduler.advanceHomeTime(shardTime);
    for (BurstDecoder writes = new BurstDecoder(burst); writes.hasNext(); ) {
      if (writes.next() instanceof LoggedCommand.Client write
          && write.write() instanceof Operation.Exec exec) {
        queue.add(new WaitingExec(write, exec, replyTo, arrivedMillis));
        suspectsLock |= exec.equals(NOTHING);
      }
    }
  }

  /** Whether it will proceed by itself. */
  boolean isBusy() {
    return busy;
  }

  /**
   * A shard runs a long command. Returns the edges of the requests that wait for it: all of them,
   * unless the batch has gone on without the shard.
   */
  Set<ActorRef<Answers>> shardIsBusy(int shard) {
    boolean all = !messenger.silent().contains(shard);
    return queue.excuse(
        request -> all || request.awaited.equals(Optional.of(shard)), context.host().millis());
  }

  /** The present batch takes long, and the edges know it. So no request is late. */
  void excuseAll() {
    var _ = queue.excuse(_ -> true, context.host().millis());
  }

  /** Begins if it has not, and starts a batch if requests wait and none is under way. */
  void proceed() {
    if (busy) {
      return;
    }
    if (epoch == 0) {
      begin(0);
      return;
    }
    if (suspectsLock) {
      dropOldLocks();
    }
    Batch batch = scheduler.next(this::nextId);
    if (batch != null) {
      busy = true;
      current = batch;
      batch.prepare(new Attempt(batch));
    }
  }

  private BatchId nextId() {
    return new BatchId(context.home(), epoch, ++count);
  }

  /**
   * Sends an empty request to the home of a lock that has stayed since the last check. Its
   * coordinator may not know of the lock: a deposed one has begun later, or a shard has lost
   * writes.
   */
  void checkLock() {
    Optional<BatchId> before = lockedBy;
    lockedBy = context.host().replica(context.home()).flatMap(PublishedTable::lockedBy);
    if (lockedBy.isPresent() && lockedBy.equals(before)) {
      context.host().submit(lockedBy.get().home(), NOTHING, CoordinatorLimits.LOCK_CHECK, _ -> {});
    }
  }

  /** The leadership has ended. The next coordinator completes or aborts what is under way. */
  void stop() {
    messenger.cancelAll();
    abandonRun();
  }

  /** Ends a run that waits for rows. Any thread may call it. */
  void abandonRun() {
    Optional.ofNullable(current).ifPresent(Batch::abandon);
  }

  private void begin(long above) {
    messenger.cancelAll();
    busy = true;
    current = null;
    messenger.send(
        context.home(),
        new CommitMessage.Begin(context.home(), above),
        reply -> {
          CommitReply.Begun begun = (CommitReply.Begun) reply;
          epoch = begun.epoch();
          scheduler.beginEpoch(begun.freeze());
          count = 0;
          amended = List.of();
          suspectsLock = true;
          begun
              .last()
              .filter(_ -> context.rules().completesLastDecision())
              .ifPresentOrElse(last -> release(last, () -> {}, this::next), this::next);
        });
  }

  /** Safe between batches, since all shards have applied the last decision. */
  private void dropOldLocks() {
    suspectsLock = false;
    for (int shard = 0; shard < context.shards(); shard++) {
      if (shard != context.home() && context.mayUse(shard) && context.rules().dropsOldLocks()) {
        messenger.abort(shard, new BatchId(context.home(), epoch, count));
      }
    }
  }

  /**
   * Sends a commit to the home, and handles the reply.
   *
   * @param whenFailed runs first if the commit is rejected or fenced
   */
  private void commit(
      Batch.Proposal proposal,
      LongConsumer whenApplied,
      Consumer<CommitReply> whenFailed,
      Runnable whenRejected) {
    messenger.send(
        context.home(),
        proposal.encoded(),
        reply -> {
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
        });
  }

  /** Has all shards apply a decision. It never gives up, and nothing else is sent meanwhile. */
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
            // Else a later coordinator has gone on, and the home has kept the true revisions.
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
   * The home keeps a decision until the next one, which may never come, or have no room for the
   * amended answers. So an empty one follows.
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
    commit(new Batch.Proposal(empty), _ -> then.run(), _ -> {}, then);
  }

  private void next() {
    context.host().duringLongWork(() -> {});
    current = null;
    busy = false;
    proceed();
  }

  /** Takes one batch from the end of its prepare phase to its release or abort. */
  private final class Attempt implements Batch.Listener {
    private final Batch batch;

    Attempt(Batch batch) {
      this.batch = batch;
    }

    @Override
    public void prepared(Batch.Draft draft) {
      Batch.Proposal proposal;
      try {
        proposal = draft.complete(amended);
      } catch (CommitSize.Exceeded e) {
        messenger.later(CoordinatorLimits.PAUSE, this::failed);
        return;
      }
      CommitMessage.Commit commit = proposal.commit();
      LongConsumer whenApplied =
          index ->
              context.host().offLoopIf(batch.completesOffLoop(), () -> committed(commit, index));
      commit(proposal, whenApplied, batch::commitFailed, this::failed);
    }

    private void committed(CommitMessage.Commit commit, long index) {
      batch.committed(commit, index);
      Runnable then = batch.endsEpoch() ? () -> begin(0) : TransactionCoordinator.this::next;
      release(commit.decisionAt(index), batch::released, () -> batch.finish(then));
    }

    @Override
    public void failed() {
      batch.abort();
      next();
    }

    @Override
    public void fenced(long byEpoch) {
      begin(byEpoch);
    }
  }
}
