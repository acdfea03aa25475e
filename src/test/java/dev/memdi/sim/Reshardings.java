package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Keyspace;
import dev.memdi.api.Outcome;
import dev.memdi.api.admin.ReshardingStatus;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.KeyspaceShards;
import dev.memdi.catalog.entry.ReshardingEntries;
import dev.memdi.node.catalog.CatalogActors;
import dev.memdi.sim.engine.World;
import dev.memdi.sim.invariant.SuccessorHasSameData;
import java.time.Duration;
import java.util.function.Consumer;

/** Reshards the default keyspace of a simulated cluster as an operator does, and observes that. */
final class Reshardings {
  private static final Duration INTERVAL = Duration.ofMillis(100);

  final SuccessorHasSameData shards;
  private final World world;
  private final Cluster cluster;
  private final Keyspace initial;
  private boolean isCatalogLost;

  Reshardings(World world, Cluster cluster, Watchers watchers) {
    this.world = world;
    this.cluster = cluster;
    this.initial = cluster.settings().cluster().keyspaces().inOrder().getFirst();
    this.shards = new SuccessorHasSameData(ShardGeneration.of(initial));
    watchers.checkAlso(shards);
    cluster.requireCatalog();
    cluster.keepViewsInOrder();
    checkLiveGeneration();
  }

  /** The generation that the shards' logs have chosen. The catalog may lag behind it. */
  ShardGeneration live() {
    return shards.generations().getLast();
  }

  KeyspaceShards inCatalog() {
    return cluster.keyspaces().shardsOf(initial);
  }

  /** Whether the catalog has the live generation, with that many shards, and no copy runs. */
  boolean hasSettledAt(int count) {
    return live().shards() == count
        && inCatalog().serving().equals(live())
        && inCatalog().loading().isEmpty();
  }

  /** Makes one attempt to write the target into the catalog. A target of 0 cancels. */
  void request(Cluster.Life life, int target, Consumer<Outcome> whenDone) {
    CatalogActors actors = life.catalog().orElseThrow();
    ClusterCatalog catalog = actors.cached().get();
    var requested = ReshardingEntries.read(catalog, initial.name()).requested(target);
    actors
        .router()
        .submit(
            ClusterCatalog.request(ReshardingEntries.write(catalog, initial.name(), requested)),
            whenDone);
  }

  ReshardingStatus status(Cluster.Life life) {
    ClusterCatalog catalog = life.catalog().orElseThrow().cached().get();
    return ReshardingEntries.status(catalog, cluster.settings().cluster(), initial);
  }

  String describe() {
    return "live %s, %s%n%s%n%s"
        .formatted(
            live(),
            inCatalog().listed(),
            cluster.lives().stream().map(this::status).distinct().toList(),
            cluster.describe());
  }

  /** A rebuilt catalog may lack the live generation at first, so the test must check the keys. */
  void loseCatalog() {
    isCatalogLost = true;
  }

  private void checkLiveGeneration() {
    if (isCatalogLost) {
      return;
    }
    assertThat(inCatalog().listed()).as("LiveGenerationStays").contains(live());
    world.schedule(INTERVAL, this::checkLiveGeneration);
  }
}
