package dev.memdi.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.MachineClock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Findings;
import dev.memdi.api.NodeId;
import dev.memdi.api.Status;
import dev.memdi.api.ViewNodes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DuplicateNamesTest {
  private static final NodeId A = Reports.id("a");
  private static final NodeId B = Reports.id("b");
  private static final NodeId COPY = new NodeId("b", 1000);
  private static final ClusterView VIEW =
      new ClusterView(
          List.of(
              Reports.there("a", true, false),
              Reports.there("b", true, false),
              ViewNodes.of(COPY, "b:2", true, false)));

  private final Findings findings = new Findings();
  private final NodeHealth health =
      new NodeHealth(
          A,
          new MachineClock(),
          Reports.SETTINGS,
          new StubReport() {
            @Override
            public Status.Node node() {
              return Reports.node("a");
            }

            @Override
            public Findings findings() {
              return findings;
            }
          });

  private List<String> problemsIfTheseAnswer(NodeId... nodes) {
    ClusterReport report =
        ClusterReport.of(
            0,
            VIEW,
            Stream.of(nodes)
                .map(id -> new Status.Node(id, "1", Duration.ZERO, true, "", List.of()))
                .map(node -> new Administrator.Report(1, node, List.of()))
                .toList());
    health.found(report, VIEW);
    return health.ofCluster(VIEW, new TreeSet<>(), report, 2, Map.of()).problems();
  }

  @Test
  void twoLiveNodesOfOneNameAreAProblemUntilOneIsGone() {
    assertThat(health.needsReports(VIEW)).as("also if nobody asks for the health").isTrue();
    assertThat(problemsIfTheseAnswer(A, B, COPY))
        .containsExactly("the nodes at b:1 and b:2 have the same name, b; stop one");

    health.viewChanged(Reports.view("a", "b"));

    assertThat(findings.current()).isEmpty();
  }

  @Test
  void nodeThatHasMovedIsNoDuplicateOfItsDeadProcess() {
    assertThat(problemsIfTheseAnswer(A, COPY)).noneMatch(line -> line.contains("same name"));
  }
}
