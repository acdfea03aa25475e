package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import dev.memdi.sim.engine.World;
import java.util.List;
import java.util.stream.IntStream;

/** Clients increment counters. One watch stays at its node, and another often resumes elsewhere. */
final class WatchClients extends LoopingClients {
  private static final List<Key> COUNTERS =
      IntStream.range(0, 4)
          .mapToObj(n -> TransactionClients.keyIn(CounterWatch.PREFIX, n, 4))
          .toList();

  private final CounterWatch staying;
  private final CounterWatch roaming;
  private Cluster.Life home;

  WatchClients(World world, Cluster cluster) {
    super(world, cluster);
    staying = new CounterWatch(world, cluster);
    roaming = new CounterWatch(world, cluster);
  }

  @Override
  public void play() {
    atAnyNode(this::stayAt);
    atAnyNode(roaming::connect);
    assertThat(world.runUntil(() -> staying.hasToken() && roaming.hasToken(), WITHIN)).isTrue();
    cluster.onDeath(life -> {
      if (life == home) {
        later(100, () -> atAnyNode(this::stayAt));
      }
    });
    loop(
        300,
        next -> {
          roaming.disconnect();
          later(
              300,
              () ->
                  atAnyNode(life -> {
                    roaming.connect(life);
                    next.run();
                  }));
        });
    COUNTERS.forEach(
        key -> loop(200, next -> send(new Operation.Increment(key, 1), _ -> next.run())));
  }

  private void stayAt(Cluster.Life life) {
    home = life;
    staying.connect(life);
  }

  @Override
  public void finish() {
    awaitLoops();
    atAnyNode(roaming::connect);
    for (Key key : COUNTERS) {
      long last =
          Long.parseLong(((Result.Updated) call(new Operation.Increment(key, 1))).value().utf8());
      for (CounterWatch watch : List.of(staying, roaming)) {
        assertThat(world.runUntil(() -> watch.hasReached(key, last), WITHIN))
            .as("%s: a watch gets %d of %s", CounterWatch.CHECK, last, key)
            .isTrue();
      }
    }
    staying.disconnect();
    roaming.disconnect();
  }
}
