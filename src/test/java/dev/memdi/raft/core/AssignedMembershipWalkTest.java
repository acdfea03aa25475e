package dev.memdi.raft.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.ViewNodes;
import dev.memdi.raft.core.MembershipPlan.Action;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Member;
import dev.memdi.raft.core.log.MembershipChange;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.testing.TestProfile;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The assignment changes at random while nodes die and return. No move loses a living replica, and
 * in the end the voters are the assigned nodes. The leader stays the same and stays assigned.
 */
class AssignedMembershipWalkTest {
  private static final int SEEDS = 300;
  private static final int STEPS = 150;
  private static final List<String> OTHERS = List.of("b", "c", "d", "e", "f");

  private static final SafetyRules REMOVES_THE_LIVING_AND_KEEPS_THE_DEAD =
      new SafetyRules() {
        @Override
        public boolean mayRemoveLiving(boolean allAssignedAnswer) {
          return true;
        }
      };

  private static final SafetyRules COUNTS_ASSIGNED_AS_VOTERS =
      new SafetyRules() {
        @Override
        public boolean isVoter(Member member, boolean isAssigned) {
          return member.voter() || isAssigned;
        }
      };

  private final Subject leader = Subject.leader("b", "c");

  /** The identity of each node's replica, or of its next one. */
  private final Map<String, Integer> incarnations = new TreeMap<>();

  private final TreeSet<String> assigned = new TreeSet<>(List.of("a", "b", "c"));
  private Optional<String> dead = Optional.empty();

  private String identity(String node) {
    int incarnation = incarnations.getOrDefault(node, 1);
    return incarnation == 1 ? node : node + incarnation;
  }

  private Configuration configuration() {
    return leader.core.log().configuration();
  }

  private boolean isAlive(NodeId id) {
    return dead.filter(id.name()::equals).isEmpty();
  }

  private long living() {
    return configuration().voters().stream().filter(v -> isAlive(v.id())).count();
  }

  private void fault(Random random) {
    String node = OTHERS.get(random.nextInt(OTHERS.size()));
    switch (random.nextInt(12)) {
      case 0 -> {
        long left =
            configuration().voters().stream().filter(v -> !v.id().name().equals(node)).count();
        if (dead.isEmpty() && 2 * left > configuration().voterCount()) {
          dead = Optional.of(node);
          leader.after(100); // a leader can't tell a death that is younger than a lease
        }
      }
      case 1 -> dead = Optional.empty();
      case 2 -> {
        if (!assigned.contains(node)) {
          assigned.remove(assigned.last());
          assigned.add(node);
        }
      }
      default -> {}
    }
  }

  private void step() {
    leader.after(60);
    answer();
    List<ClusterView.Node> nodes =
        Stream.concat(Stream.of("a"), OTHERS.stream())
            .map(this::identity)
            .map(text -> {
              Peer peer = Given.peer(text);
              boolean reachable = isAlive(peer.id());
              return ViewNodes.of(peer.id(), peer.address(), reachable, false);
            })
            .toList();
    Optional<Action> action =
        MembershipPlan.next(leader.core, leader.now, new ClusterView(nodes), assigned);
    if (action.isEmpty()) {
      return;
    }
    long before = living();
    MembershipChange change = ((Action.ChangeMembers) action.get()).change();
    leader.tell(new Input.Change(change));
    assertThat(living())
        .as("living copies after %s", change)
        .isGreaterThanOrEqualTo(Math.min(3, before));
    leader.persisted();
    answer();
    if (change instanceof MembershipChange.Remove remove) {
      incarnations.merge(remove.id().name(), 2, (old, two) -> old + 1); // it is blank by then
    }
  }

  private void answer() {
    for (Member member : configuration().members()) {
      if (!member.id().equals(leader.core.self()) && isAlive(member.id())) {
        leader.acknowledged(identity(member.id().name()));
      }
    }
  }

  @Test
  void votersFollowTheAssignmentWithoutLosingAReplica() {
    walkAll(SafetyRules.RAFT, TestProfile.count(30, SEEDS));
  }

  @Test
  void walkNoticesIfALivingVoterGoesWhileADeadOneStays() {
    assertThatThrownBy(() -> walkAll(REMOVES_THE_LIVING_AND_KEEPS_THE_DEAD, SEEDS))
        .hasMessageContaining("living copies after Remove");
  }

  @Test
  void walkNoticesIfAnAssignedNodeCountsAsAVoter() {
    assertThatThrownBy(() -> walkAll(COUNTS_ASSIGNED_AS_VOTERS, SEEDS))
        .hasMessageContaining("living copies after Remove");
  }

  private static void walkAll(SafetyRules rules, int seeds) {
    for (int seed = 0; seed < seeds; seed++) {
      new AssignedMembershipWalkTest().walk(rules, seed);
    }
  }

  private void walk(SafetyRules rules, int seed) {
    leader.with(rules);
    Random random = new Random(seed);
    for (int i = 0; i < STEPS; i++) {
      fault(random);
      step();
    }
    dead = Optional.empty();
    for (int i = 0; i < 30; i++) {
      step();
    }
    assertThat(
            configuration().voters().stream().map(v -> v.id().name()).collect(Collectors.toSet()))
        .as("seed %d: %s", seed, configuration())
        .isEqualTo(assigned);
  }
}
