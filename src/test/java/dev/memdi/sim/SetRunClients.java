package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.SetRun;
import dev.memdi.routing.Router;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Clients that send runs of sets, each key only once. They read a key at all nodes while its run is
 * in flight, and right after its answer.
 */
final class SetRunClients implements ExtraClients {
  private final World world;
  private final Cluster cluster;
  private final RandomGenerator random;
  private final Set<Key> acknowledged = new LinkedHashSet<>();
  private final Map<Key, Result> firstFound = new HashMap<>();
  private final List<String> violations = new ArrayList<>();
  private boolean running = true;
  private int runs;

  SetRunClients(World world, Cluster cluster) {
    this.world = world;
    this.cluster = cluster;
    this.random = world.random().split();
  }

  @Override
  public void play() {
    List<Cluster.Life> lives = List.copyOf(cluster.lives());
    if (running && !lives.isEmpty()) {
      write(lives.get(random.nextInt(lives.size())));
    }
    if (running) {
      world.schedule(Duration.ofMillis(random.nextInt(40)), this::play);
    }
  }

  private void write(Cluster.Life life) {
    SetRun.Builder builder = new SetRun.Builder();
    runs++;
    for (int i = random.nextInt(5); i >= 0; i--) {
      byte[] name = Bytes.utf8("{run" + runs + "}" + i).array();
      if (random.nextBoolean()) {
        builder.beginWrite();
      }
      builder.add(Bytes.EMPTY, name, 0, name.length, 0, name.length);
    }
    SetRun run = builder.build();
    Key key = run.keys().get(random.nextInt(run.keys().size()));
    Runnable readEverywhere = () -> cluster.lives().forEach(at -> read(at, key, () -> {}));
    world.schedule(Duration.ofMillis(random.nextInt(100)), readEverywhere);
    submit(
        life,
        run,
        outcome -> {
          if (outcome instanceof Outcome.Done) {
            acknowledged.addAll(run.keys());
            world.schedule(Duration.ZERO, readEverywhere);
          }
        });
  }

  private void read(Cluster.Life life, Key key, Runnable whenRead) {
    boolean mustExist = acknowledged.contains(key) || firstFound.containsKey(key);
    submit(
        life,
        new Operation.Get(key),
        outcome -> {
          if (outcome instanceof Outcome.Done(Result result, _)) {
            check(key, result, mustExist);
            whenRead.run();
          }
        });
  }

  private void check(Key key, Result result, boolean mustExist) {
    if (!(result instanceof Result.Found found)) {
      if (mustExist) {
        violations.add(key + " is missing");
      }
    } else if (!found.value().equals(key.bytes())) {
      violations.add(key + " has another value");
    } else if (!firstFound.computeIfAbsent(key, _ -> found).equals(found)) {
      violations.add(key + " was written twice");
    }
  }

  private static void submit(Cluster.Life life, Operation operation, Consumer<Outcome> whenDone) {
    Router router = life.routers().byDefault();
    router.submit(
        router.shardOf(operation.keys().getFirst()),
        new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(4)),
        whenDone);
  }

  /** Reads all acknowledged keys. */
  @Override
  public void finish() {
    running = false;
    world.run(Duration.ofSeconds(5));
    Cluster.Life life = cluster.lives().iterator().next();
    Set<Key> unread = new LinkedHashSet<>(acknowledged);
    acknowledged.forEach(key -> read(life, key, () -> unread.remove(key)));
    assertThat(world.runUntil(unread::isEmpty, Duration.ofSeconds(10))).isTrue();
    assertThat(violations).isEmpty();
    assertThat(acknowledged).hasSizeGreaterThan(50);
  }
}
