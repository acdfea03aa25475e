package dev.memdi.leaderless.core;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.ToIntFunction;

/**
 * Spreads the replicas of a keyspace's partitions over nodes by rendezvous hashing: each partition
 * has an order of its own for all nodes, and takes the first ones that have free capacity. So a
 * node that joins or leaves moves little else.
 */
public final class RendezvousHashing {
  private RendezvousHashing() {}

  /**
   * Returns the nodes of each partition. No node gets more than an even part of the replicas,
   * except for one more that the last partitions may need, or that their zones need.
   *
   * @param zones the zone of each node that has one
   */
  public static List<List<String>> of(
      String keyspace,
      int partitions,
      int replicaCount,
      Collection<String> nodes,
      Map<String, String> zones) {
    List<String> all = List.copyOf(new TreeSet<>(nodes));
    int each = Math.min(replicaCount, all.size());
    int share = all.isEmpty() ? 0 : Math.ceilDiv(partitions * each, all.size());
    Map<String, Integer> held = new HashMap<>();
    List<List<String>> assignment = new ArrayList<>();
    for (int partition = 0; partition < partitions; partition++) {
      long seed = mix(31L * keyspace.hashCode() + partition);
      List<String> order =
          all.stream()
              .sorted(
                  Comparator.<String>comparingInt(
                          node -> held.getOrDefault(node, 0) < share ? 0 : 1)
                      .thenComparingLong(node -> mix(seed ^ node.hashCode()))
                      .thenComparing(Comparator.naturalOrder()))
              .toList();
      List<String> chosen = first(each, order, zones);
      chosen.forEach(node -> held.merge(node, 1, Integer::sum));
      assignment.add(chosen);
    }
    return assignment;
  }

  /**
   * Takes each next node from a zone that has the fewest so far. A node without a zone always fits,
   * but is never preferred. Otherwise a node whose zone is not in the catalog yet would be a zone
   * of its own, and get a replica of every partition.
   */
  private static List<String> first(int count, List<String> order, Map<String, String> zones) {
    List<String> left = new ArrayList<>(order);
    List<String> chosen = new ArrayList<>();
    Map<String, Integer> inZone = new HashMap<>();
    ToIntFunction<String> beside = node -> inZone.getOrDefault(zones.get(node), 0);
    while (chosen.size() < count) {
      int fewest = left.stream().filter(zones::containsKey).mapToInt(beside).min().orElse(0);
      String next =
          left.stream()
              .filter(node -> !zones.containsKey(node) || beside.applyAsInt(node) == fewest)
              .findFirst()
              .orElseThrow();
      left.remove(next);
      chosen.add(next);
      if (zones.containsKey(next)) {
        inZone.merge(zones.get(next), 1, Integer::sum);
      }
    }
    return List.copyOf(chosen);
  }

  /** Spreads a number over all bits. */
  static long mix(long value) {
    long z = (value + 0x9E3779B97F4A7C15L) * 0xBF58476D1CE4E5B9L;
    z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
    return z ^ (z >>> 31);
  }
}
