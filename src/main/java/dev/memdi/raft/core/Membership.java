package dev.memdi.raft.core;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Entry;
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

  static void change(StepBuilder d, MembershipChange change) {
    if (!d.leads()) {
      return;
    }
    Role.Leader leader = d.leader();
    Configuration current = d.log.configuration();
    Configuration next = current.with(change);
    boolean allowed =
        d.rules.mayChangeMembers(d.commit, leader.firstIndex(), d.log.configurationIndex())
            && leader.transfer().isEmpty()
            && isSensible(d, change)
            && !next.voters().isEmpty()
            && !next.equals(current);
    if (!allowed) {
      return;
    }
    d.append(
        new Entry(d.term, d.log.lastIndex() + 1, d.shardTime(), new Payload.Reconfigure(next)));
    TreeMap<NodeId, Progress> peers = new TreeMap<>(leader.peers());
    peers.keySet().removeIf(id -> !next.isMember(id));
    for (Member member : next.members()) {
      if (!member.id().equals(d.self)) {
        peers.putIfAbsent(member.id(), LeaderReplication.unknown(d, d.log.lastIndex()));
      }
    }
    d.peers(peers);
    Snapshotting.releaseIfUnused(d);
    LeaderReplication.sendToAll(d, false);
    LeaderReplication.advanceCommit(d);
  }

  private static boolean isSensible(StepBuilder d, MembershipChange change) {
    return switch (change) {
      case MembershipChange.AddLearner add ->
          d.log.configuration().barred().stream()
              .noneMatch(barred -> ReplicaIdentity.isOf(add.peer().id(), barred));
      case MembershipChange.Promote promote -> isCaughtUp(d, promote.id());
      case MembershipChange.Remove remove -> leavesMajority(d, remove);
      case MembershipChange.Unbar unbar -> true;
    };
  }

  /**
   * A learner is promoted when it is almost up to date, so that the shard does not wait for it
   * (§4.2.1).
   */
  static boolean isCaughtUp(StepBuilder d, NodeId id) {
    Progress progress = d.leader().peers().get(id);
    return progress != null
        && progress.mode() instanceof Progress.Mode.Streaming
        && d.log.lastIndex() - progress.match() <= d.parameters.caughtUpIndices()
        && progress.confirmedAt() != RaftCore.NEVER;
  }

  /** If the remaining voters can't commit the removal, the shard would have no leader. */
  private static boolean leavesMajority(StepBuilder d, MembershipChange.Remove remove) {
    return canGoOn(d.log.configuration().with(remove), d.self, d.leader(), d.parameters, d.now);
  }

  /**
   * Whether a majority has answered messages that the leader {@code self} sent less than a lease
   * ago. A new leader has no answers yet. The cluster's view is no substitute, because it may show
   * a dead member as alive for some time.
   */
  static boolean canGoOn(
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
  static boolean isWholeWithout(
      RaftCore core, Role.Leader leader, String node, int copies, long until) {
    Configuration configuration = core.log().configuration();
    long changed = core.log().configurationIndex();
    return core.commit() >= changed
        && configuration.voterCount() >= copies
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
  static void leaveIfRemoved(StepBuilder d) {
    Configuration configuration = d.log.configuration();
    if (d.commit < d.log.configurationIndex() || configuration.isVoter(d.self)) {
      return;
    }
    d.bestFollower()
        .ifPresent(successor -> d.send(successor, new Message.CampaignNow(d.term, successor)));
    d.become(d.term, Role.Follower.OF_NOBODY);
    d.effect(new Effect.Departed());
  }

  static void transfer(StepBuilder d, NodeId target) {
    if (!d.leads()
        || d.leader().transfer().isPresent()
        || target.equals(d.self)
        || !d.configuration().isVoter(target)) {
      return;
    }
    d.transfer(Optional.of(new Role.TransferState(target, d.now, false)));
    campaignIfCaughtUp(d);
    if (d.leads() && d.leader().transfer().map(t -> !t.told()).orElse(false)) {
      LeaderReplication.askAfterAll(d, target);
    }
  }

  /** The target campaigns at once when it has the whole log. */
  static void campaignIfCaughtUp(StepBuilder d) {
    Optional<Role.TransferState> transfer = d.leader().transfer();
    if (transfer.isEmpty() || transfer.get().told()) {
      return;
    }
    NodeId target = transfer.get().target();
    Progress progress = d.leader().peers().get(target);
    if (progress != null && progress.match() == d.log.lastIndex()) {
      d.transfer(Optional.of(new Role.TransferState(target, transfer.get().startedAt(), true)));
      d.send(target, new Message.CampaignNow(d.term, target));
    }
  }

  static void giveUpOverdueTransfer(StepBuilder d) {
    if (d.leads()
        && d.leader()
            .transfer()
            .map(t -> d.now - t.startedAt() > d.parameters.transferNanos())
            .orElse(false)) {
      giveUpTransfer(d);
    }
  }

  /**
   * The leader accepts writes again. If the target was already asked to campaign, it may still be
   * elected.
   */
  static void giveUpTransfer(StepBuilder d) {
    if (d.leads()) {
      d.transfer(Optional.empty());
    }
  }

  static void campaignNow(StepBuilder d, NodeId from, Message.CampaignNow message) {
    if (message.term() == d.term
        && message.target().equals(d.self)
        && d.role instanceof Role.Follower
        && d.rules.remembers(d.recall) // otherwise the shard might be left without a leader
        && d.configuration().isVoter(d.self)) {
      d.effect(new Effect.Campaign(d.term));
    }
  }
}
