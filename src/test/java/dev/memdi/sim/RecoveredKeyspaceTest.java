package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.OnMajorityLoss;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.node.NodeGuardian;
import dev.memdi.routing.Router;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * A catalog was rebuilt from a cached catalog that lacks a keyspace, and the keyspace's name was
 * used again.
 */
class RecoveredKeyspaceTest {
  private static final Duration WITHIN = Duration.ofSeconds(30);
  private static final Key KEY = Key.utf8("k");
  private static final int OLD = Keyspaces.FIRST_CREATED;
  private static final int NEW = OLD + 1_024;
  private static final Map<Integer, Integer> UNSURE = Map.of(OLD, NEW);

  private final World world = new World(1, RunTrace.ofHash());
  private final Scenario scenario = Scenario.threeNodes().ofOneShard().onDisk().withoutClients();
  private final Cluster cluster =
      new Cluster(world, scenario, new Watchers(world, new Coverage(), scenario.bug().lossRules()));

  @AfterEach
  void close() {
    world.close();
  }

  @Test
  void itsDataStaysAndCanBeReadUnderAnotherName() {
    cluster.remind();
    assertThat(world.runUntil(() -> cluster.lives().size() == 3, WITHIN)).isTrue();
    catalogHas(new CreatedKeyspaces("a", OLD + 1, List.of(carts("carts", OLD))));
    write("carts", "old");

    catalogHas(
        new CreatedKeyspaces("a", NEW + 1, List.of(carts("carts", NEW)), new TreeMap<>(UNSURE)));
    assertThat(read("carts")).isInstanceOf(Result.Missing.class);
    write("carts", "new");

    CreatedKeyspace recovered = carts("carts-1024", OLD);
    catalogHas(new CreatedKeyspaces("a", NEW + 1, List.of(recovered, carts("carts", NEW))));
    assertThat(value(read("carts-1024"))).isEqualTo("old");
    assertThat(value(read("carts"))).isEqualTo("new");

    catalogHas(new CreatedKeyspaces("a", NEW + 1, List.of(recovered)));
    assertThat(value(read("carts-1024"))).isEqualTo("old");
    assertThat(anyRouters()).containsExactly("default", "carts-1024");
  }

  @Test
  void itsLogIsFoundAfterARestartUnderTheOtherName() {
    cluster.remind();
    assertThat(world.runUntil(() -> cluster.lives().size() == 3, WITHIN)).isTrue();
    CreatedKeyspace renamed = carts("carts-1024", OLD);
    CreatedKeyspace named = carts("orders-2030", OLD + 1);
    catalogHas(new CreatedKeyspaces("a", OLD + 2, List.of(carts("carts", OLD), named)));
    write("carts", "old");
    write("orders-2030", "own");
    CreatedKeyspaces rebuilt = new CreatedKeyspaces("a", NEW, List.of(renamed, named));
    catalogHas(rebuilt);

    for (String expected : List.of("old", "later")) {
      world.nodes().forEach(SimNode::kill);
      world.nodes().forEach(cluster::start);
      assertThat(world.runUntil(() -> cluster.lives().size() == 3, WITHIN)).isTrue();
      catalogHas(rebuilt);
      assertThat(read("carts-1024")).isInstanceOf(Result.Found.class);
      assertThat(value(read("carts-1024"))).isEqualTo(expected);
      assertThat(value(read("orders-2030"))).isEqualTo("own");
      write("carts-1024", "later");
    }
  }

  private CreatedKeyspace carts(String name, int first) {
    return new CreatedKeyspace(
        new Keyspace(
            name,
            first,
            1,
            Durability.SYNC,
            OnMajorityLoss.WAIT,
            Ack.QUORUM,
            Consistency.LINEARIZABLE),
        cluster.lives().stream()
            .map(life -> new CreatedKeyspace.InitialVoter(life.id(), address(life)))
            .toList());
  }

  private static String address(Cluster.Life life) {
    var address = life.machine().address();
    return address.host().get() + ":" + address.port().get();
  }

  private void catalogHas(CreatedKeyspaces keyspaces) {
    for (Cluster.Life life : cluster.lives()) {
      life.guardian().tell(new NodeGuardian.KeyspacesChanged(keyspaces));
    }
    List<String> names =
        keyspaces.inOrder().stream().map(created -> created.keyspace().name()).toList();
    assertThat(world.runUntil(() -> anyRouters().containsAll(names), WITHIN)).isTrue();
    world.run(Duration.ofSeconds(1));
  }

  private List<String> anyRouters() {
    return cluster.lives().iterator().next().routers().keyspaces().inOrder().stream()
        .map(Keyspace::name)
        .toList();
  }

  private void write(String keyspace, String value) {
    submit(keyspace, Operation.Set.of(KEY, Bytes.utf8(value)));
  }

  private Result read(String keyspace) {
    return submit(keyspace, new Operation.Get(KEY));
  }

  private static String value(Result result) {
    return ((Result.Found) result).value().utf8();
  }

  private Result submit(String keyspace, Operation operation) {
    Cluster.Life life = cluster.lives().iterator().next();
    Router router = life.routers().home(keyspace);
    AtomicReference<Outcome> outcome = new AtomicReference<>();
    life.machine()
        .schedule(
            Duration.ZERO,
            () ->
                router.submit(
                    new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, WITHIN),
                    outcome::set));
    assertThat(world.runUntil(() -> outcome.get() != null, WITHIN)).isTrue();
    assertThat(outcome.get()).isInstanceOf(Outcome.Done.class);
    return ((Outcome.Done) outcome.get()).result();
  }
}
