package dev.memdi.placement.core;

import dev.memdi.api.jdk.Words;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Finds the zones whose loss would leave a shard or a partition without a majority. */
public final class ZoneLoss {
  private static final int MAX_NAMED = 10;

  /** The minimum number of replicas, and the fewest zones, of which a majority outlasts one. */
  private static final int ENOUGH = 3;

  /**
   * A shard, a partition or the catalog.
   *
   * @param kind such as "shard"; empty for the catalog
   * @param wanted how many replicas it should have; 0 for one on each node
   * @param voters the nodes that count in its quorums now, whatever is planned
   * @param answering those of them that work
   */
  public record Quorum(
      String kind, String keyspace, int wanted, List<String> voters, List<String> answering) {

    private boolean hasMajority(Predicate<String> counts) {
      return voters.stream().filter(counts).count() > voters.size() / 2;
    }
  }

  private final Map<String, String> zones;
  private final Collection<Long> usableInZones; // the number of such nodes in each zone

  /**
   * @param zones the zone of each node that has one
   * @param usable the nodes that can take replicas
   */
  public ZoneLoss(Map<String, String> zones, Collection<String> usable) {
    this.zones = zones;
    this.usableInZones =
        usable.stream()
            .filter(zones::containsKey)
            .collect(Collectors.groupingBy(zones::get, Collectors.counting()))
            .values();
  }

  /**
   * One warning for each such zone, with advice. A cluster in a single zone gets none, since it is
   * not meant to survive that. Neither does a quorum that is lost already.
   */
  public List<String> warnings(List<Quorum> quorums) {
    SortedSet<String> named = new TreeSet<>(zones.values());
    List<String> warnings = new ArrayList<>();
    for (String zone : named.size() < 2 ? List.<String>of() : named) {
      Predicate<String> outside = node -> !zone.equals(zones.get(node));
      List<Quorum> lost =
          quorums.stream()
              .filter(each -> each.hasMajority(each.answering()::contains))
              .filter(each -> !each.hasMajority(outside.and(each.answering()::contains)))
              .toList();
      if (!lost.isEmpty()) {
        warnings.add(
            "the loss of zone %s would stop %s. %s"
                .formatted(
                    zone,
                    describe(lost),
                    lost.stream()
                        .map(each -> advice(each, outside))
                        .distinct()
                        .limit(MAX_NAMED)
                        .collect(Collectors.joining(". "))));
      }
    }
    return warnings;
  }

  private String advice(Quorum quorum, Predicate<String> outside) {
    if (quorum.hasMajority(outside)) {
      SortedSet<String> silent = new TreeSet<>(quorum.voters());
      silent.removeAll(quorum.answering());
      return "Bring back or replace " + Words.listed(silent);
    }
    if (usableInZones.size() < ENOUGH) {
      return "Add a node with data in a third zone";
    }
    int wanted = quorum.wanted();
    if (wanted == 0) {
      return "Even out the nodes over the zones, or set copies = 3 for " + quorum.keyspace();
    }
    int maxInZone = (wanted - 1) / 2;
    if (maxInZone * usableInZones.size() < wanted) {
      return quorum.kind().equals("partition")
          ? "Set copies to 3 or 5 for " + quorum.keyspace()
          : "Set memdi.cluster.replicas to 3 or 5";
    }
    if (usableInZones.stream().mapToLong(nodes -> Math.min(nodes, maxInZone)).sum() < wanted) {
      return "Add nodes with data to the smaller zones";
    }
    return "Wait for replicas to move. If this lasts, look for full or dead nodes: memdi nodes";
  }

  /** Such as "8 shards of default, 1 partition of carts, the catalog". */
  private static String describe(List<Quorum> lost) {
    Map<List<String>, Integer> counts = new LinkedHashMap<>();
    lost.forEach(each -> counts.merge(List.of(each.kind(), each.keyspace()), 1, Integer::sum));
    List<String> parts = new ArrayList<>();
    counts.forEach((of, count) ->
        parts.add(
            of.getFirst().isEmpty()
                ? "the catalog"
                : Words.counted(count, of.getFirst()) + " of " + of.getLast()));
    return Words.listed(parts);
  }
}
