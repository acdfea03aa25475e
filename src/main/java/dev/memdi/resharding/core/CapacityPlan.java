package dev.memdi.resharding.core;

import dev.memdi.api.ByteSize;
import dev.memdi.api.Seats;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.placement.core.Space;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Places the shards of a new generation, and finds the space that each node needs for them while
 * the old generation still exists.
 *
 * @param assignments of the new shards, in order
 */
public record CapacityPlan(List<Seats> assignments, List<Demand> demands) {
  /** No attempt starts that would fill a node further. The balancer has the same limit. */
  static final double START_LIMIT = 0.8;

  /** An attempt that would fill a node further is cancelled. Eviction starts at 95 %. */
  static final double CANCEL_LIMIT = 0.9;

  /** Each new replica counts as this much more fill, so that empty shards spread evenly too. */
  private static final double REPLICA_WEIGHT = 0.001;

  /** The space that a node needs in addition to what it uses. */
  public record Demand(NodeSpace node, Space more, int replicas) {
    Demand plus(Space replica) {
      return new Demand(node, more.plus(replica), replicas + 1);
    }

    /** A full heap does not stop a copy that needs only disk space, nor the reverse. */
    double peak() {
      Space sum = node.used().plus(more);
      return new Space(more.memory() > 0 ? sum.memory() : 0, more.disk() > 0 ? sum.disk() : 0)
          .fillOf(node.capacity());
    }

    private double fillWithout(ShardGeneration old) {
      return minus(node.used(), node.held(old)).plus(more).fillOf(node.capacity())
          + replicas * REPLICA_WEIGHT;
    }

    private Stream<String> describe(double limit, boolean onlyShortages) {
      return Stream.concat(
          describe("memory", Space::memory, limit, onlyShortages),
          describe("disk space", Space::disk, limit, onlyShortages));
    }

    private Stream<String> describe(
        String resource, ToLongFunction<Space> amount, double limit, boolean onlyShortages) {
      long needed = amount.applyAsLong(more);
      long capacity = amount.applyAsLong(node.capacity());
      long free = Math.max(0, (long) (limit * capacity) - amount.applyAsLong(node.used()));
      return needed == 0 || capacity == Long.MAX_VALUE || (onlyShortages && needed <= free)
          ? Stream.empty()
          : Stream.of(
              "%s needs %s of %s, and has %s free below %d %% of its %s"
                  .formatted(
                      node.name(),
                      ByteSize.text(needed),
                      resource,
                      ByteSize.text(free),
                      Math.round(100 * limit),
                      ByteSize.text(capacity)));
    }
  }

  /** Prefers nodes that are equally full after the drop, since the balancer then moves nothing. */
  public static CapacityPlan of(ClusterSurvey cluster, ShardGeneration from, int shards) {
    CapacityPlan balanced = place(cluster, from, shards, demand -> demand.fillWithout(from));
    return balanced.peak() <= START_LIMIT ? balanced : tightest(cluster, from, shards);
  }

  /** The plan that keeps the fullest node as empty as possible during the copy. */
  static CapacityPlan tightest(ClusterSurvey cluster, ShardGeneration from, int shards) {
    return place(cluster, from, shards, Demand::peak);
  }

  private static CapacityPlan place(
      ClusterSurvey cluster, ShardGeneration from, int shards, ToDoubleFunction<Demand> fill) {
    SortedMap<String, Demand> demands = new TreeMap<>();
    cluster.candidates().forEach(node -> demands.put(node.name(), new Demand(node, Space.NONE, 0)));
    Map<String, Integer> leads = new TreeMap<>();
    List<Seats> assignments = new ArrayList<>();
    for (Space size : estimate(cluster.sizes(from), shards)) {
      SortedSet<String> chosen = new TreeSet<>();
      List<String> zones = new ArrayList<>();
      // zones come first: a resharding must not cost a shard its tolerance of a zone's failure
      Comparator<Demand> preference =
          Comparator.<Demand>comparingInt(it -> Collections.frequency(zones, it.node().zone()))
              .thenComparingDouble(fill)
              .thenComparingInt(Demand::replicas);
      while (chosen.size() < Math.min(cluster.replicas(), demands.size())) {
        Demand best =
            demands.values().stream()
                .filter(it -> !chosen.contains(it.node().name()))
                .map(it -> it.plus(size))
                .min(preference)
                .orElseThrow();
        demands.put(best.node().name(), best);
        chosen.add(best.node().name());
        zones.add(best.node().zone());
      }
      String lead =
          chosen.stream()
              .min(Comparator.comparingInt(name -> leads.getOrDefault(name, 0)))
              .orElse("");
      leads.merge(lead, 1, Integer::sum);
      assignments.add(new Seats(chosen, lead));
    }
    return new CapacityPlan(assignments, List.copyOf(demands.values()));
  }

  /** The sizes of the new shards, if the data of each old shard is spread evenly over its slots. */
  private static List<Space> estimate(List<Space> old, int shards) {
    List<Space> sizes = new ArrayList<>();
    int before = old.size();
    for (int shard = 0; shard < shards; shard++) {
      // in units of which an old shard has 'shards', and a new one 'before'
      int start = shard * before;
      int end = start + before;
      Space size = Space.NONE;
      for (int source = start / shards; source * shards < end; source++) {
        int overlap = Math.min(end, (source + 1) * shards) - Math.max(start, source * shards);
        Space whole = old.get(source);
        size =
            size.plus(
                new Space(whole.memory() * overlap / shards, whole.disk() * overlap / shards));
      }
      sizes.add(size);
    }
    return sizes;
  }

  /**
   * Why a running copy must be cancelled. The part that is still to come counts too, so the driver
   * acts long before a node is full.
   */
  static Optional<String> overflow(
      ClusterSurvey cluster, ShardGeneration from, ShardGeneration to) {
    List<Space> sizes = estimate(cluster.sizes(from), to.shards());
    for (NodeSpace node : cluster.nodes()) {
      Space expected =
          IntStream.range(0, to.shards())
              .filter(shard ->
                  cluster
                      .assignments()
                      .getOrDefault(to.first() + shard, Seats.ANYWHERE)
                      .nodes()
                      .contains(node.name()))
              .mapToObj(sizes::get)
              .reduce(Space.NONE, Space::plus);
      Space loaded = node.held(to);
      Optional<String> shortage =
          new Demand(node.using(minus(node.used(), loaded)), expected.max(loaded), 0)
              .describe(CANCEL_LIMIT, true)
              .findFirst();
      if (shortage.isPresent()) {
        return shortage;
      }
    }
    return Optional.empty();
  }

  private static Space minus(Space whole, Space part) {
    return new Space(
        Math.max(0, whole.memory() - part.memory()), Math.max(0, whole.disk() - part.disk()));
  }

  /** The fill of the fullest node at the end of the copy. */
  double peak() {
    return demands.stream().mapToDouble(Demand::peak).max().orElse(0);
  }

  /** A line for each node and resource that the copy needs. */
  public List<String> needs() {
    return demands.stream().flatMap(demand -> demand.describe(START_LIMIT, false)).toList();
  }

  /** Why the copy does not fit, and what helps; empty if it fits. */
  public Optional<String> shortage() {
    if (demands.isEmpty()) {
      return Optional.of("no node can take replicas");
    }
    return demands.stream()
        .flatMap(demand -> demand.describe(START_LIMIT, true))
        .reduce((one, other) -> one + "; " + other)
        .map(
            "a second copy does not fit: %s. Add nodes, give them more space, or delete data"
                ::formatted);
  }
}
