package dev.memdi.node.partition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Siblings;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.TestCatalogs;
import dev.memdi.testing.PlantedBug;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The nodes that the partitions of a leaderless keyspace should have. */
class AssignmentTargetsTest {
  private static final int SEEDS = 50;

  /** Node i is named ni, and is in the zone {@code zones[i]}. */
  private static List<List<String>> targets(int copies, String... zones) {
    Map<Key, CatalogEntry> entries = new TreeMap<>();
    for (int i = 0; i < zones.length; i++) {
      entries.put(
          ClusterCatalog.keyOfNode("n" + i),
          CatalogEntry.EMPTY.with("state", "in").with("zone", zones[i]));
    }
    return AssignmentAgreement.targets(
        new LeaderlessKeyspace(
            "carts", 0, Durability.MEMORY, Ack.ONE, Consistency.ONE, Siblings.HIDDEN, copies),
        TestCatalogs.of(2, entries));
  }

  /** Three or four zones of any sizes. Five replicas need two nodes in each. */
  private static void checkRandomZones(long seed, boolean hashIgnoresZones) {
    Random random = new Random(seed);
    int count = 3 + random.nextInt(2);
    int copies = random.nextBoolean() ? 3 : 5;
    int min = count * (copies - 1) / 2;
    String[] zones = new String[min + random.nextInt(8)];
    for (int i = 0; i < zones.length; i++) {
      zones[i] = "z" + (i < min ? i % count : random.nextInt(count));
    }
    String[] known =
        hashIgnoresZones ? Collections.nCopies(zones.length, "").toArray(String[]::new) : zones;
    for (List<String> nodes : targets(copies, known)) {
      Map<String, Integer> inZone = new TreeMap<>();
      nodes.forEach(it -> inZone.merge(zones[Integer.parseInt(it.substring(1))], 1, Integer::sum));
      assertThat(nodes).hasSize(copies).doesNotHaveDuplicates();
      assertThat(inZone.values()).as("SurvivesZoneLoss").allMatch(lost -> lost <= copies / 2);
    }
  }

  @Test
  void everyPartitionSurvivesTheLossOfAnyZone() {
    for (long seed = 0; seed < SEEDS; seed++) {
      checkRandomZones(seed, false);
    }
  }

  @Test
  void hashThatIgnoresZonesIsNoticed() {
    new PlantedBug("ignores zones", "SurvivesZoneLoss", 0)
        .assertCaught(SEEDS, seed -> checkRandomZones(seed, true));
  }

  /** The expected nodes are those that memdi 0.2.0 computes. */
  @Test
  void nothingMovesWithoutZones() {
    assertThat(targets(3, "", "", "", "", "", "").stream().map(it -> String.join("", it)))
        .containsExactly(
            "n1n3n5", "n2n4n3", "n5n3n1", "n1n2n3", "n4n1n3", "n2n0n4", "n0n1n2", "n0n1n4",
            "n3n5n1", "n3n1n4", "n4n5n2", "n5n3n2", "n0n2n5", "n0n2n5", "n5n4n0", "n0n4n5");
  }

  /** As when zones are set node by node, or the zone of a new node is not in the catalog yet. */
  @Test
  void singleZoneMovesNothingEvenBesideNodesWithoutOne() {
    List<List<String>> without = targets(3, "", "", "", "", "", "");

    assertThat(targets(3, "a", "", "", "", "", "")).isEqualTo(without);
    assertThat(targets(3, "a", "a", "a", "a", "a", "")).isEqualTo(without);
    assertThat(targets(3, "a", "a", "a", "a", "a", "a")).isEqualTo(without);
  }

  @Test
  void nodesOfEqualZonesGetEqualShares() {
    Map<String, Integer> held = new TreeMap<>();
    targets(3, "a", "a", "b", "b", "c", "c")
        .forEach(nodes -> nodes.forEach(node -> held.merge(node, 1, Integer::sum)));

    assertThat(held.values()).containsOnly(8);
  }
}
