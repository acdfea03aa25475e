package dev.memdi.resharding.core;

import dev.memdi.api.ByteSize;
import dev.memdi.api.FillPolicy;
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
import java.util.function.Function;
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

  /** An attempt is cancelled this far above its limit. Eviction starts at 95 %. */
  private static final double CANCEL_MARGIN = 0.1;

  /** A copy may be this much larger than its source, since more shards cost more. */
  private static final double COPY_MARGIN = 0.05;

  /** A copy borrows only if it leaves this much of the loan, since it is cancelled at its end. */
  private static final double LOAN_MARGIN = 0.02;

  /** Each new replica counts as this much more fill, so that empty shards spread evenly too. */
  private static final double REPLICA_WEIGHT = 0.001;

  /** The parts of its memory and of its disk to which a copy may fill a node. */
  public record Limit(double memory, double disk) {
    static final Limit USUAL = new Limit(START_LIMIT, START_LIMIT);

    /**
     * For nodes that serve none of the keyspace. They may get as full as those that do, or a full
     * cluster could not use new nodes.
     */
    static Limit ofAddedNodes(ClusterSurvey cluster, ShardGeneration from) {
      double memory = 0;
      double disk = 0;
      for (NodeSpace node : cluster.nodes()) {
        if (!node.replicasOf(from).isEmpty()) {
          memory = Math.max(memory, (double) node.used().memory() / node.capacity().memory());
          disk = Math.max(disk, (double) node.used().disk() / node.capacity().disk());
        }
      }
      long added =
          cluster.candidates().stream().filter(it -> it.replicasOf(from).isEmpty()).count();
      if (added >= cluster.replicas()) {
        // The balancer may have relieved full nodes already, by moving other keyspaces to these.
        memory = memory < 0.5 ? memory : Math.max(memory, 1);
        disk = disk < 0.5 ? disk : 1;
      }
      return new Limit(
          Math.clamp(memory + COPY_MARGIN, START_LIMIT, FillPolicy.MAX_BY_RESHARDING - 0.02),
          Math.clamp(disk + COPY_MARGIN, START_LIMIT, 1));
    }

    /** This limit with the node's loan. After the drop, the node must be within {@code later}. */
    Limit borrowing(NodeSpace node, ShardGeneration from, Limit later, double margin) {
      double capacity = (double) node.capacity().memory();
      double dropped = node.held(from).memory() / capacity;
      double lent = Math.min(node.ceiling() / capacity - margin, later.memory + dropped);
      return new Limit(Math.max(memory, lent), disk);
    }

    Limit raised(double by) {
      return new Limit(Math.min(memory + by, FillPolicy.MAX_BY_RESHARDING), Math.min(disk + by, 1));
    }
  }

  /** The space that a node needs in addition to what it uses. */
  public record Demand(NodeSpace node, Limit limit, Space more, int replicas) {
    Demand plus(Space replica) {
      return new Demand(node, limit, more.plus(replica), replicas + 1);
    }

    /** A full heap does not stop a copy that needs only disk space, nor the reverse. */
    double excess() {
      Space sum = node.used().plus(more);
      Space memory = new Space(more.memory() > 0 ? sum.memory() : 0, 0);
      Space disk = new Space(0, more.disk() > 0 ? sum.disk() : 0);
      return Math.max(
          memory.fillOf(node.capacity()) - limit.memory, disk.fillOf(node.capacity()) - limit.disk);
    }

    private double fillWithout(ShardGeneration old) {
      return node.used().minus(node.held(old)).plus(more).fillOf(node.capacity())
          + replicas * REPLICA_WEIGHT;
    }

    private Stream<String> describe(boolean onlyShortages) {
      return Stream.concat(
          describe("memory", Space::memory, limit.memory, onlyShortages),
          describe("disk space", Space::disk, limit.disk, onlyShortages));
    }

    private Stream<String> describe(
        String resource, ToLongFunction<Space> amount, double part, boolean onlyShortages) {
      long needed = amount.applyAsLong(more);
      long capacity = amount.applyAsLong(node.capacity());
      long free = Math.max(0, (long) (part * capacity) - amount.applyAsLong(node.used()));
      return needed == 0 || capacity == Long.MAX_VALUE || (onlyShortages && needed <= free)
          ? Stream.empty()
          : Stream.of(
              "%s needs %s of %s, and has %s free below %d %% of its %s"
                  .formatted(
                      node.name(),
                      ByteSize.text(needed),
                      resource,
                      ByteSize.text(free),
                      Math.round(100 * part),
                      ByteSize.text(capacity)));
    }
  }

  /** Borrows from the nodes' reserves only if nothing else fits, and only to use added nodes. */
  public static CapacityPlan of(ClusterSurvey cluster, ShardSizes sizes) {
    Function<NodeSpace, Limit> limits = limits(cluster, sizes.from());
    CapacityPlan plan = within(cluster, sizes, limits);
    if (plan.fits() || !usesAddedNodes(cluster, sizes, cluster.candidates().size())) {
      return plan;
    }
    Limit later = Limit.ofAddedNodes(cluster, sizes.from());
    return within(
        cluster,
        sizes,
        node -> limits.apply(node).borrowing(node, sizes.from(), later, LOAN_MARGIN));
  }

  /** The balancer may have moved replicas to added nodes already, so their number decides. */
  private static boolean usesAddedNodes(ClusterSurvey cluster, ShardSizes sizes, long nodes) {
    int before = sizes.from().shards();
    return sizes.shards() > before && nodes > Math.max(cluster.replicas(), before);
  }

  /**
   * Prefers nodes that are equally full after the drop, since the balancer then moves nothing.
   * Otherwise it keeps all nodes as far below their limits as possible during the copy.
   */
  private static CapacityPlan within(
      ClusterSurvey cluster, ShardSizes sizes, Function<NodeSpace, Limit> limits) {
    CapacityPlan balanced = place(cluster, sizes, limits, it -> it.fillWithout(sizes.from()));
    return balanced.fits() ? balanced : place(cluster, sizes, limits, Demand::excess);
  }

  private static Function<NodeSpace, Limit> limits(ClusterSurvey cluster, ShardGeneration from) {
    Limit ofAdded = Limit.ofAddedNodes(cluster, from);
    return node -> node.replicasOf(from).isEmpty() ? ofAdded : Limit.USUAL;
  }

  private static CapacityPlan place(
      ClusterSurvey cluster,
      ShardSizes estimate,
      Function<NodeSpace, Limit> limits,
      ToDoubleFunction<Demand> fill) {
    SortedMap<String, Demand> demands = new TreeMap<>();
    cluster
        .candidates()
        .forEach(
            node -> demands.put(node.name(), new Demand(node, limits.apply(node), Space.NONE, 0)));
    Map<String, Integer> leads = new TreeMap<>();
    SortedMap<Integer, Seats> assignments = new TreeMap<>();
    List<Space> sizes = estimate.in(cluster);
    Comparator<Integer> largeFirst =
        Comparator.comparingInt(shard -> -estimate.large().getOrDefault(shard, 0));
    for (int shard : IntStream.range(0, sizes.size()).boxed().sorted(largeFirst).toList()) {
      Space size = sizes.get(shard);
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
      assignments.put(shard, new Seats(chosen, lead));
    }
    return new CapacityPlan(List.copyOf(assignments.values()), List.copyOf(demands.values()));
  }

  /**
   * Why a running copy must be cancelled. The part that is still to come counts too, so the driver
   * acts long before a node is full.
   */
  static Optional<String> overflow(ClusterSurvey cluster, ShardSizes estimate, ShardGeneration to) {
    List<Space> sizes = estimate.in(cluster);
    Function<NodeSpace, Limit> limits = limits(cluster, estimate.from());
    Limit later = Limit.ofAddedNodes(cluster, estimate.from()).raised(CANCEL_MARGIN);
    long holders =
        IntStream.range(to.first(), to.end())
            .mapToObj(cluster::seatsOf)
            .flatMap(seats -> seats.nodes().stream())
            .distinct()
            .count();
    boolean mayBorrow = usesAddedNodes(cluster, estimate, holders);
    for (NodeSpace node : cluster.nodes()) {
      Space expected =
          IntStream.range(0, to.shards())
              .filter(shard -> cluster.seatsOf(to.first() + shard).nodes().contains(node.name()))
              .mapToObj(sizes::get)
              .reduce(Space.NONE, Space::plus);
      Space loaded = node.held(to);
      Limit limit = limits.apply(node).raised(CANCEL_MARGIN);
      limit = mayBorrow ? limit.borrowing(node, estimate.from(), later, 0) : limit;
      Optional<String> shortage =
          new Demand(node.using(node.used().minus(loaded)), limit, expected.max(loaded), 0)
              .describe(true)
              .findFirst();
      if (shortage.isPresent()) {
        return shortage;
      }
    }
    return Optional.empty();
  }

  boolean fits() {
    return shortage().isEmpty();
  }

  /** A line for each node and resource that the copy needs. */
  public List<String> needs() {
    return demands.stream().flatMap(demand -> demand.describe(false)).toList();
  }

  /** Why the copy does not fit; empty if it fits. A {@link Remedy} says what helps. */
  public Optional<String> shortage() {
    if (demands.isEmpty()) {
      return Optional.of("no node can take replicas");
    }
    return demands.stream()
        .flatMap(demand -> demand.describe(true))
        .reduce((one, other) -> one + "; " + other)
        .map("a second copy does not fit: "::concat);
  }
}
