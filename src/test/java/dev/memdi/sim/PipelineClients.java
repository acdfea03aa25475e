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
import dev.memdi.api.Step;
import dev.memdi.routing.Router;
import dev.memdi.routing.command.CommandBatch;
import dev.memdi.routing.command.PipelineOrder;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Clients that race pipelines at all nodes. Each race has new keys, and writes each of them once.
 * So a read shows whether it took effect before or after that write.
 *
 * <p>The property: <b>one order of all commands explains all reads, and keeps the order of each
 * pipeline.</b> It includes the writes with an unknown outcome whose keys exist in the end.
 */
final class PipelineClients implements ExtraClients {
  private static final CommandBatch.Options OPTIONS =
      new CommandBatch.Options(
          Ack.QUORUM, Consistency.LINEARIZABLE, _ -> false, Duration.ofSeconds(2));
  private static final CommandBatch.Options WITH_REVISIONS =
      new CommandBatch.Options(
          OPTIONS.ack(),
          OPTIONS.consistency(),
          OPTIONS.locally(),
          OPTIONS.timeout(),
          OPTIONS.givesUp(),
          true);

  private static final int FREQUENT_RACES = 25;

  private final World world;
  private final Cluster cluster;
  private final RandomGenerator random;
  private final boolean ordered;
  private final List<Race> races = new ArrayList<>();
  private boolean running = true;
  private int laterPauseMillis = 300;

  /** One command. It has no outcome if its node has died. */
  private static final class Sent {
    final Key key;
    final Step step;
    final List<Sent> later = new ArrayList<>();
    @Nullable Outcome outcome;

    Sent(Key key, Step step) {
      this.key = key;
      this.step = step;
    }

    boolean writes() {
      return step instanceof Step.Make;
    }

    @Override
    public String toString() {
      return (writes() ? "write " : "read ") + key + ": " + outcome;
    }
  }

  private static final class Race {
    final Map<Key, Sent> writes = new LinkedHashMap<>();
    final List<List<Sent>> pipelines = new ArrayList<>();
    final Set<Key> inTheEnd = new HashSet<>();
  }

  PipelineClients(World world, Cluster cluster, boolean ordered) {
    this.world = world;
    this.cluster = cluster;
    this.random = world.random().split();
    this.ordered = ordered;
  }

  /** Races less often after the first seconds, since each race adds keys that slow a long run. */
  PipelineClients sparingly() {
    laterPauseMillis = 1_000;
    return this;
  }

  @Override
  public void play() {
    if (running) {
      race();
      world.schedule(
          Duration.ofMillis(random.nextInt(races.size() < FREQUENT_RACES ? 300 : laterPauseMillis)),
          this::play);
    }
  }

  private void race() {
    Race race = new Race();
    races.add(race);
    for (int writer = 0; writer < 2; writer++) {
      boolean onlySets = random.nextBoolean();
      List<Sent> pipeline = new ArrayList<>();
      for (int i = random.nextInt(8); i >= 0; i--) {
        Key key = Key.utf8("race%d-%d".formatted(races.size(), race.writes.size()));
        Operation.Change change =
            onlySets ? Operation.Set.of(key, Bytes.utf8("1")) : new Operation.Increment(key, 1);
        pipeline.add(new Sent(key, new Step.Make(change)));
        race.writes.put(key, pipeline.getLast());
      }
      race.pipelines.add(pipeline);
    }
    List<Key> keys = new ArrayList<>(race.writes.keySet());
    for (List<Sent> pipeline : race.pipelines) {
      for (int i = random.nextBoolean() ? 0 : 3; i > 0; i--) {
        Key key = keys.get(random.nextInt(keys.size()));
        pipeline.add(random.nextInt(pipeline.size() + 1), new Sent(key, new Step.Look(key)));
      }
      world.schedule(Duration.ofMillis(random.nextInt(5)), () -> send(pipeline, () -> {}));
    }
    read(race, keys, 6);
    read(race, keys, 6);
  }

  private void read(Race race, List<Key> keys, int times) {
    Collections.shuffle(keys, random);
    List<Sent> pipeline = keys.stream().map(key -> new Sent(key, new Step.Look(key))).toList();
    race.pipelines.add(pipeline);
    send(
        pipeline,
        () -> {
          if (times > 1 && running) {
            world.schedule(Duration.ofMillis(random.nextInt(6)), () -> read(race, keys, times - 1));
          }
        });
  }

  private void send(List<Sent> pipeline, Runnable then) {
    List<Cluster.Life> lives = List.copyOf(cluster.lives());
    if (lives.isEmpty()) {
      return;
    }
    Router router = lives.get(random.nextInt(lives.size())).routers().byDefault();
    CommandBatch batch =
        ordered
            ? new PipelineOrder().batch(router, random.nextInt(8) == 0 ? WITH_REVISIONS : OPTIONS)
            : new CommandBatch(router, OPTIONS);
    pipeline.forEach(command -> batch.add(List.of(command.step)));
    List<Consumer<Outcome>> receivers =
        pipeline.stream()
            .map(sent -> cluster.responses().observe(sent.step, outcome -> sent.outcome = outcome))
            .toList();
    batch.submit(() -> {
      for (int i = 0; i < pipeline.size(); i++) {
        receivers.get(i).accept(batch.answers(i).outcome(0));
      }
      then.run();
    });
  }

  @Override
  public void stop() {
    running = false;
  }

  @Override
  public void finish() {
    stop();
    world.run(Duration.ofSeconds(10));
    Router router = cluster.lives().iterator().next().routers().byDefault();
    for (Race race : races) {
      List<Key> keys = List.copyOf(race.writes.keySet());
      List<Outcome> answer = new ArrayList<>();
      router.submit(
          new Request(
              new Operation.GetMany(keys),
              Ack.QUORUM,
              Consistency.LINEARIZABLE,
              Duration.ofSeconds(10)),
          answer::add);
      assertThat(world.runUntil(() -> !answer.isEmpty(), Duration.ofSeconds(11))).isTrue();
      List<Result> results = ((Result.Many) ((Outcome.Done) answer.getFirst()).result()).results();
      for (int i = 0; i < keys.size(); i++) {
        if (results.get(i) instanceof Result.Found found) {
          assertThat(found.value().utf8()).as("%s was written once", keys.get(i)).isEqualTo("1");
          race.inTheEnd.add(keys.get(i));
        }
      }
      check(race);
    }
    assertThat(races.stream().filter(race -> race.inTheEnd.size() > 4)).hasSizeGreaterThan(10);
  }

  private static void check(Race race) {
    List<Sent> effective = new ArrayList<>();
    for (List<Sent> pipeline : race.pipelines) {
      List<Sent> own = pipeline.stream().filter(command -> tookEffect(command, race)).toList();
      for (int i = 1; i < own.size(); i++) {
        own.get(i - 1).later.add(own.get(i));
      }
      effective.addAll(own);
    }
    for (Sent read : effective) {
      Sent write = race.writes.get(read.key);
      if (!read.writes() && read.outcome instanceof Outcome.Done(Result.Found _, _)) {
        write.later.add(read);
      } else if (!read.writes() && race.inTheEnd.contains(read.key)) {
        read.later.add(write);
      }
    }
    Set<Sent> checked = new HashSet<>();
    effective.forEach(command -> findCycle(command, new ArrayList<>(), checked));
  }

  private static boolean tookEffect(Sent command, Race race) {
    if (!command.writes()) {
      return command.outcome instanceof Outcome.Done;
    }
    boolean exists = race.inTheEnd.contains(command.key);
    if (command.outcome instanceof Outcome.Done || command.outcome instanceof Outcome.Refused) {
      assertThat(exists).as("%s", command).isEqualTo(command.outcome instanceof Outcome.Done);
    }
    return exists;
  }

  private static void findCycle(Sent command, List<Sent> path, Set<Sent> checked) {
    if (path.contains(command)) {
      throw new AssertionError(
          "a pipeline took effect out of order: "
              + path.subList(path.indexOf(command), path.size()));
    }
    if (checked.add(command)) {
      path.add(command);
      command.later.forEach(later -> findCycle(later, path, checked));
      path.removeLast();
    }
  }
}
