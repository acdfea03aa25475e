package dev.memdi.raft;

import dev.memdi.api.Burst;
import dev.memdi.api.Clock;
import dev.memdi.api.NodeId;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.ReplicaIdentity;
import dev.memdi.raft.core.ShardBootstrap;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.raft.maintenance.IndexSkips;
import dev.memdi.raft.maintenance.MaintenancePlan;
import java.util.List;
import java.util.Optional;

/** Executes the {@link MaintenancePlan} at each heartbeat and at each change of the cluster. */
final class MaintenanceExecutor {
  private final MaintenancePlan maintenance;
  private final IndexSkips skips;
  private final ShardBootstrap.InitialVoters initialVoters;
  private final Clock clock;
  private final EffectExecutor effects;
  private final CoreDriver driver;
  private long unknownSince = RaftCore.NEVER; // to leaders, without a sign of one since then
  private Optional<Replicator.BecomeLeader> postponed = Optional.empty();

  MaintenanceExecutor(
      MaintenancePlan maintenance,
      IndexSkips skips,
      ShardBootstrap.InitialVoters initialVoters,
      Clock clock,
      EffectExecutor effects,
      CoreDriver driver) {
    this.maintenance = maintenance;
    this.skips = skips;
    this.initialVoters = initialVoters;
    this.clock = clock;
    this.effects = effects;
    this.driver = driver;
  }

  void heartbeat() {
    driver.step(new Input.Heartbeat());
    effects.afterHeartbeat(core());
    effects.invite(maintenance.uninvited(core(), clock.nanos()), initialVoters);
    effects.dismiss(maintenance.forgotten(core()), core().term());
    manage();
    if (core().isLeader() && (maintenance.isUneven() || maintenance.isUnsettled(core()))) {
      effects.busy();
    }
    List<Burst> due =
        MaintenancePlan.isTransferring(core())
            ? List.of()
            : maintenance.forgetDeadEdges(core(), clock.nanos());
    if (!due.isEmpty()) {
      driver.step(new Input.Propose(due)); // without the queue: no client waits
      maintenance.proposed(core());
    }
  }

  void viewChanged(Replicator.ViewChanged changed) {
    boolean isNews = !maintenance.isFor(changed.assignment());
    maintenance.viewChanged(
        changed.view(), changed.unwanted(), changed.assignment(), clock.nanos());
    if (core().isLeader() && (isNews || maintenance.isUnsettled(core()))) {
      effects.busy(); // there may be a change to make
    }
    maintenance.currentAddresses(core()).forEach(effects.addresses()::learn);
    skips.viewChanged(changed.view());
    postponed.ifPresent(this::becomeLeader);
    manage();
  }

  /**
   * The winner of a shard's first term waits until it sees the other founders. If one of them never
   * appears, the next term goes on without it.
   */
  void becomeLeader(Replicator.BecomeLeader won) {
    boolean waits = won.term() == 1 && skips.awaitsInitialVoters(core().log());
    postponed = waits ? Optional.of(won) : Optional.empty();
    if (!waits) {
      long floor = skips.floor(core().log());
      driver.step(new Input.BecomeLeader(won.term(), won.supporters(), won.suspects(), floor));
    }
  }

  void skipTo(long index) {
    if (core().isLeader() && skips.allows(core().log())) {
      effects.busy();
      driver.step(new Input.SkipTo(index));
    }
  }

  /** Decides about a vote. A candidate that was replaced learns that it has to start again. */
  void consider(Replicator.ConsiderVote asked) {
    Peer candidate = asked.candidate();
    effects.addresses().learn(candidate);
    driver.step(new Input.ConsiderVote(asked.voteRequest(), asked.preVote()));
    if (core().hasReplaced(asked.voteRequest())) {
      Peer next = new Peer(ReplicaIdentity.next(candidate.id()), candidate.address());
      effects.dismiss(List.of(next), core().term());
    }
  }

  void askedIfNeeded(Peer node) {
    if (maintenance.isCompleteWithout(node.id(), core(), clock.nanos())) {
      effects.tellNotNeeded(node);
    }
  }

  /** Whether this replica has lost its place in the shard, and is to discard its data. */
  boolean isRemoved(Replicator.Dismissed told) {
    // a former leader may not know yet that this replica was added
    boolean current = told.certain() || told.term() >= core().term();
    return current
        && !core().isLeader()
        && (told.certain() || told.recovered() || isUnknownForLong());
  }

  /**
   * Whether leaders have not known this replica for long. The one that added it as a learner may
   * have lost its office before that was committed. A single notice may be late.
   */
  private boolean isUnknownForLong() {
    long now = clock.nanos();
    long heardAt = effects.news().heardAt();
    if (unknownSince == RaftCore.NEVER
        || (heardAt != RaftCore.NEVER && heardAt - unknownSince >= 0)) {
      unknownSince = now;
    }
    return now - unknownSince >= core().parameters().quorumNanos()
        && !core().configuration().isVoter(core().self());
  }

  private void manage() {
    if (core().isLeader() && skips.needsCompaction(core().log())) {
      driver.step(new Input.Compact(effects.passedToStore()));
    }
    maintenance.giveUp(core()).ifPresent(driver::step);
    maintenance.change(core(), clock.nanos()).ifPresent(driver::step);
    maintenance.transfer(core(), clock.nanos()).ifPresent(driver::step);
  }

  /** Transfers leadership to that node, or to the best successor. */
  void transferLeadership(Optional<NodeId> target) {
    target
        .map(node -> maintenance.choose(core(), node))
        .orElseGet(() -> maintenance.transferLeadership(core(), clock.nanos()))
        .ifPresent(driver::step);
  }

  void stepAside() {
    maintenance.stepAside();
    transferLeadership(Optional.empty());
  }

  private RaftCore core() {
    return driver.core();
  }
}
