package dev.memdi.sim;

import dev.memdi.api.Clock;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.NodeId;
import dev.memdi.api.Operation;
import dev.memdi.api.Seats;
import dev.memdi.catalog.entry.AssignmentEntries;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.TestCatalogs;
import dev.memdi.metrics.SimulatedReports;
import dev.memdi.placement.NodeDescription;
import dev.memdi.placement.SimulatedBalancer;
import dev.memdi.placement.core.PlacementReport;
import dev.memdi.placement.core.ShardReport;
import dev.memdi.placement.core.Space;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import dev.memdi.sim.invariant.Invariant;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The balancers of a simulated cluster, one after the other. They decide as real ones do, but their
 * time passes faster than that of the shards, so that a short run has many moves. Each dies or is
 * deposed during a move. What a deposed one writes arrives late. The catalog itself never fails.
 */
final class Balancers {
  /** How much faster the balancers' time passes. */
  private static final int PACE = 100;

  /** 10 seconds of the balancers' time. */
  private static final Duration ROUND = Duration.ofMillis(100);

  private static final Space CAPACITY = new Space(1L << 30, 0);

  /** A balancer and its cached catalog. */
  private static final class Balancer {
    final Cluster.Life life;
    final SimulatedBalancer plan;
    ClusterCatalog known;
    boolean isWriting;

    Balancer(Cluster.Life life, SimulatedBalancer plan, ClusterCatalog known) {
      this.life = life;
      this.plan = plan;
      this.known = known;
    }
  }

  private final World world;
  private final Cluster cluster;
  private final Watchers watchers;
  private final Scenario scenario;
  private final Coverage coverage;
  private final Map<String, SimulatedReports> reports = new TreeMap<>();
  private final Map<Integer, Space> sizes = new TreeMap<>();
  private ClusterCatalog catalog = TestCatalogs.of(1, Map.of());
  private Optional<Balancer> balancer = Optional.empty();
  private Optional<Balancer> deposed = Optional.empty();
  private long endsAt;
  private boolean mustDie;

  Balancers(World world, Cluster cluster, Watchers watchers, Scenario scenario, Coverage coverage) {
    this.world = world;
    this.cluster = cluster;
    this.watchers = watchers;
    this.scenario = scenario;
    this.coverage = coverage;
  }

  void play() {
    mustDie = true;
    endsAt = TimeUnit.SECONDS.toNanos(2 + world.random().nextInt(6));
    round();
  }

  /** Whether the trouble is over, and a balancer has died in it or soon after. */
  boolean isOver() {
    return isAfterTrouble() && !mustDie;
  }

  private boolean isAfterTrouble() {
    return world.nanos() >= scenario.trouble().toNanos();
  }

  private void round() {
    if (!isOver()) {
      cluster.lives().forEach(life -> join(life.id()));
      if (world.random().nextInt(50) == 0) {
        sizes.clear(); // data come and go
      }
      if (balancer.filter(this::isAlive).isEmpty()) {
        begin();
      }
      balancer.ifPresent(present -> present.known = catalog);
      balancer.ifPresent(this::act);
      deposed.filter(this::isAlive).ifPresent(this::act);
      if (world.nanos() >= endsAt && (isAfterTrouble() || !cluster.matchesAssignments())) {
        balancer.ifPresent(this::end);
      }
      world.schedule(ROUND, this::round);
    }
  }

  private boolean isAlive(Balancer one) {
    return cluster.life(one.life.machine()).filter(one.life::equals).isPresent();
  }

  /** Another node has a balancer from now on. */
  private void begin() {
    List<Cluster.Life> lives = List.copyOf(cluster.lives());
    balancer = Optional.empty();
    if (lives.isEmpty()) {
      return;
    }
    Cluster.Life life = lives.get(world.random().nextInt(lives.size()));
    SimulatedBalancer plan =
        new SimulatedBalancer(
            life.id().name(),
            cluster.settings().cluster().keyspaces(),
            scenario.replicas(),
            clock(world.random().nextInt(60_000)),
            catalog);
    balancer = Optional.of(new Balancer(life, plan, catalog));
  }

  /**
   * A balancer's node dies, or it loses touch and does not know that another one follows. The first
   * one dies in any case.
   */
  private void end(Balancer present) {
    SimNode node = present.life.machine();
    if ((mustDie || world.random().nextBoolean()) && cluster.mayDie(node)) {
      coverage.count("balancer died");
      mustDie = false;
      node.kill();
      world.schedule(
          Duration.ofMillis(50 + world.random().nextInt(2_000)),
          () -> {
            if (!node.alive()) {
              cluster.start(node);
            }
          });
    } else if (!mustDie) {
      coverage.count("balancer deposed");
      deposed = balancer;
      begin();
    } else {
      return;
    }
    endsAt = world.nanos() + TimeUnit.MILLISECONDS.toNanos(500 + world.random().nextInt(5_000));
  }

  /** Some reports get lost. */
  private void act(Balancer one) {
    for (Cluster.Life life : cluster.lives()) {
      if (world.random().nextInt(10) > 0) {
        one.plan.heard(describe(life.id().name()));
      }
    }
    if (!one.isWriting) {
      one.plan
          .next(one.known)
          .ifPresent(write -> {
            one.isWriting = true;
            world.schedule(
                Duration.ofMillis(1 + world.random().nextInt(300)),
                () -> {
                  one.isWriting = false;
                  write(write);
                });
          });
    }
  }

  private void write(Operation.Write write) {
    Optional<ClusterCatalog> changed = TestCatalogs.after(catalog, write);
    if (changed.isEmpty()) {
      coverage.count("plan refused");
    } else if (!changed.get().assignments().equals(catalog.assignments())) {
      coverage.count("assignments planned");
      cluster.assign(changed.get().assignments());
    }
    catalog = changed.orElse(catalog);
  }

  /** An operator moves a replica. */
  void move(int shard, SortedSet<String> assigned) {
    Key key = ClusterCatalog.keyOfShard(shard);
    CatalogEntry before = catalog.entry(key);
    CatalogEntry after =
        AssignmentEntries.with(
            before,
            new Seats(assigned, assigned.first()),
            AssignmentEntries.assignment(before).nodes(),
            AssignmentEntries.OPERATOR,
            clock(0).epochMillis());
    write(new Operation.Set(key, after.toBytes(), Expiry.NEVER, catalog.unchanged(key)));
  }

  private void join(NodeId node) {
    Key key = ClusterCatalog.keyOfNode(node.name());
    if (!catalog.has(node)) {
      write(
          new Operation.Set(
              key,
              TestCatalogs.joined(catalog.entry(key), node, clock(0).epochMillis()).toBytes(),
              Expiry.NEVER,
              catalog.unchanged(key)));
    }
  }

  private NodeDescription describe(String node) {
    PlacementReport report = new PlacementReport(node, Space.NONE, List.of());
    for (int shard = 0; shard < cluster.shards(); shard++) {
      for (Invariant.Replica replica : watchers.of(shard)) {
        if (replica.core().self().name().equals(node)) {
          report = report.with(size(shard), report(shard, replica));
        }
      }
    }
    return new NodeDescription("zone-" + world.node(node).index() % 3, CAPACITY, report);
  }

  private Optional<ShardReport> report(int shard, Invariant.Replica replica) {
    return reports
        .computeIfAbsent(shard + " " + replica.core().self(), _ -> new SimulatedReports(shard))
        .report(replica.core(), size(shard), replica.now())
        .map(one ->
            new ShardReport(
                shard,
                one.term(),
                one.size(),
                one.load(),
                one.voters(),
                one.answering(),
                PACE * one.idleMillis(),
                /* isLoadSteady= */ true));
  }

  private Space size(int shard) {
    return sizes.computeIfAbsent(shard, _ -> new Space((1L + world.random().nextInt(5)) << 25, 0));
  }

  /** The clocks of nodes differ. */
  private Clock clock(long aheadMillis) {
    return new Clock() {
      @Override
      public long nanos() {
        return PACE * world.nanos();
      }

      @Override
      public long epochMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nanos()) + aheadMillis;
      }
    };
  }
}
