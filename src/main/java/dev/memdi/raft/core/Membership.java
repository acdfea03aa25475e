package dev.memdi.raft.core;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Member;
import dev.memdi.raft.core.log.MembershipChange;
import dev.memdi.raft.core.log.Payload;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Membership changes of a shard, one at a time, and leadership transfer (thesis §3.10, chapter 4).
 */
final class Membership {
  private Membership() {}

  static void change(StepBuilder s, MembershipChange change) {
    Role.Leader leader = s.leader();
    Configuration current = s.log.configuration();
    Configuration next = current.with(change);
    boolean allowed =
        s.rules.mayChangeMembers(s.commit, leader.firstIndex(), s.log.configurationIndex())
            && leader.transfer().isEmpty()
            && isSensible(s, change)
            && !next.voters().isEmpty()
            && !next.equals(current);
    if (!allowed) {
      return;
    }
    LeaderReplication.appendEntry(s, new Payload.Reconfigure(next));
    TreeMap<NodeId, Progress> peers = new TreeMap<>(leader.peers());
    peers.keySet().removeIf(id -> !next.isMember(id));
    for (Member member : next.members()) {
      if (!member.id().equals(s.self)) {
        peers.putIfAbsent(member.id(), LeaderReplication.unknown(s, s.log.lastIndex()));
      }
    }
    s.role = s.leader().withPeers(peers);
    Snapshotting.releaseIfUnused(s);
    LeaderReplication.sendToAll(s, false);
    LeaderReplication.advanceCommit(s);
  }

  private static boolean isSensible(StepBuilder s, MembershipChange change) {
    return switch (change) {
      case MembershipChange.AddLearner add ->
          s.log.configuration().barred().stream()
              .noneMatch(barred -> ReplicaIdentity.isOf(add.peer().id(), barred));
      case MembershipChange.Promote promote -> isCaughtUp(s, promote.id());
      case MembershipChange.Remove remove -> leavesMajority(s, remove);
      case MembershipChange.Unbar unbar -> true;
    };
  }

  /**
   * A learner is promoted when it is almost up to date, so that the shard does not wait for it
   * (§4.2.1).
   */
  static boolean isCaughtUp(StepBuilder s, NodeId id) {
    Progress progress = s.leader().peers().get(id);
    return progress != null
        && progress.mode() instanceof Progress.Mode.Streaming
        && s.log.lastIndex() - progress.match() <= s.parameters.caughtUpIndices()
        && progress.confirmedAt() != RaftCore.NEVER;
  }

  /** If the remaining voters can't commit the removal, the shard would have no leader. */
  private static boolean leavesMajority(StepBuilder s, MembershipChange.Remove remove) {
    return canContinue(s.log.configuration().with(remove), s.self, s.leader(), s.parameters, s.now);
  }

  /**
   * Whether a majority has answered messages that the leader {@code self} sent less than a lease
   * ago. A new leader has no answers yet. The cluster's view is no substitute, because it may show
   * a dead member as alive for some time.
   */
  static boolean canContinue(
      Configuration members, NodeId self, Role.Leader leader, Parameters parameters, long now) {
    return members.majority(id -> {
      Progress progress = leader.peers().get(id);
      return id.equals(self)
          || (progress != null && progress.hasAnsweredWithin(parameters.leaseNanos(), now));
    });
  }

  /**
   * Whether the shard is complete without the replica on that node. Every voter has accepted this
   * leader since {@code until}, so its log has everything that was committed before, including the
   * membership changes. If a replica on the node helped to commit an entry, that entry is before
   * the change that removed the replica. So it is also before the active configuration, which is
   * committed and which every voter has.
   */
  static boolean isCompleteWithout(
      RaftCore core, Role.Leader leader, String node, int replicas, long until) {
    Configuration configuration = core.log().configuration();
    long changed = core.log().configurationIndex();
    return core.commit() >= changed
        && configuration.voterCount() >= replicas
        && configuration.members().stream().noneMatch(m -> m.id().name().equals(node))
        && configuration.voters().stream()
            .allMatch(voter -> {
              Progress progress = leader.peers().get(voter.id());
              return progress == null
                  ? voter.id().equals(core.self()) && leader.persisted() >= changed
                  : progress.match() >= changed && progress.confirmedAt() >= until;
            });
  }

  /** A removed leader steps down once its removal is committed (§4.2.2). */
  static void leaveIfRemoved(StepBuilder s) {
    Configuration configuration = s.log.configuration();
    if (s.commit < s.log.configurationIndex() || configuration.isVoter(s.self)) {
      return;
    }
    s.bestFollower()
        .ifPresent(successor -> s.send(successor, new Message.CampaignNow(s.term, successor)));
    s.become(s.term, Role.Follower.WITHOUT_LEADER);
    s.effect(new Effect.Departed());
  }

  static void transfer(StepBuilder s, NodeId target) {
    if (s.leader().transfer().isPresent()
        || target.equals(s.self)
        || !s.configuration().isVoter(target)) {
      return;
    }
    s.role = s.leader().withTransfer(Optional.of(new Role.TransferState(target, s.now, false)));
    campaignIfCaughtUp(s);
    if (s.leads() && s.leader().transfer().map(t -> !t.told()).orElse(false)) {
      LeaderReplication.askAfterAll(s, target);
    }
  }

  /** The target campaigns at once when it has the whole log. */
  static void campaignIfCaughtUp(StepBuilder s) {
    Role.TransferState transfer = s.leader().transfer().orElse(null);
    if (transfer == null || transfer.told()) {
      return;
    }
    NodeId target = transfer.target();
    Progress progress = s.leader().peers().get(target);
    if (progress != null && progress.match() == s.log.lastIndex()) {
      var told = new Role.TransferState(target, transfer.startedAt(), true);
      s.role = s.leader().withTransfer(Optional.of(told));
      s.send(target, new Message.CampaignNow(s.term, target));
    }
  }

  static void giveUpOverdueTransfer(StepBuilder s) {
    if (s.leads()
        && s.leader()
            .transfer()
            .map(t -> s.now - t.startedAt() > s.parameters.transferNanos())
            .orElse(false)) {
      giveUpTransfer(s);
    }
  }

  /**
   * The leader accepts writes again. If the target was already asked to campaign, it may still be
   * elected.
   */
  static void giveUpTransfer(StepBuilder s) {
    s.role = s.leader().withTransfer(Optional.empty());
  }

  static void campaignNow(StepBuilder s, Message.CampaignNow message) {
    if (message.term() == s.term
        && message.target().equals(s.self)
        && s.role instanceof Role.Follower
        && s.rules.logComplete(s.tailState) // otherwise the shard might be left without a leader
        && s.configuration().isVoter(s.self)) {
      s.effect(new Effect.Campaign(s.term));
    }
  }
}
