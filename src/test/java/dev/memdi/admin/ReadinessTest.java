package dev.memdi.admin;

import static dev.memdi.admin.Reports.follower;
import static dev.memdi.admin.Reports.leader;
import static dev.memdi.admin.Reports.node;
import static dev.memdi.admin.Reports.unborn;
import static dev.memdi.admin.Reports.view;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.Status;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.config.ClusterSettings;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ReadinessTest {
  private static final ClusterView THREE = view("a", "b", "c");
  private static final ClusterView FOUR = view("a", "b", "c", "d");

  private static String readiness(ClusterView view, Status.Node node, Status.Node... others) {
    return readiness(Reports.SETTINGS, view, node, others);
  }

  private static String readiness(
      ClusterSettings settings, ClusterView view, Status.Node node, Status.Node... others) {
    TreeMap<NodeId, Status.Node> reports = new TreeMap<>();
    for (Status.Node other : others) {
      reports.put(other.id(), other);
    }
    ClusterReport clusterReport = new ClusterReport(settings.keyspaces().shards(), view, reports);
    StubReport board = () -> node;
    Status.Node judged = Readiness.judge(board, view, settings, Optional.of(clusterReport));
    assertThat(judged.ready()).isEqualTo(judged.readiness().equals("serving"));
    return judged.readiness();
  }

  @Test
  void leadingOrFollowingALeaderIsServing() {
    assertThat(
            readiness(THREE, node("a", leader(0, 1, "a", "b", "c"), follower(1, 1, "b", "a", "b"))))
        .isEqualTo("serving");
  }

  @Test
  void nodeIsNotReadyWhileItReplaysALog() {
    NodeReport report =
        new StubReport() {
          @Override
          public Status.Node node() {
            return Reports.node("a", leader(0, 1, "a", "b", "c"), follower(1, 1, "b", "a", "b"));
          }

          @Override
          public boolean isBehind(int shard) {
            return shard == 1;
          }

          @Override
          public Optional<String> progress() {
            return Optional.of("replaying the log of shard 1: 7 %");
          }
        };

    Status.Node judged = Readiness.judge(report, THREE, Reports.SETTINGS, Optional.empty());

    assertThat(judged.ready()).isFalse();
    assertThat(judged.readiness()).isEqualTo("replaying the log of shard 1: 7 %");
    assertThat(
            Readiness.judge(
                    report, THREE, Reports.SETTINGS, Optional.empty(), it -> it.shard() == 0)
                .ready())
        .as("without shard 1, which can't replay if it has lost its majority")
        .isTrue();
  }

  @Test
  void recoveredReplicaWaitsForALeaderAndNotToBeAdded() {
    NodeReport report =
        new StubReport() {
          @Override
          public Status.Node node() {
            return Reports.node("a", leader(0, 1, "a", "b", "c"), unborn(1));
          }

          @Override
          public boolean hasJustRecovered(int shard) {
            return true;
          }
        };

    assertThat(Readiness.judge(report, THREE, Reports.SETTINGS, Optional.empty()).readiness())
        .isEqualTo("shard 1 has no leader");
  }

  @Test
  void nodeJoinsALoadingOrRetiredShardFirstIfThatHasALeader() {
    Status.Replica led = leader(1024, 1, "b", "c");

    assertThat(besideStandby(unborn(1024), led))
        .isEqualTo("waiting for shard 1024 to add this node");
    assertThat(besideStandby(Reports.learner(1024, 1, "b", "b", "a"), led))
        .isEqualTo("catching up with shard 1024");
    assertThat(besideStandby(unborn(1024), leader(1024, 1, "b", "c", "d"))).isEqualTo("serving");
    assertThat(besideStandby(unborn(1024), follower(1024, 1, "", "b", "c"))).isEqualTo("serving");
  }

  private static String besideStandby(Status.Replica own, Status.Replica other) {
    var states = new ShardStates();
    states.set(
        new ShardGeneration(own.shard(), 1).applyTo(Reports.SETTINGS.keyspaces().byDefault()),
        ShardState.STANDBY);
    NodeReport board =
        new StubReport() {
          @Override
          public Status.Node node() {
            return Reports.node("a", leader(0, 1, "a", "b", "c"), leader(1, 1, "a", "b", "c"), own);
          }

          @Override
          public ShardStates shardStates() {
            return states;
          }
        };
    var report = new ClusterReport(2, FOUR, Map.of(Reports.id("b"), node("b", other)));
    return Readiness.judge(board, FOUR, Reports.SETTINGS, Optional.of(report)).readiness();
  }

  @Test
  void aFollowerNeedsALeader() {
    Status.Replica orphan = follower(1, 1, "", "a", "b");
    assertThat(readiness(THREE, node("a", leader(0, 1, "a", "b", "c"), orphan)))
        .isEqualTo("shard 1 has no leader");
  }

  @Test
  void aShardThatAnOperatorHasJustCreatedNeedsNoLeaderYet() {
    Status.Replica first = leader(0, 1, "a", "b", "c");
    Status.Replica second = follower(1, 1, "b", "a", "b");
    Status.Node initialVoter = node("a", first, second, follower(1024, 0, "", "a", "b", "c"));
    Status.Node spare = node("d", unborn(0), unborn(1), unborn(1024));

    assertThat(readiness(THREE, initialVoter)).isEqualTo("serving");
    Status.Node leader = node("a", first, leader(1, 1, "a", "b", "c"));
    assertThat(readiness(FOUR, spare, leader, node("b"), node("c"), spare)).isEqualTo("serving");
    assertThat(
            readiness(
                FOUR,
                spare,
                node("a", first, leader(1, 1, "a", "b", "c"), leader(1024, 1, "a", "b"))))
        .isEqualTo("waiting for shard 1024 to add this node");
  }

  @Test
  void aCreatedShardIsNotTakenForNewWhileOtherNodesHaveNotReported() {
    Status.Node restarted =
        node("b", follower(0, 1, "a", "a", "b"), follower(1, 1, "a", "a", "b"), unborn(1024));

    assertThat(readiness(THREE, restarted, restarted))
        .isEqualTo("waiting for shard 1024 to add this node");
  }

  @Test
  void aLearnerHasToCatchUp() {
    Status.Replica learner = Reports.learner(1, 1, "b", "b", "a");
    assertThat(readiness(THREE, node("a", leader(0, 1, "a", "b", "c"), learner)))
        .isEqualTo("catching up with shard 1");
  }

  @Test
  void beforeItsBirthACorrectNumberOfNodesIsWaitedFor() {
    Status.Node blank = node("a", unborn(0), unborn(1));
    assertThat(readiness(view("a"), blank)).isEqualTo("waiting for 2 more nodes (expect=3)");
    assertThat(readiness(view("a", "b"), blank)).isEqualTo("waiting for 1 more node (expect=3)");
    assertThat(readiness(THREE, blank)).isEqualTo("waiting for shard 0 to add this node");
  }

  @Test
  void automaticShardIsNamedOnlyOnceItIsKnownToServe() {
    Status.Node blank = node("a", unborn(0), unborn(1));
    Status.Node leading = node("b", leader(0, 1, "b", "c"), leader(1, 1, "b", "c"));

    assertThat(readiness(Reports.AUTO_SHARDS, THREE, blank))
        .isEqualTo("waiting for the shards of keyspace default");
    assertThat(readiness(Reports.AUTO_SHARDS, THREE, blank, leading))
        .isEqualTo("waiting for shard 0 to add this node");
  }

  @Test
  void aNodeThatComesBackWaitsForItsShardsAndNotForMoreNodes() {
    Status.Node leading = node("b", leader(0, 1, "b", "a"), leader(1, 1, "b", "a"));
    assertThat(readiness(view("a", "b"), node("a", unborn(0), unborn(1)), leading))
        .isEqualTo("waiting for shard 0 to add this node");
  }

  @Test
  void aSpareNodeIsReadyOnceItsShardsHaveEnoughMembersElsewhere() {
    Status.Node spare = node("d", unborn(0), unborn(1));
    Status.Node whole = node("a", leader(0, 1, "a", "b", "c"), leader(1, 1, "a", "b", "c"));
    Status.Node short1 = node("a", leader(0, 1, "a", "b", "c"), leader(1, 1, "a", "b"));

    assertThat(readiness(FOUR, spare)).isEqualTo("waiting for shard 0 to add this node");
    assertThat(readiness(FOUR, spare, whole)).isEqualTo("serving");
    assertThat(readiness(FOUR, spare, short1)).isEqualTo("waiting for shard 1 to add this node");
  }

  /** That one keeps its place until it is replaced, and there is no other place. */
  @Test
  void aSpareNodeIsReadyAlsoWhenAMemberHasLeftTheCluster() {
    Status.Node spare = node("d", unborn(0), unborn(1));
    Status.Node leading = node("a", leader(0, 1, "a", "b", "c"), leader(1, 1, "a", "b", "c"));

    assertThat(readiness(view("a", "b", "d"), spare, leading)).isEqualTo("serving");
  }

  @Test
  void aReplicaThatIsNotThereHasFailed() {
    assertThat(readiness(THREE, node("a", leader(0, 1, "a", "b", "c"))))
        .isEqualTo("the replica of shard 1 has failed: restart the node");
  }

  @Test
  void aKeyspaceThatAnotherNodeHasYetToLearnOfIsNotWaitedFor() {
    Status.Node restarted =
        node("a", leader(0, 1, "a", "b", "c"), leader(1, 1, "a", "b", "c"), unborn(2));
    Status.Node yetToRestart =
        node("b", follower(0, 1, "a", "a", "b"), follower(1, 1, "a", "a", "b"));
    Status.Node blank =
        node("b", follower(0, 1, "a", "a", "b"), follower(1, 1, "a", "a", "b"), unborn(2));

    assertThat(readiness(Reports.TWO_KEYSPACES, THREE, restarted, yetToRestart))
        .isEqualTo("serving");
    assertThat(readiness(Reports.TWO_KEYSPACES, THREE, restarted, blank))
        .isEqualTo("waiting for shard 2 to add this node");
  }
}
