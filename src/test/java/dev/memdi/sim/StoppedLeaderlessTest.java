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
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;

/** A node stops gracefully, and loses a keyspace in memory. */
class StoppedLeaderlessTest {
  private static final Duration WITHIN = Duration.ofSeconds(30);
  private static final String LAST = "last";
  private static final List<Key> KEYS =
      IntStream.range(0, 100).mapToObj(i -> Key.utf8("k" + i)).toList();

  private final World world = new World(1, RunTrace.ofHash());
  private final Scenario scenario = Scenario.threeNodes().ofOneShard().withoutClients();
  private final Cluster cluster =
      new Cluster(world, scenario, new Watchers(world, new Coverage(), scenario.bug().lossRules()));

  private void create() {
    List<Cluster.Life> lives = List.copyOf(cluster.lives());
    LeaderlessKeyspace carts =
        new LeaderlessKeyspace(
            "carts",
            Keyspaces.FIRST_CREATED,
            Durability.MEMORY,
            Ack.ONE,
            Consistency.ONE,
            Siblings.HIDDEN,
            LeaderlessKeyspace.EVERYWHERE);
    List<CreatedKeyspace.InitialVoter> initialVoters =
        lives.stream().map(life -> new CreatedKeyspace.InitialVoter(life.id(), "any:1")).toList();
    CreatedKeyspaces created =
        new CreatedKeyspaces(
            "a", Keyspaces.FIRST_CREATED + 1, List.of(new CreatedKeyspace(carts, initialVoters)));
    lives.forEach(life -> life.guardian().tell(new NodeGuardian.KeyspacesChanged(created)));
  }

  private void submit(Cluster.Life life, Operation operation, Consumer<Outcome> whenDone) {
    Request request = new Request(operation, Ack.ONE, Consistency.ONE, WITHIN);
    life.machine()
        .schedule(Duration.ZERO, () -> life.routers().home("carts").submit(request, whenDone));
  }

  /** As {@link dev.memdi.node.PlannedStop} does it. */
  private void stop(Cluster.Life life) {
    ActorRef<Done> settled =
        life.machine()
            .system()
            .systemActorOf(
                Behaviors.receiveMessage(done -> {
                  world.schedule(Duration.ofMillis(1), life.machine()::kill);
                  return Behaviors.stopped();
                }),
                "settled",
                Props.empty());
    life.guardian().tell(new NodeGuardian.Settle(settled));
  }

  @Test
  void othersHaveAllThatItHasAcknowledged() {
    try (world) {
      cluster.remind();
      assertThat(world.runUntil(() -> cluster.lives().size() == 3, WITHIN)).isTrue();
      world.run(Duration.ofSeconds(5));
      create();
      world.run(Duration.ofSeconds(5));
      List<Cluster.Life> lives = List.copyOf(cluster.lives());
      for (String value : List.of("first", LAST)) { // the second one is not sent at once
        List<Outcome> written = new ArrayList<>();
        Bytes bytes = Bytes.utf8(value);
        KEYS.forEach(key -> submit(lives.getFirst(), Operation.Set.of(key, bytes), written::add));
        assertThat(world.runUntil(() -> written.size() == KEYS.size(), WITHIN)).isTrue();
        assertThat(written).hasOnlyElementsOfType(Outcome.Done.class);
      }
      stop(lives.getFirst());
      assertThat(world.runUntil(() -> cluster.lives().size() == 2, WITHIN)).isTrue();
      world.run(Duration.ofSeconds(1));
      for (Cluster.Life other : lives.subList(1, 3)) {
        List<Outcome> read = new ArrayList<>();
        KEYS.forEach(key -> submit(other, new Operation.Get(key), read::add));
        assertThat(world.runUntil(() -> read.size() == KEYS.size(), WITHIN)).isTrue();
        assertThat(read)
            .allMatch(outcome ->
                outcome instanceof Outcome.Done(Result.Found found, _)
                    && found.value().utf8().equals(LAST));
      }
    }
  }
}
