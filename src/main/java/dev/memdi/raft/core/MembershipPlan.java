package dev.memdi.raft.core;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Member;
import dev.memdi.raft.core.log.MembershipChange;
import dev.memdi.raft.core.log.Peer;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;

/**
 * Plans the next membership change of a shard, so that it has as many members as the cluster can
 * provide. Safety does not depend on the plan, because {@link Membership} checks each proposal.
 */
public final class MembershipPlan {
  private MembershipPlan() {}

  /** An action for the leader. */
  public sealed interface Action {
    record ChangeMembers(MembershipChange change) implements Action {}

    record TransferLeadership(NodeId target) implements Action {}
  }

  /**
   * The next action, if any, in this order:
   *
   * <ol>
   *   <li>remove an incarnation that a newer one of the same node has replaced, or a learner that
   *       has left the cluster;
   *   <li>remove a member that an operator wants to remove;
   *   <li>promote a learner that has caught up and is not silent;
   *   <li>add a new node as a learner, up to {@code replicas} members, and one that is sick or of
   *       {@code draining} only if there is no other;
   *   <li>remove bars that are no longer needed.
   * </ol>
   *
   * No member is removed if the others could not continue without it. And no member that still
   * answers is removed as replaced, because the view is outdated then.
   *
   * @param unwanted incarnations that an operator wants to remove
   * @param draining the names of nodes that an operator wants empty
   */
  public static Optional<Action> next(
      RaftCore core,
      long now,
      ClusterView view,
      SortedSet<NodeId> unwanted,
      SortedSet<String> draining,
      int replicas) {
    if (!(core.role() instanceof Role.Leader leader)) {
      return Optional.empty();
    }
    Configuration configuration = core.log().configuration();
    Optional<Action> gone = removeGone(core, leader, now, view);
    if (gone.isPresent()) {
      return gone;
    }
    for (Member member : configuration.members()) {
      if (isUnwanted(view, unwanted, member.id())) {
        boolean last = configuration.voterCount() == 1 && member.voter();
        if (last || !canContinueWithout(member.id(), core, leader, now, view)) {
          continue;
        }
        return member.id().equals(core.self())
            ? successor(core, leader, now, view).map(Action.TransferLeadership::new)
            : change(new MembershipChange.Remove(member.id(), true));
      }
    }
    for (Member member : configuration.members()) {
      if (!member.voter() && isReady(core, leader, now, view, member)) {
        return change(new MembershipChange.Promote(member.id()));
      }
    }
    if (configuration.members().size() < replicas) {
      Optional<ClusterView.Node> added =
          view.nodes().stream()
              .filter(node -> view.reaches(node.id()))
              .filter(node -> !configuration.isMember(node.id()))
              .filter(node -> !configuration.barred().contains(node.id()))
              .filter(node -> !unwanted.contains(node.id()))
              .min(
                  Comparator.comparing(
                          (ClusterView.Node node) -> draining.contains(node.id().name()))
                      .thenComparing(node -> view.isSick(node.id().name())));
      if (added.isPresent()) {
        Peer peer = new Peer(added.get().id(), added.get().address());
        return change(new MembershipChange.AddLearner(peer));
      }
    }
    return unbar(configuration, view, unwanted);
  }

  /**
   * The next action, if any, towards a replica on each assigned node and on no other: see {@link
   * AssignedMembership}.
   *
   * @param assigned the names of the assigned nodes
   */
  public static Optional<Action> next(
      RaftCore core, long now, ClusterView view, SortedSet<String> assigned) {
    return core.role() instanceof Role.Leader leader && !assigned.isEmpty()
        ? new AssignedMembership(core, leader, now, view, assigned).next()
        : Optional.empty();
  }

  static Optional<Action> unbar(
      Configuration configuration, ClusterView view, SortedSet<NodeId> unwanted) {
    for (NodeId barred : configuration.barred()) {
      if (!isNeeded(barred, configuration, view) && !unwanted.contains(barred)) {
        return change(new MembershipChange.Unbar(barred));
      }
    }
    return Optional.empty();
  }

  /** Whether a learner can be promoted: it has caught up and is not silent. */
  static boolean isReady(
      RaftCore core, Role.Leader leader, long now, ClusterView view, Member learner) {
    return view.reaches(learner.id())
        && isCaughtUp(core, leader, learner.id())
        && !isSilent(core, leader, learner.id(), now);
  }

  static Optional<Action> removeGone(
      RaftCore core, Role.Leader leader, long now, ClusterView view) {
    for (Member member : core.log().configuration().members()) {
      if (isGone(view, member)
          && isSilent(core, leader, member.id(), now)
          && canContinueWithout(member.id(), core, leader, now, view)) {
        return change(new MembershipChange.Remove(member.id(), false));
      }
    }
    return Optional.empty();
  }

  static Optional<Action> change(MembershipChange change) {
    return Optional.of(new Action.ChangeMembers(change));
  }

  /**
   * As long as its process runs, a removed replica is barred, unless a later one of the same
   * process is.
   */
  private static boolean isNeeded(NodeId barred, Configuration configuration, ClusterView view) {
    return view.nodes().stream().anyMatch(node -> ReplicaIdentity.isOf(barred, node.id()))
        && configuration.barred().stream()
            .noneMatch(other -> ReplicaIdentity.isLater(other, barred));
  }

  private static boolean isGone(ClusterView view, Member member) {
    boolean replaced = view.named(member.id().name()).isPresent();
    return view.node(member.id()).isEmpty() && (replaced || !member.voter());
  }

  /**
   * Whether an operator wants to remove a member. A node that has left the cluster is matched by
   * its name, because the replica may have been created by another process.
   */
  public static boolean isUnwanted(ClusterView view, SortedSet<NodeId> unwanted, NodeId member) {
    return unwanted.contains(member)
        || (view.named(member.name()).isEmpty()
            && unwanted.stream().anyMatch(id -> id.name().equals(member.name())));
  }

  /** A hung voter answers too. It counts only if the shard has to do without {@code id} anyway. */
  static boolean canContinueWithout(
      NodeId id, RaftCore core, Role.Leader leader, long now, ClusterView view) {
    Configuration rest = core.log().configuration().with(new MembershipChange.Remove(id, false));
    return isSilent(core, leader, id, now)
        ? Membership.canContinue(rest, core.self(), leader, core.parameters(), now)
        : hasSoundMajority(rest, core, leader, now, view);
  }

  /**
   * Whether the leader has not heard from that member for as long as would make a leader step down,
   * counted from the start of the leadership.
   */
  static boolean isSilent(RaftCore core, Role.Leader leader, NodeId id, long now) {
    return isSilentFor(core.parameters().quorumNanos(), leader, id, now);
  }

  static boolean isSilentFor(long nanos, Role.Leader leader, NodeId id, long now) {
    Progress progress = leader.peers().get(id);
    return progress != null && now - progress.heardAt() >= nanos;
  }

  private static boolean isCaughtUp(RaftCore core, Role.Leader leader, NodeId id) {
    Progress progress = leader.peers().get(id);
    return progress != null
        && progress.mode() instanceof Progress.Mode.Streaming
        && core.log().lastIndex() - progress.match() <= core.parameters().caughtUpIndices();
  }

  /**
   * Uses the member's own answers, because the cluster's view shows a dead member as alive for
   * seconds.
   */
  static boolean answers(RaftCore core, Progress progress, long now) {
    return progress.hasAnsweredWithin(core.parameters().leaseNanos(), now);
  }

  /** Whether a node may be the target of a leadership transfer: it is reachable and not sick. */
  public static boolean mayTakeOver(RaftCore core, ClusterView view, NodeId id) {
    return view.reaches(id) && core.rules().mayTakeOver(view.isSick(id.name()));
  }

  /** Whether these members could elect a leader and commit without a sick voter. */
  public static boolean hasSoundMajority(
      Configuration members, RaftCore core, Role.Leader leader, long now, ClusterView view) {
    return members.majority(id -> {
      Progress progress = leader.peers().get(id);
      return progress == null
          ? !view.isSick(id.name())
          : answers(core, progress, now)
              && (!view.isSick(id.name()) || hasOutrun(core, leader, progress));
    });
  }

  /** A verdict outlasts its cause. A voter's disk works if it has all that the leader's lacks. */
  private static boolean hasOutrun(RaftCore core, Role.Leader leader, Progress voter) {
    return !core.parameters().inMemory()
        && voter.match() == core.log().lastIndex()
        && voter.match() > leader.persisted();
  }

  /**
   * The best target for a leadership transfer: a sound voter, preferably one that answers, and of
   * these the one with the longest log.
   */
  public static Optional<NodeId> successor(
      RaftCore core, Role.Leader leader, long now, ClusterView view) {
    return leader.peers().entrySet().stream()
        .filter(e ->
            core.log().configuration().isVoter(e.getKey()) && mayTakeOver(core, view, e.getKey()))
        .max(
            Map.Entry.comparingByValue(
                Comparator.comparing((Progress p) -> answers(core, p, now))
                    .thenComparingLong(Progress::match)))
        .map(Map.Entry::getKey);
  }

  /**
   * The voter that should lead shard {@code shard}: {@code lead} or, if that is none, each in turn
   * by name, so that leaders are spread evenly. Empty if that is this leader, or if the voter is
   * unreachable or sick, does not answer or has not caught up. Also empty if {@code lead} has no
   * vote yet: another leader would restart its snapshot transfer.
   *
   * @param lead the name of a node; may be empty
   */
  public static Optional<NodeId> preferredLeader(
      RaftCore core,
      long now,
      ClusterView view,
      SortedSet<NodeId> unwanted,
      String lead,
      int shard) {
    if (!(core.role() instanceof Role.Leader leader)) {
      return Optional.empty();
    }
    List<NodeId> voters =
        core.log().configuration().voterIds().filter(id -> !unwanted.contains(id)).toList();
    Optional<NodeId> named = voters.stream().filter(id -> id.name().equals(lead)).findFirst();
    if (voters.isEmpty() || (!lead.isEmpty() && named.isEmpty())) {
      return Optional.empty();
    }
    NodeId preferred = named.orElseGet(() -> inTurn(voters, shard));
    Optional<Progress> progress = Optional.ofNullable(leader.peers().get(preferred));
    return !preferred.equals(core.self())
            && mayTakeOver(core, view, preferred)
            && isCaughtUp(core, leader, preferred)
            && progress.filter(p -> answers(core, p, now)).isPresent()
        ? Optional.of(preferred)
        : Optional.empty();
  }

  /**
   * The initial voter that campaigns first. It is the preferred leader, so no transfer has to
   * follow.
   */
  public static NodeId firstCandidate(Configuration initialVoters, int shard) {
    return inTurn(initialVoters.voterIds().toList(), shard);
  }

  private static NodeId inTurn(List<NodeId> voters, int shard) {
    return voters.get(shard % voters.size());
  }
}
