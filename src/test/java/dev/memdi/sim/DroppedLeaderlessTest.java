package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Siblings;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.node.NodeGuardian;
import dev.memdi.routing.Router;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A keyspace without leaders is dropped, and created again under its name. One node hears of that
 * late, and continues with the earlier one meanwhile.
 */
class DroppedLeaderlessTest {
  private static final Duration WITHIN = Duration.ofSeconds(30);
  private static final Duration WHILE = Duration.ofSeconds(5);
  private static final Key KEY = Key.utf8("k");
  private static final Key LATE = Key.utf8("late");
  private static final int FIRST = Keyspaces.FIRST_CREATED;

  private final World world = new World(1, RunTrace.ofHash());
  private final Scenario scenario = Scenario.threeNodes().ofOneShard().withoutClients();
  private final Cluster cluster =
      new Cluster(world, scenario, new Watchers(world, new Coverage(), scenario.bug().lossRules()));

  @BeforeEach
  void start() {
    cluster.remind();
    assertThat(world.runUntil(() -> cluster.lives().size() == 3, WITHIN)).isTrue();
    world.run(WHILE);
  }

  @AfterEach
  void close() {
    world.close();
  }

  private List<Cluster.Life> lives() {
    return List.copyOf(cluster.lives());
  }

  private CreatedKeyspace carts(int number) {
    return new CreatedKeyspace(
        new LeaderlessKeyspace(
            "carts",
            number,
            Durability.MEMORY,
            Ack.QUORUM,
            Consistency.ONE,
            Siblings.HIDDEN,
            LeaderlessKeyspace.EVERYWHERE),
        lives().stream()
            .map(life -> new CreatedKeyspace.InitialVoter(life.id(), "any:1"))
            .toList());
  }

  private void hears(Cluster.Life life, int next, List<CreatedKeyspace> keyspaces) {
    life.guardian()
        .tell(new NodeGuardian.KeyspacesChanged(new CreatedKeyspaces("a", next, keyspaces)));
  }

  private Result submit(Cluster.Life life, Ack ack, Operation operation) {
    Router router = life.routers().home("carts");
    AtomicReference<Outcome> outcome = new AtomicReference<>();
    life.machine()
        .schedule(
            Duration.ZERO,
            () ->
                router.submit(new Request(operation, ack, Consistency.ONE, WITHIN), outcome::set));
    assertThat(world.runUntil(() -> outcome.get() != null, WITHIN)).isTrue();
    assertThat(outcome.get()).isInstanceOf(Outcome.Done.class);
    return ((Outcome.Done) outcome.get()).result();
  }

  private Optional<String> read(Cluster.Life life, Key key) {
    return submit(life, Ack.ONE, new Operation.Get(key)) instanceof Result.Found found
        ? Optional.of(found.value().utf8())
        : Optional.empty();
  }

  private void write(Cluster.Life life, Ack ack, Key key, String value) {
    submit(life, ack, Operation.Set.of(key, Bytes.utf8(value)));
  }

  @Test
  void nothingOfTheEarlierOneReachesIt() {
    List<Cluster.Life> nodes = lives();
    nodes.forEach(life -> hears(life, FIRST + 1, List.of(carts(FIRST))));
    world.run(WHILE);
    write(nodes.get(0), Ack.ALL, KEY, "old");

    Cluster.Life late = nodes.get(2);
    for (Cluster.Life life : nodes.subList(0, 2)) {
      hears(life, FIRST + 1, List.of());
      hears(life, FIRST + 2, List.of(carts(FIRST + 1)));
    }
    write(late, Ack.ONE, LATE, "old");
    world.run(WHILE);
    write(nodes.get(0), Ack.QUORUM, KEY, "new");
    assertThat(read(nodes.get(1), KEY)).contains("new");
    assertThat(read(nodes.get(1), LATE)).isEmpty();
    assertThat(read(late, KEY)).contains("old");

    hears(late, FIRST + 2, List.of(carts(FIRST + 1)));
    world.run(WHILE);
    for (Cluster.Life life : nodes) {
      assertThat(read(life, KEY)).as("at " + life.id()).contains("new");
      assertThat(read(life, LATE)).as("at " + life.id()).isEmpty();
    }

    nodes.forEach(life -> hears(life, FIRST + 2, List.of()));
    world.run(WHILE);
    assertThat(nodes).allMatch(life -> life.routers().named("carts").isEmpty());
  }
}
