package dev.memdi.raft;

import dev.memdi.config.RaftSettings;
import dev.memdi.durable.DurableLog;
import dev.memdi.raft.core.Effect;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.Role;
import dev.memdi.raft.core.StepResult;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.environment.CacheBudget;
import dev.memdi.raft.environment.ReplicaEnvironment;
import dev.memdi.raft.storage.LogWriter;
import dev.memdi.raft.storage.WriteAhead;
import dev.memdi.store.ShardSnapshot;
import java.util.List;
import java.util.Optional;

/**
 * Drives a replica's {@link RaftCore} step by step and has the effects of each step executed: some
 * at once, others when the changes that they wait for are durable.
 */
final class CoreDriver {
  private final ReplicaEnvironment environment;
  private final int shard;
  private final WriteQueue writes;
  private final EffectExecutor effects;
  private final Optional<LogWriter> log;
  private final Compaction compaction = new Compaction();
  private RaftCore core;
  private long historyBytes;

  /**
   * @param log empty if replicas are only in memory
   */
  CoreDriver(
      ReplicaEnvironment environment,
      int shard,
      WriteQueue writes,
      EffectExecutor effects,
      Optional<LogWriter> log,
      RaftCore core) {
    this.environment = environment;
    this.shard = shard;
    this.writes = writes;
    this.effects = effects;
    this.log = log;
    this.historyBytes = environment.caches().historyBytes();
    environment.caches().started(shard);
    this.core = core;
    if (log.isPresent()) {
      environment.listener().persisted(shard, core.log().lastIndex());
    }
  }

  /** The current state of the replica. */
  RaftCore core() {
    return core;
  }

  /** Called when the replica has ended: its log and its history take no memory any more. */
  void ended() {
    environment.caches().stopped(shard);
    environment.revisions().ifPresent(clock -> clock.replicaEnded(core.log().lastIndex()));
  }

  void step(Input input) {
    if (input instanceof Input.Propose || input instanceof Input.Read) {
      effects.busy();
    }
    if (input instanceof Input.BecomeLeader) {
      core = core.with(environment.parameters()); // whether it may accept a loss can change
    }
    RaftCore before = core;
    StepResult step = core.step(environment.clock().nanos(), input);
    core = step.next();
    environment.listener().stepped(shard, before, input, step);
    effects.permitReads(core);
    writes.appended(step.persist());
    step.now().forEach(this::act);
    Optional<ShardSnapshot> installed = effects.takeInstalled();
    if (log.isPresent()) {
      if (log.get().write(step, installed)) {
        settle(step.afterPersist(), step.next());
      }
      writeNext(log.get());
    } else {
      // without a log, changes count as durable at once
      settle(step.afterPersist(), core);
    }
    effects.news().tell(core, effects.addresses());
    compact();
  }

  private void act(Effect effect) {
    effects.act(effect, core);
  }

  /** Executes the effects at once: all changes in {@code held} count as durable. */
  private void settle(List<Effect> effects, RaftCore held) {
    act(effects);
    Log all = held.log();
    if (core.isLeader() && core.countsOn(all.lastIndex())) {
      step(new Input.Persisted(all.lastIndex(), all.lastTerm(), held.term()));
    }
  }

  /** Executes the effects that waited for this batch, which is durable. */
  private void settle(WriteAhead.Batch batch) {
    environment.listener().persisted(shard, batch.lastIndex());
    act(batch.effects());
    if (core.countsOn(batch.lastIndex())) {
      step(new Input.Persisted(batch.lastIndex(), batch.lastTerm(), batch.term()));
    }
  }

  private void act(List<Effect> waited) {
    environment.listener().settled(shard, core.self(), waited);
    waited.forEach(this::act);
  }

  private void writeNext(LogWriter writer) {
    for (var batch = writer.writeNext(); batch.isPresent(); batch = writer.writeNext()) {
      settle(batch.get());
    }
  }

  /**
   * Handles a reply of the log.
   *
   * @throws SnapshotNotSavedException if the log could not store a snapshot that effects wait for
   */
  void logged(DurableLog.Reply reply) {
    log.ifPresent(writer -> {
      writer.durable(reply).ifPresent(this::settle);
      writeNext(writer);
    });
  }

  /** Passes a snapshot of the applied state to the followers that lack it, or to the log. */
  void captured(ShardSnapshot snapshot) {
    if (!Compaction.isOfThisRun(snapshot, core.log())) {
      return;
    }
    log.ifPresent(writer -> {
      writer.captured(snapshot, core);
      writeNext(writer);
    });
    if (core.role() instanceof Role.Leader leader
        && leader.snapshot() instanceof Role.SnapshotState.Capturing) {
      capturedForFollowers(snapshot);
    }
  }

  private void capturedForFollowers(ShardSnapshot snapshot) {
    if (snapshot.index() < core.log().baseIndex()) {
      effects.tooOld(snapshot);
      act(new Effect.TakeSnapshot());
      return;
    }
    Log.Base base = core.log().baseAt(snapshot.index());
    effects.offer(base, snapshot);
    step(new Input.SnapshotTaken(base, snapshot.chunkCount()));
  }

  /** Compacts the log in memory and on disk when it is large, and the history too. */
  private void compact() {
    effects.releaseSnapshotUnless(core);
    CacheBudget.Share share = environment.caches().share();
    if (share.historyBytes() != historyBytes) {
      historyBytes = share.historyBytes();
      effects.limitHistory(historyBytes);
    }
    log.ifPresent(writer -> compactOnDisk(writer, share.log()));
    compaction.due(core.log(), effects.passedToStore(), share.log()).ifPresent(this::step);
  }

  private void compactOnDisk(LogWriter writer, RaftSettings.Snapshot limits) {
    if (writer.rewritesOld(limits)) {
      writeNext(writer);
    } else if (writer.wantsSnapshot(limits)) {
      act(new Effect.TakeSnapshot());
    }
  }
}
