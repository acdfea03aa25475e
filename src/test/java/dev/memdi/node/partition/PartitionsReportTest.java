package dev.memdi.node.partition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.MachineClock;
import dev.memdi.api.Ack;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Finding;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.NodeId;
import dev.memdi.api.OnMajorityLoss;
import dev.memdi.api.ViewNodes;
import dev.memdi.api.WriteBounds.Room;
import dev.memdi.durable.disk.RecoveryProgress;
import dev.memdi.leaderless.core.replication.ReadQuorum;
import dev.memdi.store.capacity.DataMemory;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A leaderless keyspace on node a, one of three. */
class PartitionsReportTest {
  private Ack ack = Ack.QUORUM;
  private final DataMemory memory = new DataMemory(100);
  private final PartitionsReport report =
      new PartitionsReport("a", this::keyspace, memory, new MachineClock());

  PartitionsReportTest() {
    report.viewChanged(
        new ClusterView(
            Stream.of("a", "b", "c")
                .map(n -> ViewNodes.of(new NodeId(n, 1), n, true, false))
                .toList()));
  }

  private Keyspace keyspace() {
    return new Keyspace(
        "carts",
        Keyspaces.FIRST_LEADERLESS,
        LeaderlessKeyspace.PARTITIONS,
        Durability.MEMORY,
        OnMajorityLoss.CONTINUE,
        ack,
        Consistency.ONE);
  }

  private void allKnow(boolean complete, String... others) {
    for (int i = 0; i < LeaderlessKeyspace.PARTITIONS; i++) {
      report.part(i).quorumChanged(new ReadQuorum(complete, 0, 3, List.of(others)));
    }
  }

  private List<String> problemsWithout(String... silent) {
    return report.findings(node -> !List.of(silent).contains(node)).stream()
        .map(Finding::text)
        .toList();
  }

  @Test
  void keyspaceNeedsAMajorityOfItsCopiesToAnswer() {
    assertThat(problemsWithout()).containsExactly("keyspace carts has not started yet");
    assertThat(report.takesWrites()).isFalse();

    allKnow(true, "b", "c");

    assertThat(problemsWithout("c")).isEmpty();
    assertThat(problemsWithout("b", "c")).containsExactly("keyspace carts has no quorum");
    assertThat(report.takesWrites()).isTrue();
  }

  @Test
  void progressIsThatOfTheSlowestPartition() {
    for (int i = 0; i < 2; i++) {
      RecoveryProgress progress = new RecoveryProgress("a partition");
      progress.at(RecoveryProgress.Phase.LOADING, 3 - i, 4);
      report.part(i).log().recovering(progress);
    }
    assertThat(report.progress())
        .contains("loading the snapshot of keyspace carts: 50 % (the slowest of 2)");

    report.part(0).log().recovering(null);
    report.part(1).log().failed("No space left on device");
    assertThat(report.progress()).isEmpty();
  }

  @Test
  void restartedReplicaCountsInNoQuorum() {
    allKnow(false, "b");

    assertThat(problemsWithout()).containsExactly("keyspace carts has no quorum");
  }

  @Test
  void keyspaceThatWritesToAllNeedsEachCopy() {
    allKnow(true, "b", "c");
    ack = Ack.ALL;

    assertThat(problemsWithout()).isEmpty();
    assertThat(problemsWithout("c")).singleElement().asString().contains("lacks a replica");
  }

  @Test
  void failedLogAffectsTheKeyspace() {
    allKnow(true, "b", "c");
    report.part(3).log().failed("No space left on device");

    assertThat(report.findings(_ -> true))
        .containsExactly(
            new Finding(
                Finding.Kind.LOG_FAILED,
                "the log can't be used: No space left on device",
                List.of("carts")));
  }

  @Test
  void quarantinedLogsAreOneWarning() {
    allKnow(true, "b", "c");
    report.part(3).log().quarantined(Optional.of("data/damaged-3"));
    report.part(4).log().quarantined(Optional.of("data/damaged-4"));

    assertThat(report.findings(_ -> true))
        .singleElement()
        .matches(finding -> !finding.kind().isProblem())
        .matches(finding -> finding.text().matches("keyspace carts .* data/damaged-3.*"));
  }

  @Test
  void fullUnassignedNodeRefusesOnlyWritesThatItWouldKeep() {
    report.part(0).changed(0, 0, 100);
    PartitionsReport.Part elsewhere = report.part(1);
    elsewhere.assigned(List.of("b"));
    elsewhere.quorumChanged(new ReadQuorum(false, 1, 1, List.of("b")));
    assertThat(report.part(0).room()).isEqualTo(Room.FULL);
    assertThat(elsewhere.room()).isEqualTo(Room.FREE);

    elsewhere.quorumChanged(new ReadQuorum(false, 1, 1, List.of()));

    assertThat(elsewhere.room()).isEqualTo(Room.FULL);
  }
}
