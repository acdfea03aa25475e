package dev.memdi.resharding;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.NodeId;
import dev.memdi.api.resharding.ReplicaIndexes;
import dev.memdi.api.resharding.ReshardingRecord;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.NodeEntries;
import dev.memdi.catalog.entry.ReshardingEntries;
import dev.memdi.catalog.entry.TestCatalogs;
import dev.memdi.config.ClusterSettings;
import dev.memdi.config.Settings;
import dev.memdi.placement.core.Space;
import dev.memdi.resharding.core.ClusterSurvey;
import dev.memdi.resharding.core.NodeSpace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ClusterConditionsTest {
  private static final ClusterSettings SETTINGS = Settings.from(ConfigFactory.empty()).cluster();
  private static final Keyspace KEYSPACE = SETTINGS.keyspaces().byDefault();

  private final Map<Key, CatalogEntry> entries = new TreeMap<>();
  private final List<ClusterView.Node> members = new ArrayList<>();
  private final List<NodeSpace> answers = new ArrayList<>();

  ClusterConditionsTest() {
    List.of("a", "b", "c").forEach(name -> join(name, "1", true));
  }

  private void join(String name, String version, boolean holdsData) {
    NodeId id = new NodeId(name, 1);
    entries.put(
        ClusterCatalog.keyOfNode(name),
        holdsData
            ? NodeEntries.joined(CatalogEntry.EMPTY, id, 0)
            : NodeEntries.joinedWithoutData(id, 0));
    members.add(
        new ClusterView.Node(
            id,
            name,
            Optional.empty(),
            Optional.empty(),
            true,
            false,
            Long.MAX_VALUE,
            false,
            ClusterView.Node.LATEST,
            holdsData,
            Long.MAX_VALUE));
    answers.add(
        new NodeSpace(
            name,
            version,
            "z",
            new Space(1, 2),
            new Space(3, Long.MAX_VALUE),
            new TreeMap<>(
                Map.of(
                    4,
                    new NodeSpace.Replica(
                        5, new Space(6, 7), new ReplicaIndexes(9, 10, 11, 12, 13)))),
            List.of(8),
            14));
  }

  private ClusterSurvey survey() {
    return new ClusterConditions(TestCatalogs.of(2, entries), new ClusterView(members), SETTINGS)
        .survey(KEYSPACE, answers);
  }

  @Test
  void answerSurvivesItsEncoding() {
    assertThat(NodeSurveys.decode("a", NodeSurveys.encode(answers.getFirst())))
        .isEqualTo(answers.getFirst());
  }

  @Test
  void drainedNodesAndThoseWithoutDataGetNoReplica() {
    join("d", "1", true);
    join("e", "1", false);
    entries.computeIfPresent(
        ClusterCatalog.keyOfNode("a"), (_, node) -> NodeEntries.draining(node, 0));
    assertThat(survey().obstacle()).contains("node a is draining");
    entries.computeIfPresent(ClusterCatalog.keyOfNode("a"), (_, node) -> NodeEntries.drained(node));
    assertThat(survey().obstacle()).isEmpty();
    assertThat(survey().receivers()).containsExactly("b", "c", "d");
  }

  @Test
  void missingNodeIsAwaitedUntilItIsReplaced() {
    members.removeFirst();
    answers.removeFirst();
    assertThat(survey().obstacle().orElseThrow()).contains("node a does not answer");
    join("d", "1", true);
    entries.put(ClusterCatalog.keyOfShard(0), CatalogEntry.EMPTY.with("seats", "a,b,c"));
    assertThat(survey().obstacle()).isPresent();
    entries.put(ClusterCatalog.keyOfShard(0), CatalogEntry.EMPTY.with("seats", "b,c,d"));
    assertThat(survey().obstacle()).isEmpty();
  }

  @Test
  void upgradeIsAwaited() {
    join("d", "2", true);
    assertThat(survey().obstacle().orElseThrow()).contains("finish the upgrade");
  }

  @Test
  void staleDriverCannotOverwriteACommand() {
    ClusterCatalog read = TestCatalogs.of(2, entries);
    ClusterCatalog later =
        TestCatalogs.after(
                read, ReshardingEntries.write(read, "default", ReshardingRecord.NONE.requested(2)))
            .orElseThrow();
    assertThat(
            TestCatalogs.after(
                later, ReshardingEntries.write(read, "default", ReshardingRecord.NONE.started(8))))
        .isEmpty();
  }
}
