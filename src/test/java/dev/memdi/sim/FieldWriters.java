package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Consistency;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Clients that add fields to a hash, each only once, and remove some. Every acknowledged change
 * must hold at the end. A second hash is created and deleted as a whole.
 */
final class FieldWriters {
  private static final Key HASH = Key.utf8("hash");
  private static final Key PASSING = Key.utf8("passing");

  private enum Field {
    THERE,
    GONE,
    /** The client got no response. */
    UNKNOWN
  }

  private final World world;
  private final Cluster cluster;
  private final RandomGenerator random;
  private final Map<Bytes, Field> fields = new TreeMap<>();
  private boolean running = true;
  private int told;

  FieldWriters(World world, Cluster cluster) {
    this.world = world;
    this.cluster = cluster;
    this.random = world.random().split();
  }

  void play() {
    world.schedule(
        Duration.ofMillis(random.nextInt(40)),
        () -> {
          if (running) {
            List<Cluster.Life> lives = List.copyOf(cluster.lives());
            if (!lives.isEmpty()) {
              write(lives.get(random.nextInt(lives.size())));
            }
            play();
          }
        });
  }

  void stop() {
    running = false;
  }

  private void write(Cluster.Life life) {
    switch (random.nextInt(8)) {
      case 0 -> submit(life, Operation.Delete.of(PASSING), _ -> {});
      case 1 ->
          submit(
              life,
              alter(
                  PASSING,
                  new ElementEdit.Put(
                      IntStream.range(0, 1 + random.nextInt(150))
                          .mapToObj(i -> Element.named(Bytes.utf8("p" + i)))
                          .toList(),
                      true)),
              _ -> {});
      case 2, 3 ->
          fields.entrySet().stream()
              .filter(field -> field.getValue() == Field.THERE)
              .skip(random.nextInt(5))
              .findFirst()
              .ifPresent(field -> remove(life, field.getKey()));
      default -> {
        Bytes name = Bytes.utf8("f" + fields.size());
        fields.put(name, Field.UNKNOWN);
        Element element = new Element(name, name);
        submit(
            life,
            alter(HASH, new ElementEdit.Put(List.of(element), false)),
            outcome -> note(name, outcome, Field.THERE));
      }
    }
  }

  private void remove(Cluster.Life life, Bytes name) {
    fields.put(name, Field.UNKNOWN);
    submit(
        life,
        alter(HASH, new ElementEdit.Remove(List.of(name))),
        outcome -> note(name, outcome, Field.GONE));
  }

  /** Records the new state of a field. No concurrent write uses the same field. */
  private void note(Bytes name, Outcome outcome, Field now) {
    if (outcome instanceof Outcome.Done(Result.Many(List<Result> results), _)) {
      assertThat(results).as("of %s", name).containsExactly(new Result.Counted(1));
      fields.put(name, now);
      told++;
    }
  }

  private static Operation alter(Key key, ElementEdit edit) {
    return new Operation.Steps(List.of(), List.of(new Step.Alter(key, CollectionType.HASH, edit)));
  }

  private static void submit(Cluster.Life life, Operation operation, Consumer<Outcome> whenDone) {
    life.router(HASH)
        .submit(
            new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(4)),
            whenDone);
  }

  /** Reads the hash at each node, when nothing is in flight any more. */
  void check() {
    List<Outcome> answers = new ArrayList<>();
    List<Cluster.Life> lives = List.copyOf(cluster.lives());
    for (Cluster.Life life : lives) {
      submit(
          life,
          new Operation.Elements(HASH, CollectionType.HASH, new ElementQuery.All(true)),
          answers::add);
    }
    assertThat(world.runUntil(() -> answers.size() == lives.size(), Duration.ofSeconds(10)))
        .isTrue();
    assertThat(told).isGreaterThan(50);
    for (Outcome outcome : answers) {
      Map<Bytes, Bytes> found = new TreeMap<>();
      ((Result.Elements) ((Outcome.Done) outcome).result())
          .elements()
          .forEach(element -> found.put(element.name(), element.value()));
      fields.forEach((name, field) -> {
        if (field != Field.UNKNOWN) {
          assertThat(found.containsKey(name))
              .as("%s is %s", name, field)
              .isEqualTo(field == Field.THERE);
        }
      });
      assertThat(found).allSatisfy((name, value) -> assertThat(value).isEqualTo(name));
      assertThat(fields).containsKeys(found.keySet().toArray(Bytes[]::new));
    }
  }
}
