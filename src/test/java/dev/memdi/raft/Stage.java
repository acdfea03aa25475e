package dev.memdi.raft;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Clock;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.transport.MessageSender;
import dev.memdi.config.LiveSettings;
import dev.memdi.config.RaftSettings;
import dev.memdi.config.Settings;
import dev.memdi.durable.DurableLog;
import dev.memdi.memory.Accounts;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.raft.core.SaveTurns;
import dev.memdi.raft.core.ShardBootstrap;
import dev.memdi.raft.core.StepResult;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.raft.environment.BootstrapGate;
import dev.memdi.raft.environment.CacheBudget;
import dev.memdi.raft.environment.GroupCommit;
import dev.memdi.raft.environment.ManualScheduler;
import dev.memdi.raft.environment.MovePace;
import dev.memdi.raft.environment.ReplicaEnvironment;
import dev.memdi.raft.environment.ReplicaListener;
import dev.memdi.raft.environment.UnreadyIndexes;
import dev.memdi.store.capacity.DataMemory;
import dev.memdi.store.capacity.KeyspaceUse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.typed.ActorSystem;

/** The environment of a replica's actors in their tests. */
public final class Stage {
  public static final Peer SELF = new Peer(new NodeId("a", 1), "127.0.0.1:1");
  public static final Peer OTHER = new Peer(new NodeId("b", 2), "127.0.0.1:2");
  public static final Peer THIRD = new Peer(new NodeId("c", 3), "127.0.0.1:3");

  static final ReplicaListener NOBODY_LISTENS = (shard, before, input, step) -> {};

  public static final Settings SETTINGS = Settings.from(ConfigFactory.empty());

  private Stage() {}

  /** Shows what it is set to. */
  static final class HandClock implements Clock {
    private final AtomicLong nanos = new AtomicLong();
    private volatile long resumedAt = Long.MIN_VALUE;

    /** The machine was suspended, for longer than this clock can say. */
    void resume() {
      resumedAt = nanos();
    }

    @Override
    public long resumedAt() {
      return resumedAt;
    }

    void pass(Duration time) {
      nanos.addAndGet(time.toNanos());
    }

    @Override
    public long nanos() {
      return nanos.get();
    }

    @Override
    public long epochMillis() {
      return nanos() / 1_000_000;
    }
  }

  /** The settings as they are by default. */
  static RaftSettings raft() {
    return SETTINGS.raft();
  }

  static RaftSettings raftWithPending(long bytes) {
    RaftSettings raft = raft();
    return new RaftSettings(
        raft.beatInterval(),
        raft.lease(),
        raft.suspectAfter(),
        raft.electionRetry(),
        raft.clockDrift(),
        raft.leaseReads(),
        raft.deferFor(),
        raft.linger(),
        raft.batchBytes(),
        raft.windowBytes(),
        bytes,
        raft.snapshot(),
        raft.flush(),
        raft.caughtUpEntries());
  }

  /** No write lingers. */
  static GroupCommit noGroups() {
    return new GroupCommit(Duration.ZERO, new ManualScheduler());
  }

  static ReplicaEnvironment environment(ActorSystem<?> system, Clock clock, long seed) {
    return environment(system, clock, seed, raft(), NOBODY_LISTENS, Optional.empty(), noGroups());
  }

  static ReplicaEnvironment environment(
      ActorSystem<?> system,
      Clock clock,
      long seed,
      RaftSettings raft,
      ReplicaListener listener,
      Optional<DurableLog.Plugins> log,
      GroupCommit groups) {
    return new ReplicaEnvironment(
        SELF,
        clock,
        new SplittableRandom(seed),
        new MessageSender(system),
        raft,
        LiveSettings.fixed(SETTINGS),
        SETTINGS.cluster().keyspaces().byDefault(),
        Optional.empty(),
        BootstrapGate.OPEN,
        /* orderlyStart= */ false,
        SafetyRules.RAFT,
        listener,
        new DataMemory(Long.MAX_VALUE),
        KeyspaceUse.unlimited(),
        new CacheBudget(SETTINGS.limits(), raft, SETTINGS.store().historyBytes(), Accounts.ample()),
        new MovePace(clock, () -> Long.MAX_VALUE),
        new AtomicReference<>(SaveTurns.NONE),
        groups,
        /* revisions= */ Optional.empty(),
        log,
        Optional.empty(),
        (_, _, _) -> {},
        new UnreadyIndexes());
  }

  public static ShardBootstrap.InitialVoters initialVoters(Peer... peers) {
    return new ShardBootstrap.InitialVoters(List.of(peers));
  }

  public static DurableChange.Created created(
      Peer self, ShardBootstrap.InitialVoters initialVoters) {
    return new DurableChange.Created(self.id(), initialVoters, initialVoters.include(self.id()));
  }

  /** Has {@code then} done on the replicator's thread when it takes a step for {@code input}. */
  static ReplicaListener listener(Class<? extends Input> input, Runnable then) {
    return new ReplicaListener() {
      @Override
      public void stepped(int shard, RaftCore before, Input seen, StepResult step) {
        if (input.isInstance(seen)) {
          then.run();
        }
      }
    };
  }
}
