package dev.memdi.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Finding;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Siblings;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.PartitionEntries;
import dev.memdi.catalog.entry.TestCatalogs;
import dev.memdi.placement.core.PlacementReport;
import dev.memdi.placement.core.ShardReport;
import dev.memdi.placement.core.Space;
import dev.memdi.testing.PlantedBug;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The first letter of a node's name is its zone. Nodes with x have none. */
class ZoneFindingsTest {
  private static final Keyspaces KEYSPACES = Keyspaces.single(1, Durability.MEMORY);
  private static final int SEEDS = 100;

  private final Map<Key, CatalogEntry> entries = new TreeMap<>();
  private final Set<String> living = new TreeSet<>();
  private final List<ShardReport> leads = new ArrayList<>();
  private final List<LeaderlessKeyspace> leaderless = new ArrayList<>();
  private int replicas = 3;

  private static String zone(String node) {
    return node.startsWith("x") ? "" : node.substring(0, 1);
  }

  private void join(String... nodes) {
    for (String node : nodes) {
      entries.put(
          ClusterCatalog.keyOfNode(node),
          CatalogEntry.EMPTY.with("state", "in").with("zone", zone(node)));
      living.add(node);
    }
  }

  private void voters(int shard, long term, String... nodes) {
    leads.add(new ShardReport(shard, term, Space.NONE, 0, List.of(nodes), List.of(nodes), 0, true));
  }

  private void carts(int copies) {
    leaderless.add(
        new LeaderlessKeyspace(
            "carts", 0, Durability.MEMORY, Ack.QUORUM, Consistency.ONE, Siblings.HIDDEN, copies));
  }

  private void partition(int number, String... nodes) {
    entries.put(
        PartitionEntries.keyOf("carts", number),
        PartitionEntries.with(CatalogEntry.EMPTY, List.of(nodes), List.of(), Map.of()));
  }

  private List<String> warnings() {
    List<NodeDescription> reports =
        living.stream()
            .map(node ->
                new NodeDescription(
                    zone(node), Space.NONE, new PlacementReport(node, Space.NONE, leads)))
            .toList();
    List<Keyspace> keyspaces = List.of(KEYSPACES.byDefault(), KEYSPACES.system());
    return new ZoneFindings(TestCatalogs.of(2, entries), living, reports)
        .of(keyspaces, replicas, leaderless).stream().map(Finding::text).toList();
  }

  @Test
  void twoZonesNeedAThird() {
    join("a1", "a2", "b1");
    voters(0, 1, "a1", "a2", "b1");
    voters(Keyspaces.SYSTEM_SHARD, 1, "a1", "a2", "b1");
    carts(LeaderlessKeyspace.EVERYWHERE);

    assertThat(warnings())
        .containsExactly(
            "the loss of zone a would stop 1 shard of default, the catalog, 16 partitions of carts."
                + " Add a node with data in a third zone");
  }

  @Test
  void singleZoneGetsNoWarningEvenBesideNodesWithoutData() {
    join("a1", "a2", "a3");
    entries.put(
        ClusterCatalog.keyOfNode("b1"), CatalogEntry.EMPTY.with("zone", "b").with("data", "no"));
    voters(0, 1, "a1", "a2", "a3");

    assertThat(warnings()).isEmpty();
  }

  @Test
  void nodesWithoutAZoneAreNamedIfOthersHaveOne() {
    join("x1", "x2");
    assertThat(warnings()).isEmpty();

    join("a1");
    assertThat(warnings()).singleElement().asString().contains("but not x1, x2: set");
  }

  @Test
  void deadVoterPutsTheOtherZonesAtRisk() {
    join("a1", "b1", "c1");
    voters(0, 1, "a1", "b1", "c1");
    assertThat(warnings()).isEmpty();

    living.remove("c1");
    assertThat(warnings()).hasSize(2).allMatch(it -> it.endsWith("Bring back or replace c1"));

    living.remove("b1");
    assertThat(warnings()).as("it has stopped already").isEmpty();
  }

  @Test
  void leaderOfTheLatestTermCounts() {
    join("a1", "a2", "b1", "c1");
    voters(0, 2, "a1", "b1", "c1");
    voters(0, 1, "a1", "a2", "b1");

    assertThat(warnings()).isEmpty();
  }

  @Test
  void adviceFitsTheCause() {
    join("a1", "a2", "b1", "c1");
    carts(3);
    partition(0, "a1", "a2", "b1");
    assertThat(warnings()).singleElement().asString().contains("1 partition of carts. Wait for");

    leaderless.clear();
    carts(1);
    partition(0, "b1");
    assertThat(warnings()).singleElement().asString().endsWith("Set copies to 3 or 5 for carts");

    leaderless.clear();
    carts(LeaderlessKeyspace.EVERYWHERE);
    assertThat(warnings()).singleElement().asString().contains("Even out the nodes");

    leaderless.clear();
    replicas = 4;
    voters(0, 1, "a1", "a2", "b1", "c1");
    assertThat(warnings()).singleElement().asString().contains("memdi.cluster.replicas");
  }

  @Test
  void zonesThatAreTooSmallForTheReplicasNeedNodes() {
    replicas = 5;
    join("a1", "a2", "a3", "b1", "c1");
    voters(0, 1, "a1", "a2", "a3", "b1", "c1");
    assertThat(warnings()).singleElement().asString().endsWith("to the smaller zones");

    join("b2");
    assertThat(warnings()).singleElement().asString().contains("Wait for");
  }

  /** A shard has random voters, one node may be dead, and a move to three zones is planned. */
  private void checkRandomShard(long seed, boolean readsAssignment) {
    Random random = new Random(seed);
    List<String> nodes = new ArrayList<>(List.of("a1", "a2", "b1", "b2", "c1", "c2"));
    nodes.forEach(this::join);
    Collections.shuffle(nodes, random);
    List<String> voters = nodes.subList(0, 3 + random.nextInt(3));
    if (random.nextInt(3) == 0) {
      living.remove(nodes.get(random.nextInt(nodes.size())));
    }
    entries.put(ClusterCatalog.keyOfShard(0), CatalogEntry.EMPTY.with("seats", "a1,b1,c1"));
    leads.clear();
    var read = readsAssignment ? TestCatalogs.of(2, entries).assignments().get(0).nodes() : voters;
    voters(0, 1, read.toArray(String[]::new));

    for (String zone : List.of("a", "b", "c")) {
      long left = voters.stream().filter(it -> living.contains(it) && !it.startsWith(zone)).count();
      assertThat(warnings().stream().anyMatch(it -> it.startsWith("the loss of zone " + zone)))
          .as("WarnsOfZoneLoss: zone %s, voters %s, living %s", zone, voters, living)
          .isEqualTo(2 * left <= voters.size());
    }
  }

  @Test
  void zoneIsNamedExactlyIfItsLossTakesAMajority() {
    for (long seed = 0; seed < SEEDS; seed++) {
      checkRandomShard(seed, false);
    }
  }

  @Test
  void checkThatReadsAssignmentsIsNoticed() {
    new PlantedBug("reads assignments in place of voters", "WarnsOfZoneLoss", 1)
        .assertCaught(SEEDS, seed -> checkRandomShard(seed, true));
  }
}
