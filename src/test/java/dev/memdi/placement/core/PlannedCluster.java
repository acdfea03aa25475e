package dev.memdi.placement.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.placement.core.CatalogNode.State;
import dev.memdi.placement.core.Decision.Cause;
import dev.memdi.placement.core.Decision.Hold;
import dev.memdi.placement.core.Decision.Reassign;
import dev.memdi.placement.core.ShardAssignment.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** A small cluster whose catalog and reports a test writes by hand. */
class PlannedCluster {
  static final long SIZE = 1L << 30;
  static final long NOW = 100_000_000;

  final Map<String, CatalogNode> nodes = new TreeMap<>();
  final Map<Integer, CatalogShard> shards = new TreeMap<>();
  final Map<Integer, ShardReport> told = new TreeMap<>();

  /** For how many seconds each silent node has been so. */
  final Map<String, Long> silent = new TreeMap<>();

  final Set<String> sick = new TreeSet<>();

  PlacementSettings settings = DefaultPlacement.SETTINGS;

  /** Whether nodes and shards have disk space in place of memory, as with a storage engine. */
  boolean inEngine;

  Space space(long bytes) {
    return inEngine ? new Space(0, bytes) : new Space(bytes, 0);
  }

  void nodes(String... names) {
    for (String name : names) {
      node(name, "", State.IN, 0);
    }
  }

  void node(String name, String zone, State state, long since) {
    nodes.put(name, new CatalogNode(name, zone, space(10 * SIZE), state, since, 0));
  }

  void shard(int number, boolean onDisk, String... assigned) {
    List<String> names = List.of(assigned);
    ShardAssignment placement =
        new ShardAssignment(names, assigned[number % 3], names, Reason.SPACE, 0);
    shards.put(number, new CatalogShard(number, 3, onDisk, placement, ""));
    tell(number, names, 0);
  }

  void tell(int shard, List<String> voters, long idleSeconds) {
    List<String> answering = voters.stream().filter(v -> !silent.containsKey(v)).toList();
    Space size = space(SIZE);
    told.put(
        shard, new ShardReport(shard, 1, size, 0, voters, answering, idleSeconds * 1_000, true));
  }

  /** The leader of each shard no longer hears that node. */
  void silence(String node, long seconds) {
    silent.put(node, seconds);
    List.copyOf(told.values()).forEach(report -> tell(report.shard(), report.voters(), 0));
  }

  PlacementReports reports() {
    PlacementReports reports = PlacementReports.startingAt(0);
    for (String node : nodes.keySet()) {
      long used = 0;
      List<ShardReport> leads = new ArrayList<>();
      for (ShardReport report : told.values()) {
        used += report.voters().contains(node) ? SIZE : 0;
        if (leaderOf(report).equals(node)) {
          leads.add(report);
        }
      }
      PlacementReport report = new PlacementReport(node, space(used), leads);
      long at = NOW - 1_000 * silent.getOrDefault(node, 0L);
      reports = reports.with(List.of(report), at - 10_000).with(List.of(report), at);
    }
    return reports.withSick(sick);
  }

  /** The one that the catalog names, if it answers. */
  private String leaderOf(ShardReport report) {
    String lead = shards.get(report.shard()).assignment().lead();
    List<String> answering = report.answering();
    return answering.isEmpty() || answering.contains(lead) ? lead : answering.getFirst();
  }

  PlacementCatalog catalog() {
    return new PlacementCatalog(
        settings, List.copyOf(nodes.values()), List.copyOf(shards.values()));
  }

  /** Everything that should move and can't, also while other moves come first. */
  List<Obstacle> obstacles() {
    Situation situation = new Situation(PlacementRules.SOUND, catalog(), reports(), NOW);
    Situation undrained = new Situation(PlacementRules.SOUND, catalog(), reports(), NOW);
    return Stream.of(
            Replacements.ofMissing(situation).obstacles(),
            Replacements.ofDrains(situation).obstacles(),
            BalanceObstacles.ofZones(situation),
            BalanceObstacles.ofFullNodes(undrained))
        .flatMap(List::stream)
        .toList();
  }

  Decision next() {
    return PlacementPlan.next(catalog(), reports(), NOW);
  }

  static void assertMove(Decision decision, int shard, Reason why, String... assigned) {
    assertThat(decision).isInstanceOf(Reassign.class);
    Reassign change = (Reassign) decision;
    assertThat(change.shard()).isEqualTo(shard);
    assertThat(change.after().why()).isEqualTo(why);
    assertThat(change.after().nodes()).containsExactly(assigned);
  }

  static void assertHolds(Decision decision, Cause cause) {
    assertThat(decision).isInstanceOf(Hold.class);
    assertThat(((Hold) decision).cause()).isEqualTo(cause);
  }
}
