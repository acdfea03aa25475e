package dev.memdi.raft;

import dev.memdi.api.Burst;
import dev.memdi.api.Clock;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.ReplicaIdentity;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.raft.maintenance.IndexSkips;
import dev.memdi.raft.maintenance.MaintenancePlan;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;

/** Executes the {@link MaintenancePlan} at each heartbeat and at each change of the cluster. */
final class MaintenanceExecutor {
  private final MaintenancePlan plan;
  private final IndexSkips skips;
  private final Clock clock;
  private final ReplicatorContext shared;
  private final CoreDriver driver;
  private final Logger logger;
  private long electedAt = RaftCore.NEVER;
  private long unknownSince = RaftCore.NEVER; // to leaders, without a sign of one since then

  MaintenanceExecutor(
      ReplicatorContext shared, MaintenancePlan plan, CoreDriver driver, Logger logger) {
    this.logger = logger;
    this.plan = plan;
    this.skips = new IndexSkips(shared.environment.revisions(), shared.environment::cluster);
    this.shared = shared;
    this.clock = shared.environment.clock();
    this.driver = driver;
  }

  void heartbeat() {
    driver.step(new Input.Heartbeat());
    driver.afterHeartbeat();
    for (Peer peer : plan.uninvited(core(), clock.nanos())) { // it may not know of the shard yet
      var invite = new ShardReplica.Invite(shared.initialVoters, shared.self, peer.id());
      shared.refs.replica(peer).tell(invite);
    }
    plan.forgotten(core()).forEach(this::dismiss);
    manage();
    if (core().isLeader() && (plan.isUneven() || plan.isUnsettled(core()))) {
      driver.busy();
    }
    List<Burst> due =
        MaintenancePlan.isTransferring(core())
            ? List.of()
            : plan.forgetDeadEdges(core(), clock.nanos());
    if (!due.isEmpty()) {
      driver.step(new Input.Propose(due)); // without the queue: no client waits
      plan.proposed(core());
    }
  }

  void viewChanged(ShardReplica.ViewChanged changed) {
    boolean isNews = !plan.isFor(changed.assignment());
    isNews |= plan.prefer(changed.preference(), clock.nanos());
    plan.viewChanged(changed.view(), changed.unwanted(), changed.assignment(), clock.nanos());
    if (core().isLeader() && (isNews || plan.isSick() || plan.isUnsettled(core()))) {
      driver.busy(); // there may be a change to make
    }
    plan.currentAddresses(core()).forEach(driver.addresses()::learn);
    skips.viewChanged(changed.view());
    manage();
  }

  void becomeLeader(Replicator.BecomeLeader won) {
    electedAt = clock.nanos();
    long floor = skips.floor(core().log());
    driver.step(new Input.BecomeLeader(won.term(), won.supporters(), won.suspects(), floor));
  }

  void skipTo(long index) {
    if (core().isLeader() && skips.allows(core().log())) {
      driver.busy();
      driver.step(new Input.SkipTo(index));
    }
  }

  /** Decides about a vote. A candidate that was replaced learns that it has to start again. */
  void consider(Replicator.ConsiderVote asked) {
    Peer candidate = asked.candidate();
    driver.addresses().learn(candidate);
    driver.step(new Input.ConsiderVote(asked.voteRequest(), asked.preVote()));
    if (core().hasReplaced(asked.voteRequest())) {
      Peer next = new Peer(ReplicaIdentity.next(candidate.id()), candidate.address());
      dismiss(next);
    }
  }

  /** Informs a node that its replica was removed. */
  private void dismiss(Peer node) {
    var notice = new ShardReplica.Dismiss(node.id(), shared.lineage, core().term());
    shared.refs.replica(node).tell(notice);
  }

  void askedIfNeeded(Peer node) {
    if (plan.isCompleteWithout(node.id(), core(), clock.nanos())) {
      shared.refs.replica(node).tell(new ShardReplica.NotNeeded(node.id()));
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
   * Whether leaders have not known this replica for long. The leader that added it as a learner may
   * have stepped down before that was committed. A single notice may be late.
   */
  private boolean isUnknownForLong() {
    long now = clock.nanos();
    long heardAt = driver.leaderHeardAt();
    if (unknownSince == RaftCore.NEVER
        || (heardAt != RaftCore.NEVER && heardAt - unknownSince >= 0)) {
      unknownSince = now;
    }
    return now - unknownSince >= core().parameters().quorumNanos()
        && !core().configuration().isVoter(core().self());
  }

  private void manage() {
    plan.giveUp(core()).ifPresent(driver::step);
    plan.change(core(), clock.nanos()).ifPresent(it -> step(it, _ -> "this replica is removed"));
    plan.transfer(core(), clock.nanos())
        .ifPresent(it -> step(it, to -> plan.reasonFor(core(), to)));
  }

  /** Logs each transfer that begins, also one that will fail: it pauses the writes. */
  private void step(Input input, Function<NodeId, String> reason) {
    boolean wasTransferring = MaintenancePlan.isTransferring(core());
    driver.step(input);
    if (input instanceof Input.Transfer(NodeId to)
        && !wasTransferring
        && MaintenancePlan.isTransferring(core())) {
      logger.info(
          "{}: hands over to {}, because {}",
          Keyspaces.nameOf(shared.shard),
          to.name(),
          reason.apply(to));
    }
  }

  /** Answers the election coordinator, which asks again if it gets no answer. */
  void describeCandidate() {
    if (!plan.holdsBack(core(), Math.max(electedAt, driver.leaderHeardAt()), clock.nanos())) {
      driver.describeCandidate();
    }
  }

  /** Transfers leadership to that node, or to the best successor. */
  void transferLeadership(Optional<NodeId> target) {
    target
        .map(node -> plan.choose(core(), node))
        .orElseGet(() -> plan.transferLeadership(core(), clock.nanos()))
        .ifPresent(
            it -> step(it, _ -> plan.isSteppingAside() ? "this node stops" : "an operator asked"));
  }

  void stepAside() {
    plan.stepAside();
    transferLeadership(Optional.empty());
  }

  private RaftCore core() {
    return driver.core();
  }
}
