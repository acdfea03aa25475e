package dev.memdi.raft.core;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.raft.core.MembershipPlan.Action;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Member;
import dev.memdi.raft.core.log.MembershipChange;
import dev.memdi.raft.core.log.Peer;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.stream.Stream;

/**
 * Plans the changes of members that lead to a replica on each assigned node and on no other. The
 * next one, if any, is the first of these:
 *
 * <ol>
 *   <li>remove an incarnation that a newer one of the same node has replaced, or an unassigned
 *       learner;
 *   <li>remove a dead voter that is unassigned, once a learner has caught up;
 *   <li>promote that learner;
 *   <li>add a learner on the first assigned node without a replica, unless a learner is still
 *       catching up;
 *   <li>once every assigned node is a voter that answers, remove the other voters. An unassigned
 *       leader transfers its leadership first;
 *   <li>lift bars that are no longer needed. A bar keeps a removed incarnation from joining again.
 * </ol>
 *
 * A dead voter is removed before the promotion, because the promotion then needs a smaller
 * majority. A live voter is removed after it.
 */
record AssignedMembership(
    RaftCore core, Role.Leader leader, long now, ClusterView view, SortedSet<String> assigned) {
  Optional<Action> next() {
    return MembershipPlan.removeGone(core, leader, now, view)
        .or(() ->
            members(false).filter(member -> !isAssigned(member)).findFirst().map(this::remove))
        .or(this::removeDead)
        .or(this::promote)
        .or(this::addAssigned)
        .or(this::removeLiving)
        .or(() ->
            MembershipPlan.unbar(core.log().configuration(), view, Collections.emptySortedSet()));
  }

  private Optional<Action> removeDead() {
    return members(false).anyMatch(this::isReady) || isComplete()
        ? surplus().filter(this::isDead).findFirst().map(this::remove)
        : Optional.empty();
  }

  /**
   * Adding a voter to an odd number of voters raises the majority. So all voters have to answer, or
   * a second learner has to be ready for promotion.
   */
  private Optional<Action> promote() {
    List<Member> ready = members(false).filter(this::isReady).toList();
    boolean mayGrow =
        ready.size() > 1 || members(true).count() % 2 == 0 || members(true).allMatch(this::answers);
    return ready.stream()
        .filter(learner -> mayGrow)
        .findFirst()
        .flatMap(learner -> MembershipPlan.change(new MembershipChange.Promote(learner.id())));
  }

  private Optional<Action> addAssigned() {
    if (members(false).anyMatch(learner -> !isReady(learner) && !isSilent(learner))) {
      return Optional.empty();
    }
    Configuration configuration = core.log().configuration();
    return view.nodes().stream()
        .filter(node -> assigned.contains(node.id().name()) && view.reaches(node.id()))
        .filter(node -> !configuration.barred().contains(node.id()))
        .filter(node ->
            configuration.members().stream()
                .noneMatch(member -> member.id().name().equals(node.id().name())))
        .findFirst()
        .flatMap(node ->
            MembershipPlan.change(
                new MembershipChange.AddLearner(new Peer(node.id(), node.address()))));
  }

  private Optional<Action> removeLiving() {
    Optional<Member> next =
        core.rules().mayRemoveLiving(isComplete()) ? surplus().findFirst() : Optional.empty();
    if (next.filter(voter -> voter.id().equals(core.self())).isEmpty()) {
      return next.map(this::remove);
    }
    List<ClusterView.Node> assignedNodes =
        view.nodes().stream().filter(node -> assigned.contains(node.id().name())).toList();
    return MembershipPlan.successor(
            core, leader, now, new ClusterView(assignedNodes).withSick(view.sick()))
        .map(Action.TransferLeadership::new);
  }

  /** Bars the member's identity, because the node may hold the replica for some time. */
  private Action remove(Member member) {
    return new Action.ChangeMembers(new MembershipChange.Remove(member.id(), true));
  }

  private Stream<Member> members(boolean voters) {
    return core.log().configuration().members().stream()
        .filter(member -> core.rules().isVoter(member, isAssigned(member)) == voters);
  }

  /** Unassigned voters that the others can do without. */
  private Stream<Member> surplus() {
    return members(true)
        .filter(voter -> !isAssigned(voter))
        .filter(voter -> MembershipPlan.canContinueWithout(voter.id(), core, leader, now, view));
  }

  private boolean isComplete() {
    return assigned.stream()
        .allMatch(name -> members(true).anyMatch(v -> v.id().name().equals(name) && answers(v)));
  }

  private boolean isAssigned(Member member) {
    return assigned.contains(member.id().name());
  }

  private boolean isReady(Member learner) {
    return MembershipPlan.isReady(core, leader, now, view, learner);
  }

  private boolean isSilent(Member member) {
    return MembershipPlan.isSilent(core, leader, member.id(), now);
  }

  /**
   * A reachable member counts as dead only after a long silence. A busy machine may be silent for a
   * second, and the shard still needs its replica.
   */
  private boolean isDead(Member member) {
    return view.reaches(member.id())
        ? MembershipPlan.isSilentFor(core.parameters().deadNanos(), leader, member.id(), now)
        : isSilent(member);
  }

  private boolean answers(Member member) {
    NodeId id = member.id();
    Progress progress = leader.peers().get(id);
    return id.equals(core.self())
        || (progress != null && MembershipPlan.answers(core, progress, now));
  }
}
