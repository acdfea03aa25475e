package dev.memdi.placement.core;

import dev.memdi.placement.core.ShardAssignment.Reason;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The input of one plan: catalog and reports combined, with moves in progress counted as done. */
final class Situation {
  final PlacementRules rules;
  final PlacementSettings settings;
  final long now;
  final Map<String, PlacedNode> nodes = new LinkedHashMap<>();
  final List<PlacedShard> shards = new ArrayList<>();

  /** The reasons of the moves that get further. */
  final Set<Reason> inProgress = EnumSet.noneOf(Reason.class);

  /** The number of shards of which this balancer has no report. */
  int unreported;

  private record Told(String leader, ShardReport report) {}

  Situation(PlacementRules rules, PlacementCatalog catalog, PlacementReports reports, long now) {
    this.rules = rules;
    this.settings = catalog.settings();
    this.now = now;
    for (CatalogNode node : catalog.nodes()) {
      nodes.put(node.name(), new PlacedNode(rules, settings, node, reports, now));
    }
    Map<Integer, Told> told = latest(reports);
    Space mean = mean(catalog, told);
    for (CatalogShard shard : catalog.shards()) {
      add(shard, Optional.ofNullable(told.get(shard.number())), mean);
    }
  }

  private static Map<Integer, Told> latest(PlacementReports reports) {
    Map<Integer, Told> latest = new HashMap<>();
    for (PlacementReports.Heard heard : reports.nodes().values()) {
      for (ShardReport report : heard.last().leads()) {
        Told other = latest.get(report.shard());
        if (other == null || other.report.term() < report.term()) {
          latest.put(report.shard(), new Told(heard.last().node(), report));
        }
      }
    }
    return latest;
  }

  private static Space mean(PlacementCatalog catalog, Map<Integer, Told> told) {
    Space sum = Space.NONE;
    int known = 0;
    for (CatalogShard shard : catalog.shards()) {
      Told one = told.get(shard.number());
      if (one != null) {
        sum = sum.plus(one.report.size());
        known++;
      }
    }
    return known == 0 ? sum : new Space(sum.memory() / known, sum.disk() / known);
  }

  private void add(CatalogShard shard, Optional<Told> told, Space mean) {
    Optional<Told> heard = told.filter(one -> answers(one.leader));
    PlacedShard placed =
        new PlacedShard(
            shard,
            heard.map(Told::report),
            heard.map(Told::leader).orElse(""),
            told.map(one -> one.report.size()).orElse(mean),
            now);
    shards.add(placed);
    unreported += told.isPresent() ? 0 : 1;
    Optional<Reason> copying = placed.underWay();
    copying.ifPresent(inProgress::add);
    List<String> voters = heard.map(one -> one.report.voters()).orElse(List.of());
    for (String holder : rules.holders(shard.assignment(), voters)) {
      PlacedNode node = nodes.get(holder);
      if (node != null) {
        node.assign(placed.size());
      }
    }
    if (copying.isPresent()) {
      placed.assigned().stream()
          .filter(name -> !placed.isVoter(name))
          .forEach(name -> copy(placed, name));
    }
  }

  private void copy(PlacedShard shard, String receiver) {
    PlacedNode to = nodes.get(receiver);
    PlacedNode from = nodes.get(shard.leader());
    if (to != null && from != null) {
      to.expect(shard.size());
      from.send();
    }
  }

  /** Whether the balancer hears that node. */
  boolean answers(String name) {
    PlacedNode node = nodes.get(name);
    return node != null && !node.isSilent();
  }

  /** Whether a node can start to copy a replica of that shard now. */
  boolean canCopy(PlacedShard shard, PlacedNode to) {
    PlacedNode from = nodes.get(shard.leader());
    return to.isFree() && from != null && from.canSend();
  }

  /** Whether a node can get further replicas, and is no voter of that shard. */
  boolean hasNodeWithout(PlacedShard shard) {
    return nodes.values().stream().anyMatch(node -> node.isOpen() && !shard.isVoter(node.name()));
  }

  /** The number of these nodes in that zone. */
  int inZone(String zone, List<String> names) {
    int count = 0;
    for (String name : names) {
      PlacedNode node = nodes.get(name);
      if (node != null && node.node.zone().equals(zone)) {
        count++;
      }
    }
    return count;
  }

  /**
   * The decision to assign a shard to {@code to}, in place of {@code from} if that is not empty.
   * The new node succeeds a live leader that leaves, so that leaders stay evenly spread. A dead
   * leader's successor is the node that leads already.
   */
  Decision.Reassign move(PlacedShard shard, String from, String to, Reason why) {
    ShardAssignment before = shard.assignment();
    List<String> assigned = ShardAssignment.replace(before.nodes(), from, to);
    String lead = before.lead();
    if (!assigned.contains(lead)) {
      lead = !answers(from) && assigned.contains(shard.leader()) ? shard.leader() : to;
    }
    return shard.reassigned(assigned, lead, why);
  }
}
