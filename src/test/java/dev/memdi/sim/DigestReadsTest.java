package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Consistency;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.codec.Allowance;
import dev.memdi.leaderless.Partition;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.sim.engine.LinkProfile;
import dev.memdi.sim.engine.PacketFate;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Quorum reads whose nodes first compare digests. */
class DigestReadsTest {
  private static final Key KEY = Key.utf8("a");

  private static final LinkProfile SLOW =
      LinkProfile.PERFECT.withDelay(Duration.ofMillis(300), Duration.ofMillis(300));

  private static final LeaderlessRules COMPARES_NOTHING =
      new LeaderlessRules() {
        @Override
        public boolean countsAsSame(boolean sameDigest) {
          return true;
        }
      };

  private static String read(LeaderlessCluster cluster, SimNode node) {
    Result result = cluster.ask(node, new Operation.Get(KEY), Ack.QUORUM);
    return ((Result.Found) result).value().utf8();
  }

  private static void set(LeaderlessCluster cluster, SimNode node, String value) {
    cluster.ask(node, Operation.Set.of(KEY, Bytes.utf8(value)), Ack.QUORUM);
  }

  /** A write has reached a quorum, but not the node that is read, and the read comes at once. */
  private static String readWhereAWriteIsMissing(LeaderlessRules rules) {
    try (LeaderlessCluster cluster = new LeaderlessCluster(LeaderlessRun.of(2).rules(rules))) {
      World world = cluster.world();
      List<SimNode> nodes = world.nodes();
      world.run(Duration.ofSeconds(2));
      set(cluster, nodes.get(0), "old");
      world.run(Duration.ofSeconds(2));
      nodes.forEach(node -> assertThat(read(cluster, node)).isEqualTo("old"));
      world.network().split(Set.of(nodes.get(2)));
      set(cluster, nodes.get(0), "new");
      world.network().heal();
      return read(cluster, nodes.get(2));
    }
  }

  @Test
  void readSeesWhatAQuorumHas() {
    assertThat(readWhereAWriteIsMissing(LeaderlessRules.SOUND)).isEqualTo("new");
    assertThat(readWhereAWriteIsMissing(COMPARES_NOTHING)).as("a wrong answer").isEqualTo("old");
  }

  @Test
  void replicasThatAreAlikeSendNoValues() {
    try (LeaderlessCluster cluster = new LeaderlessCluster(LeaderlessRun.of(2))) {
      World world = cluster.world();
      List<SimNode> nodes = world.nodes();
      world.run(Duration.ofSeconds(2));
      set(cluster, nodes.get(0), "v".repeat(100_000));
      world.run(Duration.ofSeconds(2));
      nodes.forEach(node -> read(cluster, node));
      world.run(Duration.ofSeconds(2));
      long before = world.network().count(PacketFate.SENT);
      read(cluster, nodes.get(0));
      assertThat(world.network().count(PacketFate.SENT) - before).as("messages").isEqualTo(2);
    }
  }

  /** The rounds end with a late replica, with a prompt one, and with a late one again. */
  @Test
  void onlyAFewLargeReadsWaitWithoutAReservation() {
    try (LeaderlessCluster cluster = new LeaderlessCluster(LeaderlessRun.of(2).checkedAtItsEnd())) {
      World world = cluster.world();
      SimNode reader = world.nodes().getFirst();
      List<SimNode> others = world.nodes().subList(1, 3);
      Request get =
          new Request(
              new Operation.Get(KEY), Ack.QUORUM, Consistency.QUORUM, Duration.ofSeconds(5));
      world.run(Duration.ofSeconds(2));
      set(cluster, reader, "v".repeat(100_000));
      world.run(Duration.ofSeconds(2));
      world.nodes().forEach(node -> read(cluster, node));

      for (boolean isLate : List.of(true, false, true)) {
        world.run(Duration.ofSeconds(2));
        others.forEach(SimNode::pause);
        List<Outcome> outcomes = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
          cluster.replica(reader).submit(new Partition.Submit(get, outcomes::add, true));
        }
        world.run(Duration.ofMillis(10));

        assertThat(outcomes).allMatch(outcome -> Allowance.excess(outcome) != null);
        assertThat(200 - outcomes.size()).as("reads that wait with 100 kB").isBetween(40, 44);
        world.run(isLate ? Duration.ofMillis(100) : Duration.ZERO);
        others.forEach(SimNode::resume);
        world.run(Duration.ofSeconds(1));
        assertThat(outcomes).hasSize(200);
      }
    }
  }

  /** A node hears of the key of a hash before it has any of its fields. */
  @Test
  void hashThatAQuorumHasExists() {
    try (LeaderlessCluster cluster = new LeaderlessCluster(LeaderlessRun.of(2))) {
      World world = cluster.world();
      List<SimNode> nodes = world.nodes();
      world.run(Duration.ofSeconds(2));
      world.network().profile(nodes.get(0), nodes.get(2), SLOW);
      ElementEdit put =
          new ElementEdit.Put(List.of(new Element(Bytes.utf8("f"), Bytes.utf8("v"))), true);
      Step step = new Step.Alter(KEY, CollectionType.HASH, put);
      cluster.ask(nodes.get(0), new Operation.Steps(List.of(), List.of(step)), Ack.QUORUM);
      for (int i = 0; i < 3; i++) {
        assertThat(cluster.ask(nodes.get(2), new Operation.Contains(KEY), Ack.QUORUM))
            .isInstanceOf(Result.Found.class);
      }
    }
  }
}
