package dev.memdi.coordination;

import dev.memdi.api.Bytes;
import dev.memdi.api.ClientSession;
import dev.memdi.api.Key;
import dev.memdi.api.OperationSize;
import dev.memdi.api.codec.Allowance;
import dev.memdi.memory.Intake;
import dev.memdi.raft.environment.CoordinatorEvent;
import dev.memdi.store.transaction.BatchAnswer;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.CommitReply;
import dev.memdi.store.transaction.ShardEffects;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * The ordinary batch, which executes scripts and transactions, and commits refusals. Its first
 * phase is a {@link BatchPreparation}.
 */
final class ExecBatch implements Batch {
  private final CoordinatorContext context;
  private final BatchScheduler scheduler;
  private final BatchPreparation preparation;
  private final BatchPipeline pipeline;
  private final int predecessors;

  // Taken from the last run. The run itself is not kept, since its table can be huge.
  private List<Runnable> afterCommit = List.of();
  private List<Runnable> counts = List.of();
  private List<BatchAnswer> unlogged = List.of();
  private Map<Key, Long> checked = Map.of();
  private long changedBytes;
  private long commitBytes;

  private Runnable deferredReply = () -> {};
  private boolean throttled;

  ExecBatch(
      CoordinatorContext context,
      BatchScheduler scheduler,
      BatchId id,
      List<WaitingExec> requests) {
    this.context = context;
    this.scheduler = scheduler;
    this.pipeline = scheduler.pipeline();
    this.predecessors = pipeline.depth();
    this.preparation = new BatchPreparation(context, id, requests, scheduler.isContended());
  }

  @Override
  public void prepare(Listener listener) {
    Consumer<BatchPreparation.End> whenDone = end -> prepared(end, listener);
    boolean triesLoop = scheduler.triesEventLoop(preparation.requests());
    if (predecessors == 0) {
      preparation.start(triesLoop, whenDone);
    } else {
      preparation.startPipelined(pipeline.writes(), triesLoop, whenDone);
    }
  }

  private void prepared(BatchPreparation.End end, Listener listener) {
    preparation.abandon();
    scheduler.recordPreparation(preparation);
    switch (end) {
      case BatchPreparation.Prepared(BatchRun run, Map<Key, Long> checks) -> {
        scheduler.recordRun(preparation.requests(), run.executor().totalSteps());
        Draft draft = amended -> propose(run, checks, predecessors == 0 ? amended : List.of());
        boolean isLarge = run.bytes() > CoordinatorLimits.LOOP_BYTES;
        context.host().offLoopIf(isLarge, () -> listener.prepared(draft));
      }
      case BatchPreparation.Read(ReadCheck check) -> {
        scheduler.recordRun(preparation.requests(), check.luaSteps);
        scheduler.adaptBatchSize(preparation.requests().size(), /* throttled= */ false);
        listener.read(check);
      }
      case BatchPreparation.Aborted _ -> listener.failed();
      case BatchPreparation.Fenced(long byEpoch) -> listener.fenced(byEpoch);
    }
  }

  private Proposal propose(BatchRun run, Map<Key, Long> checks, List<BatchAnswer> amended) {
    Set<Integer> shards = new HashSet<>(preparation.participants());
    shards.add(context.home());
    // A script's messages must be published before its answer, which a follower can't ensure.
    long edge = !hasLocks() && run.executor().afterCommit().isEmpty() ? remoteEdge() : 0;
    CommitSize size = commitSize();
    Proposal proposal;
    Map<Integer, List<ShardEffects.KeyWrite>> writes;
    try {
      writes = run.writes(size);
      SortedMap<Integer, Bytes> effects = run.effects(shards, writes);
      proposal =
          new Proposal(
              new CommitMessage.Commit(
                  preparation.id(), checks, effects, run.answers(), amended, edge, predecessors));
      commitBytes = OperationSize.of(proposal.encoded());
      size.check(commitBytes);
    } catch (CommitSize.Exceeded e) {
      // A large request ends its batch, so the last executed request is the cause.
      preparation.requests().reversed().stream()
          .filter(request -> request.refusal.isEmpty())
          .findFirst()
          .ifPresent(request -> request.refusal = Optional.of(e.refusal()));
      throw e;
    }
    preparation.requests().forEach(request -> request.checksLeft = 0);
    run.executor().beforeCommit().forEach(Runnable::run);
    afterCommit = run.executor().afterCommit();
    counts = run.executor().counts();
    unlogged = run.unloggedAnswers();
    changedBytes = run.table().bytes();
    checked = checks;
    if (run.executor().hasNoEffect()) {
      scheduler.contendedKeys().commitsOnlyReads();
    }
    if (!hasLocks()) {
      pipeline.add(
          preparation.id(),
          preparation.requests(),
          run,
          writes.getOrDefault(context.home(), List.of()));
    }
    return proposal;
  }

  boolean hasLocks() {
    return !preparation.participants().isEmpty();
  }

  /** An edge on this node has paid for the copies of a large request, and reserved it twice. */
  private CommitSize commitSize() {
    WaitingExec last = preparation.requests().getLast();
    long paid =
        last.replyTo.path().address().hasLocalScope()
            ? Intake.costOf(last.bytes)
                + 4L * last.bytes
                + (last.allowance == Allowance.ANY ? 0 : last.allowance)
            : 0;
    CoordinatorHost host = context.host();
    return new CommitSize(
        context.limits(), last.bounds, host.freeBytes(), () -> host.affordable() + paid);
  }

  /** The incarnation of the first other node whose own session has a request here, or 0. */
  private long remoteEdge() {
    for (WaitingExec request : preparation.requests()) {
      if (request.replyTo.path().address().hasGlobalScope()
          && !ClientSession.is(request.id.incarnation())) {
        return request.id.incarnation();
      }
    }
    return 0;
  }

  @Override
  public boolean completesOffLoop() {
    return !afterCommit.isEmpty()
        || !unlogged.isEmpty()
        || commitBytes > context.limits().batchBytes();
  }

  /**
   * The reply releases a write's memory reservation. So a large write is answered only after all
   * shards have applied it. Otherwise the next write would be admitted against stale usage.
   */
  @Override
  public void committed(CommitMessage.Commit commit, long index) {
    afterCommit.forEach(Runnable::run);
    counts.forEach(Runnable::run);
    context.replies().send(unlogged);
    throttled = !afterCommit.isEmpty() && context.scripts().publishTooFast();
    pipeline.committed(commit.id());
    if (throttled) {
      pipeline.drain();
    }
    afterCommit = List.of(); // these can be large, and the releases can take long
    counts = List.of();
    unlogged = List.of();
    preparation.freeData();
    scheduler.adaptBatchSize(commit.answers().size(), throttled);
    context.host().count(CoordinatorEvent.BATCH, 1);
    List<BatchAnswer> answers = commit.answers(/* provisional= */ false);
    long edge = commit.edge();
    Runnable reply = () -> context.replies().sendUnlessFollowerDoes(answers, edge, index);
    if (changedBytes > context.limits().batchBytes()) {
      deferredReply = reply;
    } else {
      reply.run();
    }
  }

  @Override
  public void released() {
    deferredReply.run();
    deferredReply = () -> {};
  }

  /** Applies back pressure until other nodes have received enough of the published messages. */
  @Override
  public void finish(Runnable next) {
    if (throttled && context.scripts().publishTooFast()) {
      context.messenger().later(CoordinatorLimits.RETRY_DELAY, () -> finish(next));
    } else {
      next.run();
    }
  }

  @Override
  public void commitFailed(CommitReply reply) {
    if (reply instanceof CommitReply.Rejected(List<BatchAnswer> settled) && settled.isEmpty()) {
      // No request was a duplicate, so a revision check has failed.
      scheduler.recordConflict(preparation.requests(), checked);
    }
  }

  @Override
  public void abort() {
    if (predecessors > 0 && !preparation.leftLoop()) { // the next runs avoid the loop anyway
      pipeline.recordWastedRun();
    }
    context.host().count(predecessors > 0 ? CoordinatorEvent.RERUN : CoordinatorEvent.ABORT, 1);
    preparation.participants().forEach(shard -> context.messenger().abort(shard, preparation.id()));
  }

  /** Frees the thread of a suspended run when the coordinator stops. Any thread may call it. */
  void abandon() {
    preparation.abandon();
  }
}
