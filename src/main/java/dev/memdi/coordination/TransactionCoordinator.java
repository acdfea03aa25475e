package dev.memdi.coordination;

import dev.memdi.api.Ack;
import dev.memdi.api.Answers;
import dev.memdi.api.Assurance;
import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.ClientSession;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.OperationSize;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.codec.BurstDecoder;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.codec.FreezeChange;
import dev.memdi.api.codec.LoggedCommand;
import dev.memdi.command.Scripts;
import dev.memdi.raft.environment.CoordinatorEvent;
import dev.memdi.routing.ShardCopy;
import dev.memdi.store.PublishedTable;
import dev.memdi.store.transaction.BatchAnswer;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitDecision;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.CommitReply;
import dev.memdi.store.transaction.CommitRules;
import dev.memdi.store.transaction.PendingRevisions;
import dev.memdi.store.transaction.TransactionCodec;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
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
  private long epoch; // 0 until it has begun
  private long count;
  private Freeze freeze = Freeze.NONE; // of the home, in this epoch
  private long homeTime = Long.MIN_VALUE; // at the latest arrival
  private boolean busy;
  private boolean pausing;
  private boolean suspectsLock; // a shard may have a lock of an earlier batch
  private boolean contended; // the last batch has met other writes
  private int mostRequests = CoordinatorLimits.MOST_REQUESTS; // of a batch
  private int batchesOffLoop; // that are still to come
  private int expectedBlind; // requests for which the next blind batch lingers
  private long lingerings;
  private volatile @Nullable BatchPreparation preparing;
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
    this.context =
        new CoordinatorContext(
            home, shards, limits, scripts, rules, host, messenger, new ShardClocks(home));
  }

  /** Takes the requests of a burst, which arrived when the home had that time. */
  void add(Burst burst, long shardTime, long arrivedMillis, ActorRef<Answers> replyTo) {
    context.clocks().arrived(shardTime, arrivedMillis);
    homeTime = Math.max(homeTime, shardTime);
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
    List<WaitingExec> requests = queue.next(messenger.silent(), context.host().millis());
    requests.forEach(request -> request.meet(freeze.at(homeTime)));
    List<WaitingExec> blind = requests.stream().filter(this::isBlind).toList();
    if (!blind.isEmpty() && isBlind(requests.getFirst()) && blind.size() >= expectedBlind) {
      busy = true;
      expectedBlind = 0;
      new BlindAttempt(new BatchId(context.home(), epoch, ++count), blind).run();
      return;
    }
    requests = requests.stream().filter(request -> !isBlind(request)).toList();
    int others = 0;
    while (others < requests.size() && !requests.get(others).needsOwnBatch()) {
      others++;
    }
    if (others == 0 && !requests.isEmpty()) {
      busy = true;
      runAlone(requests.getFirst());
    } else if (!requests.isEmpty()) {
      busy = true;
      new Attempt(
              new BatchId(context.home(), epoch, ++count),
              requests.subList(0, Math.min(others, mostRequests)))
          .preparation.start(batchesOffLoop == 0);
    } else if (!queue.isEmpty() && !pausing) { // they need a shard that does not answer
      pausing = true;
      messenger.later(
          CoordinatorLimits.PAUSE,
          () -> {
            pausing = false;
            proceed();
          });
    }
  }

  private void runAlone(WaitingExec request) {
    var id = new BatchId(context.home(), epoch, ++count);
    Optional<FreezeChange> change = FreezeChange.of(request.exec);
    request.awaited = messenger.silent().stream().findFirst();
    if (request.awaited.isPresent()) {
      next(); // the other shards would pause in vain
    } else if (change.isPresent()) {
      var batch = new FreezeBatch(context, id);
      Runnable abort =
          () -> {
            batch.abort();
            next();
          };
      batch.lock(
          () -> freeze(batch.commit(request, change.get(), amended), abort), abort, this::begin);
    } else {
      new BackupPause(context, id, new Backup(id, request)::paused).run();
    }
  }

  /** Answers only when all shards have applied the change. That has ended this epoch too. */
  private void freeze(CommitMessage.Commit commit, Runnable abort) {
    messenger.send(
        context.home(),
        commit,
        reply -> {
          if (reply instanceof CommitReply.Applied(long index)) {
            release(commit.decisionAt(index), () -> answer(commit.answers()), () -> begin(0));
          } else if (reply instanceof CommitReply.Fenced(long byEpoch)) {
            begin(byEpoch);
          } else {
            answer(((CommitReply.Rejected) reply).settled());
            abort.run();
          }
        });
  }

  /** The two kinds of batches take turns. Only a run deals with refusals and silent shards. */
  private boolean isBlind(WaitingExec request) {
    return request.blind
        && request.refusal.isEmpty()
        && request.bytes <= context.limits().batchBytes()
        && context.home() == 0
        && messenger.silent().isEmpty();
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
    Optional.ofNullable(preparing).ifPresent(BatchPreparation::abandon);
  }

  private void begin(long above) {
    messenger.cancelAll();
    busy = true;
    pausing = false;
    expectedBlind = 0;
    messenger.send(
        context.home(),
        new CommitMessage.Begin(context.home(), above),
        reply -> {
          CommitReply.Begun begun = (CommitReply.Begun) reply;
          epoch = begun.epoch();
          freeze = begun.freeze();
          count = 0;
          amended = List.of();
          suspectsLock = true;
          begun
              .last()
              .filter(_ -> context.rules().completesLastDecision())
              .ifPresentOrElse(last -> release(last, this::next), this::next);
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

  private void release(CommitDecision decision, Runnable then) {
    release(decision, () -> {}, then);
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
              answer(amended);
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
    var id = new BatchId(context.home(), epoch, ++count);
    messenger.send(
        context.home(),
        new CommitMessage.Commit(id, Map.of(), new TreeMap<>(), List.of(), amended),
        reply -> {
          if (reply instanceof CommitReply.Fenced(long byEpoch)) {
            begin(byEpoch);
          } else {
            amended = List.of();
            then.run();
          }
        });
  }

  private void answer(List<BatchAnswer> answers) {
    if (answers.isEmpty()) {
      return;
    }
    Map<WaitingExec, Outcome> outcomes = queue.remove(answers);
    context.host().count(CoordinatorEvent.REQUEST, outcomes.size());
    context.host().answer(outcomes);
  }

  private void next() {
    context.host().duringLongWork(() -> {});
    busy = false;
    proceed();
  }

  /** Waits until other nodes have received enough of what scripts have published. */
  private void nextWhenSent() {
    if (context.scripts().publishTooFast()) {
      messenger.later(CoordinatorLimits.PAUSE, this::nextWhenSent);
    } else {
      next();
    }
  }

  /** The batch of a request for snapshots of all shards. It writes nothing but its answer. */
  private final class Backup {
    private final BatchId id;
    private final WaitingExec request;

    Backup(BatchId id, WaitingExec request) {
      this.id = id;
      this.request = request;
    }

    private void paused(BackupPause.End end) {
      switch (end) {
        case BackupPause.Opened(List<ShardCopy.Transferable> snapshots) -> commit(snapshots);
        case BackupPause.Deposed(long byEpoch) -> begin(byEpoch);
        case BackupPause.Failed(Refusal refusal) -> {
          context.host().count(CoordinatorEvent.ABORT, 1);
          request.refusal = Optional.of(refusal);
          next();
        }
      }
    }

    private void commit(List<ShardCopy.Transferable> snapshots) {
      var all = ReplyValue.array(snapshots.stream().map(ShardCopy.Transferable::transfer).toList());
      var done = new Outcome.Done(new Result.Replied(all), new Assurance.Acknowledged(Ack.QUORUM));
      List<BatchAnswer> answers = List.of(request.answer(done, false));
      var commit = new CommitMessage.Commit(id, Map.of(), new TreeMap<>(), answers, amended);
      messenger.send(
          context.home(),
          commit,
          reply -> {
            if (reply instanceof CommitReply.Applied(long index)) {
              context.host().count(CoordinatorEvent.BATCH, 1);
              answer(answers);
              release(commit.decisionAt(index), TransactionCoordinator.this::next);
              return;
            }
            snapshots.forEach(ShardCopy::close);
            if (reply instanceof CommitReply.Fenced(long byEpoch)) {
              begin(byEpoch);
            } else {
              answer(((CommitReply.Rejected) reply).settled());
              next();
            }
          });
    }
  }

  /** One attempt to commit a {@link BlindBatch}. */
  private final class BlindAttempt {
    private final BlindBatch batch;

    BlindAttempt(BatchId id, List<WaitingExec> requests) {
      this.batch = new BlindBatch(context, id, requests);
    }

    void run() {
      context
          .host()
          .offLoopIf(
              batch.isLarge(),
              () -> batch.lock(this::commit, this::abort, TransactionCoordinator.this::begin));
    }

    private void commit() {
      CommitMessage.Commit commit = batch.commit(amended);
      messenger.send(
          context.home(),
          commit,
          reply -> {
            if (reply instanceof CommitReply.Applied(long index)) {
              context.host().count(CoordinatorEvent.BATCH, 1);
              int expected = batch.expected(queue.blindRequests());
              answer(commit.answers());
              release(commit.decisionAt(index), () -> linger(expected));
            } else if (reply instanceof CommitReply.Fenced(long byEpoch)) {
              begin(byEpoch);
            } else {
              answer(((CommitReply.Rejected) reply).settled());
              abort();
            }
          });
    }

    private void linger(int expected) {
      expectedBlind = expected;
      if (expected > 0) {
        long own = ++lingerings;
        messenger.later(
            BlindBatch.LINGER,
            () -> {
              if (own == lingerings) {
                expectedBlind = 0;
                proceed();
              }
            });
      }
      next();
    }

    private void abort() {
      context.host().count(CoordinatorEvent.ABORT, 1);
      batch.abort();
      next();
    }
  }

  /** One attempt to commit some requests. Those that it does not answer stay in the queue. */
  private final class Attempt {
    final BatchPreparation preparation;

    Attempt(BatchId id, List<WaitingExec> requests) {
      this.preparation = new BatchPreparation(context, id, requests, contended, this::prepared);
      preparing = preparation;
    }

    private void prepared(BatchPreparation.End end) {
      preparation.abandon();
      preparing = null;
      contended = preparation.metChanges();
      batchesOffLoop =
          preparation.leftLoop()
              ? CoordinatorLimits.BATCHES_OFF_LOOP
              : Math.max(0, batchesOffLoop - 1);
      switch (end) {
        case BatchPreparation.Prepared(BatchRun run, Map<Key, Long> checks) ->
            context
                .host()
                .offLoopIf(run.bytes() > CoordinatorLimits.LOOP_BYTES, () -> commit(run, checks));
        case BatchPreparation.Aborted _ -> abort();
        case BatchPreparation.Deposed(long byEpoch) -> begin(byEpoch);
      }
    }

    private void commit(BatchRun run, Map<Key, Long> checks) {
      Set<Integer> shards = new HashSet<>(preparation.asked());
      shards.add(context.home());
      // What a script publishes must be sent before its answer.
      long edge = preparation.asked().isEmpty() && run.afterCommit().isEmpty() ? remoteEdge() : 0;
      var size =
          new CommitSize(
              context.limits(),
              preparation.requests().getLast().bounds,
              context.host().freeBytes());
      CommitMessage.Commit commit;
      Operation.Coordination encoded;
      try {
        commit =
            new CommitMessage.Commit(
                preparation.id(), checks, run.effects(shards, size), run.answers(), amended, edge);
        encoded = TransactionCodec.operation(commit);
        size.check(OperationSize.of(encoded));
      } catch (CommitSize.Exceeded e) { // a batch ends with its first large request
        preparation.requests().reversed().stream()
            .filter(request -> request.refusal.isEmpty())
            .findFirst()
            .ifPresent(request -> request.refusal = Optional.of(e.refusal()));
        messenger.later(CoordinatorLimits.PAUSE, this::abort);
        return;
      }
      send(run, commit, encoded);
    }

    private void send(BatchRun run, CommitMessage.Commit commit, Operation.Coordination encoded) {
      long size = OperationSize.of(encoded);
      run.beforeCommit().forEach(Runnable::run);
      List<Runnable> afterCommit = run.afterCommit();
      List<Runnable> counts = run.counts();
      List<BatchAnswer> unlogged = run.unloggedAnswers();
      boolean isLarge = run.table().bytes() > context.limits().batchBytes();
      messenger.send(
          context.home(),
          encoded,
          reply -> {
            switch (reply) {
              case CommitReply.Applied(long index) ->
                  context
                      .host()
                      .offLoopIf(
                          !afterCommit.isEmpty()
                              || !unlogged.isEmpty()
                              || size > context.limits().batchBytes(),
                          () -> {
                            afterCommit.forEach(Runnable::run);
                            counts.forEach(Runnable::run);
                            answer(unlogged);
                            committed(commit, index, !afterCommit.isEmpty(), isLarge);
                          });
              case CommitReply.Rejected(List<BatchAnswer> settled) -> {
                contended |= settled.isEmpty();
                answer(settled);
                abort();
              }
              case CommitReply.Fenced(long byEpoch) -> begin(byEpoch);
              case CommitReply.Begun _, CommitReply.Locked _, CommitReply.Unfinished _ ->
                  throw new IllegalStateException("no reply to a commit: " + reply);
            }
          });
    }

    /** The sender of the first request that another node has numbered, or 0. */
    private long remoteEdge() {
      for (WaitingExec request : preparation.requests()) {
        if (request.replyTo.path().address().hasGlobalScope()
            && !ClientSession.is(request.id.incarnation())) {
          return request.id.incarnation();
        }
      }
      return 0;
    }

    /** An answer ends a write's turn for memory. So a large one waits until its data count. */
    private void committed(
        CommitMessage.Commit commit, long index, boolean mayHavePublished, boolean isLarge) {
      // A batch holds its messages until its commit, and its size does not count them.
      boolean tooFast = mayHavePublished && context.scripts().publishTooFast();
      int size = commit.answers().size();
      mostRequests = tooFast ? Math.max(1, size / 2) : Math.max(mostRequests, 2 * size);
      context.host().count(CoordinatorEvent.BATCH, 1);
      Runnable next =
          tooFast ? TransactionCoordinator.this::nextWhenSent : TransactionCoordinator.this::next;
      List<BatchAnswer> answers = commit.answers(/* provisional= */ false);
      long edge = commit.edge();
      if (isLarge) {
        release(commit.decisionAt(index), () -> answerCommitted(answers, edge, index), next);
      } else {
        answerCommitted(answers, edge, index);
        release(commit.decisionAt(index), next);
      }
    }

    private void answerCommitted(List<BatchAnswer> answers, long edge, long index) {
      Map<WaitingExec, Outcome> outcomes = queue.remove(answers);
      context.host().count(CoordinatorEvent.REQUEST, outcomes.size());
      if (context
          .host()
          .replica(context.home())
          .filter(home -> home.isAnsweredByFollower(index))
          .isPresent()) {
        outcomes
            .keySet()
            .removeIf(request -> request.id.incarnation() == edge && !request.repeated);
      }
      context.host().answer(outcomes);
    }

    private void abort() {
      context.host().count(CoordinatorEvent.ABORT, 1);
      preparation.asked().forEach(shard -> messenger.abort(shard, preparation.id()));
      next();
    }
  }
}
