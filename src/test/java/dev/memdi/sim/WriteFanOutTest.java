package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.sim.engine.Disturbance;
import dev.memdi.sim.engine.LinkProfile;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Clients wait for the replicas that answer first. */
class WriteFanOutTest {
  private static final LinkProfile NEAR =
      LinkProfile.PERFECT.withDelay(Duration.ofNanos(100_000), Duration.ofNanos(200_000));
  private static final LinkProfile FAR =
      LinkProfile.PERFECT.withDelay(Duration.ofMillis(10), Duration.ofMillis(11));

  /** As in a cluster whose nodes are in several regions. */
  @Test
  void farReplicaIsNotWaitedForIfANearOneIsEnough() {
    for (int far = 1; far <= 2; far++) {
      try (LeaderlessCluster cluster = new LeaderlessCluster(LeaderlessRun.of(2))) {
        World world = cluster.world();
        world.network().profile(NEAR);
        List<SimNode> nodes = world.nodes();
        world.network().profile(nodes.get(0), nodes.get(far), FAR);
        world.network().profile(nodes.get(far), nodes.get(0), FAR);
        world.run(Duration.ofSeconds(2));
        List<Long> micros = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
          long start = world.nanos();
          Key key = Key.utf8("k" + i);
          cluster.ask(nodes.getFirst(), Operation.Set.of(key, Bytes.utf8("v")), Ack.QUORUM);
          micros.add((world.nanos() - start) / 1_000);
        }
        assertThat(micros.stream().sorted().toList().get(90))
            .as("the slowest writes but ten, if node %d is far: %s", far + 1, micros)
            .isLessThan(2_000);
      }
    }
  }

  @Test
  void silentReplicaGetsOneWindowAndTheRestWhenItAnswers() {
    try (LeaderlessCluster cluster = new LeaderlessCluster(LeaderlessRun.of(2))) {
      World world = cluster.world();
      world.network().profile(NEAR);
      world.run(Duration.ofSeconds(2));
      SimNode writer = world.nodes().getFirst();
      SimNode silent = world.nodes().getLast();
      Disturbance muted = world.network().mute(silent);
      long before = world.network().bytes();
      Bytes value = Bytes.wrap(new byte[100_000]);
      for (int i = 0; i < 100; i++) {
        cluster.ask(writer, Operation.Set.of(Key.utf8("k" + i), value), Ack.QUORUM);
      }
      world.run(Duration.ofSeconds(2));
      assertThat(world.network().bytes() - before).isBetween(11_000_000L, 13_000_000L);

      muted.heal();
      world.run(Duration.ofSeconds(5));
      assertThat(cluster.ask(silent, new Operation.Get(Key.utf8("k99")), Ack.ONE))
          .isInstanceOf(Result.Found.class);
    }
  }

  /** A client goes from node to node, as behind a load balancer. */
  @Test
  void whatAQuorumHasCanBeDeletedAtEachNode() {
    try (LeaderlessCluster cluster = new LeaderlessCluster(LeaderlessRun.of(2))) {
      World world = cluster.world();
      world.network().profile(NEAR);
      world.run(Duration.ofSeconds(2));
      List<SimNode> nodes = world.nodes();
      for (int i = 0; i < 9; i++) {
        Key key = Key.utf8("k" + i);
        cluster.ask(nodes.get(0), Operation.Set.of(key, Bytes.utf8("old")), Ack.ALL);
        cluster.ask(nodes.get(i / 3), Operation.Set.of(key, Bytes.utf8("v")), Ack.QUORUM);
        cluster.ask(nodes.get(i % 3), Operation.Delete.of(key), Ack.QUORUM);
      }
      world.run(Duration.ofSeconds(2));
      for (int i = 0; i < 9; i++) {
        assertThat(cluster.ask(nodes.get(0), new Operation.Get(Key.utf8("k" + i)), Ack.ONE))
            .as("set at node %d, and deleted at node %d", i / 3 + 1, i % 3 + 1)
            .isInstanceOf(Result.Missing.class);
      }
    }
  }

  @Test
  void hashThatAQuorumHasIsDeletedWithAllFields() {
    try (LeaderlessCluster cluster = new LeaderlessCluster(LeaderlessRun.of(2))) {
      World world = cluster.world();
      world.network().profile(NEAR);
      world.run(Duration.ofSeconds(2));
      List<SimNode> nodes = world.nodes();
      List<Element> fields =
          Stream.of("a", "b", "c")
              .map(name -> new Element(Bytes.utf8(name), Bytes.utf8("v")))
              .toList();
      for (int i = 0; i < 9; i++) {
        Key key = Key.utf8("k" + i);
        Step put = new Step.Alter(key, CollectionType.HASH, new ElementEdit.Put(fields, true));
        Operation set = new Operation.Steps(List.of(), List.of(put));
        cluster.ask(nodes.get(i / 3), set, Ack.QUORUM);
        cluster.ask(nodes.get(i % 3), Operation.Delete.of(key), Ack.QUORUM);
      }
      world.run(Duration.ofSeconds(2));
      for (int i = 0; i < 9; i++) {
        assertThat(cluster.ask(nodes.get(0), new Operation.Contains(Key.utf8("k" + i)), Ack.ONE))
            .as("set at node %d, and deleted at node %d", i / 3 + 1, i % 3 + 1)
            .isInstanceOf(Result.Missing.class);
      }
    }
  }
}
