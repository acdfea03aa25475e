package dev.memdi.raft.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Durability;
import dev.memdi.api.NodeId;
import dev.memdi.api.Seats;
import dev.memdi.api.Sickness;
import dev.memdi.api.ViewNodes;
import dev.memdi.cluster.LeaderPreference;
import dev.memdi.config.ClusterSettings;
import dev.memdi.config.Settings;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.Inputs;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.Parameters;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Member;
import dev.memdi.raft.core.log.MembershipChange;
import dev.memdi.raft.core.log.Peer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node a is the primary, and leads a shard of three voters. */
class SickLeaderTest {
  private static final ClusterSettings SETTINGS = Settings.from(ConfigFactory.empty()).cluster();
  private static final long SECOND = 1_000_000_000;
  private static final NodeId A = new NodeId("a", 1);
  private static final NodeId B = new NodeId("b", 1);
  private static final NodeId C = new NodeId("c", 1);
  private static final List<NodeId> ALL = List.of(A, B, C);

  private final MaintenancePlan plan =
      new MaintenancePlan(() -> SETTINGS, Durability.SYNC, 0, A, _ -> false);
  private final TreeSet<NodeId> unwanted = new TreeSet<>();
  private Seats seats = Seats.ANYWHERE;
  private List<NodeId> answering = List.of(B, C);
  private long now;
  private RaftCore core =
      RaftCore.blank(
          A,
          new Parameters(SECOND / 3, 0.1, true, SECOND, SECOND, 400, 800, 2, 3, false, false),
          SafetyRules.RAFT,
          Configuration.of(
              ALL.stream().map(id -> new Member(new Peer(id, id.name()), true)).toList()),
          0,
          0);

  SickLeaderTest() {
    plan.prefer(new LeaderPreference(true, "a", List.of()), now);
    areSick();
    step(new Input.BeginTerm(0, false));
    step(Inputs.becomeLeader(1, List.of(B)));
    pass(60);
  }

  private void areSick(NodeId... nodes) {
    Map<String, Sickness> sick = new TreeMap<>();
    Stream.of(nodes).forEach(node -> sick.put(node.name(), Sickness.HUNG_DISK));
    ClusterView view =
        new ClusterView(ALL.stream().map(id -> ViewNodes.of(id, id.name(), true, false)).toList());
    plan.viewChanged(view.withSick(sick), new TreeSet<>(unwanted), seats, now);
  }

  private void step(Input input) {
    core = core.step(now, input).next();
  }

  private void pass(int seconds) {
    now += seconds * SECOND;
    for (NodeId node : answering) {
      step(new Input.Received(node, new Message.Appended(1, core.log().lastIndex(), now)));
    }
  }

  private Optional<Input> inTheLongRun() {
    Optional<Input> atFirst = plan.transfer(core, now);
    pass(3);
    return atFirst.or(() -> plan.transfer(core, now));
  }

  @Test
  void sickLeaderHandsOverAtOnceAlthoughAnOperatorChoseIt() {
    plan.choose(core, A);
    areSick(A);

    assertThat(plan.transfer(core, now)).contains(new Input.Transfer(B));
    assertThat(plan.reasonFor(core, B)).isEqualTo("this node is sick: its disk hangs");
    assertThat(plan.transfer(core, now)).as("a second attempt waits").isEmpty();
    assertThat(inTheLongRun()).isPresent();
  }

  @Test
  void sickLeaderPrefersTheEndOfABrokenLinkToItself() {
    plan.prefer(new LeaderPreference(true, "a", List.of("b", "c")), now);
    areSick(A);

    assertThat(plan.transfer(core, now)).isPresent();
  }

  @Test
  void sickLeaderHandsOverWhileManyWritesAreInFlight() {
    areSick(A);
    step(new Input.SkipTo(100));

    assertThat(plan.transfer(core, now)).isPresent();
  }

  @Test
  void sickLeaderCountsOnASickVoterThatHasStoredWhatItsOwnDiskLacks() {
    areSick(A, B);

    assertThat(plan.transfer(core, now)).contains(new Input.Transfer(C));
  }

  @Test
  void sickLeaderStaysIfItsSuccessorWouldNeedASickOrSilentVoter() {
    step(new Input.Persisted(core.log().lastIndex(), 1, 1));
    areSick(A, B);
    assertThat(inTheLongRun()).isEmpty();

    answering = List.of(B);
    pass(1);
    areSick(A);
    assertThat(inTheLongRun()).isEmpty();
    assertThat(plan.isUneven()).as("it must not rest, to learn who answers").isTrue();
  }

  @Test
  void sickPrimaryGetsNoLeadershipUntilItIsWell() {
    plan.prefer(new LeaderPreference(true, "b", List.of()), now);
    areSick(B);
    assertThat(inTheLongRun()).isEmpty();
    assertThat(plan.choose(core, B)).isEmpty();

    areSick();
    assertThat(inTheLongRun()).contains(new Input.Transfer(B));
  }

  @Test
  void leaderThatStopsChoosesTheSoundVoter() {
    plan.stepAside();
    areSick(B);
    assertThat(plan.transfer(core, now)).contains(new Input.Transfer(C));
    areSick(C);
    assertThat(plan.transfer(core, now)).contains(new Input.Transfer(B));
  }

  @Test
  void sickReplicaCampaignsOnlyIfTheOthersElectNoLeader() {
    step(new Input.TermSeen(2));
    assertThat(plan.holdsBack(core, 0, now)).isFalse();

    areSick(A);
    long ledAt = now + SECOND;
    assertThat(plan.holdsBack(core, ledAt, ledAt + SECOND)).isTrue();
    assertThat(plan.holdsBack(core, ledAt, ledAt + 2 * SECOND)).isTrue();
    assertThat(plan.holdsBack(core, ledAt, ledAt + 3 * SECOND)).isFalse();
    assertThat(plan.holdsBack(core, ledAt + 4 * SECOND, ledAt + 5 * SECOND)).as("again").isTrue();
  }

  private Optional<Input> nextChange() {
    var _ = plan.change(core, now); // a removal waits for later answers
    pass(1);
    return plan.change(core, now);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void soundVoterIsNotRemovedWhileTheOthersNeedASickOne(boolean isDrained) {
    if (isDrained) {
      seats = new Seats(new TreeSet<>(List.of("a", "b")));
    } else {
      unwanted.add(C);
    }
    step(new Input.Persisted(core.log().lastIndex(), 1, 1));
    areSick(B);
    assertThat(nextChange()).isEmpty();

    areSick(C);
    assertThat(nextChange()).contains(new Input.Change(new MembershipChange.Remove(C, true)));
  }

  @Test
  void silentVoterIsRemovedAlthoughAnotherIsSick() {
    unwanted.add(C);
    answering = List.of(B);
    step(new Input.Persisted(core.log().lastIndex(), 1, 1));
    pass(60);
    areSick(B);

    assertThat(nextChange()).contains(new Input.Change(new MembershipChange.Remove(C, true)));
  }

  @Test
  void transferEndsWhenItsTargetFallsSick() {
    step(new Input.Transfer(B));
    assertThat(plan.giveUp(core)).isEmpty();

    areSick(B);
    assertThat(plan.giveUp(core)).contains(new Input.GiveUpTransfer());
  }
}
