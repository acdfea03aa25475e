package dev.memdi.sim;

import dev.memdi.api.Key;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.routing.ShardCopy;
import dev.memdi.sim.engine.World;
import dev.memdi.sim.invariant.Invariant;
import dev.memdi.store.ShardSnapshot;
import dev.memdi.store.StateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Clients that slowly copy the shards of the default keyspace. A snapshot must have the values of
 * its revision, whatever was flushed meanwhile. Some clients never close their snapshot.
 */
final class Backups implements Invariant {
  private record Place(int shard, long index) {}

  private final World world;
  private final Cluster cluster;
  private final Scenario scenario;
  private final Coverage coverage;
  private final RandomGenerator random;
  private final Map<Place, Map<Key, Revision>> states = new HashMap<>();

  Backups(World world, Cluster cluster, Scenario scenario, Coverage coverage) {
    this.world = world;
    this.cluster = cluster;
    this.scenario = scenario;
    this.coverage = coverage;
    this.random = world.random().split();
  }

  @Override
  public void applied(int shard, String node, long index, StateMachine state) {
    states.computeIfAbsent(
        new Place(shard, index),
        _ -> {
          ShardSnapshot snapshot = state.capture(1);
          var values = snapshot.page(0, Integer.MAX_VALUE, snapshot.stampMillis()).entries();
          snapshot.release();
          return lasting(values);
        });
  }

  void play() {
    world.schedule(
        Duration.ofMillis(random.nextInt(1_000)),
        () -> {
          List<Cluster.Life> lives = List.copyOf(cluster.lives());
          if (!lives.isEmpty()) {
            open(lives.get(random.nextInt(lives.size())), random.nextInt(scenario.shards()));
          }
          if (world.nanos() < scenario.trouble().toNanos()) {
            play();
          }
        });
  }

  private void open(Cluster.Life life, int shard) {
    life.routers()
        .inOrder()
        .getFirst()
        .copy(
            shard,
            opening -> {
              if (opening instanceof ShardCopy.Opening.Opened(ShardCopy copy)
                  && random.nextInt(10) > 0) {
                pull(life, shard, copy, new ArrayList<>());
              }
            });
  }

  private void pull(Cluster.Life life, int shard, ShardCopy copy, List<Result.Entry> values) {
    life.machine()
        .schedule(
            Duration.ofMillis(random.nextInt(600)),
            () ->
                copy.next(next -> {
                  if (!(next instanceof ShardCopy.Next.Page page)) {
                    coverage.count("backup lost");
                    copy.close();
                    return;
                  }
                  values.addAll(page.collections() ? List.of() : page.entries());
                  if (page.last()) {
                    copy.close();
                    check(new Place(shard, copy.revision()), values);
                  } else {
                    pull(life, shard, copy, values);
                  }
                }));
  }

  private void check(Place place, List<Result.Entry> values) {
    Map<Key, Revision> expected = states.get(place); // null from before the clients began
    if (expected != null) {
      coverage.count("backup checked");
      if (!expected.equals(lasting(values))) {
        world.fail(
            new AssertionError(
                "the backup at %s has %s, not %s".formatted(place, values, expected)));
      }
    }
  }

  /** Whether a snapshot has a key with a TTL depends on when it was read. */
  private static Map<Key, Revision> lasting(List<Result.Entry> values) {
    Map<Key, Revision> revisions = new TreeMap<>();
    values.stream()
        .filter(entry -> entry.ttl().isEmpty())
        .forEach(entry -> revisions.put(entry.key(), entry.revision()));
    return revisions;
  }
}
