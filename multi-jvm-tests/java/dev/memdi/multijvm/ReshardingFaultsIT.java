package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testing.Await;
import dev.memdi.testing.TestProfile;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Nodes are killed in each phase of a resharding, and only started again. The resharding must end,
 * with all keys and exactly the acknowledged payments. The simulator covers each step of the
 * switch, which is too short to aim at. The victims change from phase to phase, and the soak has
 * each victim in each phase.
 */
@Tag("long")
class ReshardingFaultsIT {
  /** Their copy takes some seconds at the lowest rate. */
  private static final NumberedKeys KEYS = new NumberedKeys(12_000, 1_000);

  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(2)
          .withDefaultsOn(new PlainDisks())
          .with("memdi.requests.timeout", "30s")
          .balancingSoon()
          .with("memdi.cluster.leaders", "spread")
          .with("memdi.resharding.drop-after", "3s")
          .preparing(Node::serveResp);

  private enum Victim {
    DRIVER,
    COPIER,
    ALL
  }

  private enum Phase {
    REQUESTED,
    COPYING,
    SWITCHING,
    RETIRED,
    DROPPING,
    CANCELLING
  }

  static IntStream firstVictims() {
    return IntStream.range(0, TestProfile.size(1, Victim.values().length));
  }

  @ParameterizedTest
  @MethodSource("firstVictims")
  void reshardingEndsWithExactSumsWhenNodesAreKilledInAnyPhase(int firstVictim) throws Exception {
    Node node = CLUSTER.nodes().getFirst();
    try (RawRespClient redis = new RawRespClient(node.respPort())) {
      assertThat(redis.call("FLUSHALL")).isEqualTo("+OK");
    }
    KEYS.write(node, 0);
    try (Payments payments = new Payments(CLUSTER.nodes())) {
      for (Phase phase : Phase.values()) {
        Victim victim = Victim.values()[(firstVictim + phase.ordinal()) % Victim.values().length];
        payments.awaitProgress();
        int before = ReshardingCommands.status(node).path("shards").asInt();
        int target = before == 2 ? 3 : 2;
        List<Node> victims = Await.success("the victims", () -> find(victim, node));
        advanceTo(phase, node, target);

        CLUSTER.killAndStart(victims);
        CLUSTER.awaitWhole();
        setRate(node, "64MiB");

        int expected = phase == Phase.CANCELLING ? before : target;
        CLUSTER.nodes().forEach(each -> ReshardingCommands.awaitEnd(each, expected));
        CLUSTER.awaitWhole();
        KEYS.check(node);
      }
      payments.awaitProgress();
      payments.judge();
    }
  }

  /** Only a copy that the test must interrupt is slow. A busy CPU lowers each rate further. */
  private static void setRate(Node node, String rate) throws Exception {
    CatalogCommands.give(node, "PUT", "/cluster/settings/memdi.placement.rate", rate);
  }

  private static void advanceTo(Phase phase, Node node, int target) throws Exception {
    setRate(node, phase == Phase.RETIRED || phase == Phase.DROPPING ? "64MiB" : "1MiB");
    ReshardingCommands.command(node, "reshard", "--shards", "" + target);
    switch (phase) {
      case REQUESTED -> {}
      case COPYING -> awaitCopy(node);
      case SWITCHING -> {
        awaitCopy(node);
        ReshardingCommands.command(node, "freeze"); // holds the switch back
        setRate(node, "64MiB");
        ReshardingCommands.await(
            node, "the end of the copy", it -> it.path("phase").asText().equals("switching"));
        ReshardingCommands.command(node, "thaw");
      }
      case RETIRED ->
          ReshardingCommands.await(node, "the switch", it -> it.path("retiredShards").asInt() > 0);
      case DROPPING ->
          ReshardingCommands.await(
              node,
              "the drop",
              it -> it.path("shards").asInt() == target && it.path("retiredShards").asInt() == 0);
      case CANCELLING -> {
        awaitCopy(node);
        ReshardingCommands.command(node, "reshard", "--cancel");
      }
    }
  }

  private static void awaitCopy(Node node) {
    ReshardingCommands.await(
        node,
        "a part of the copy",
        it -> it.path("phase").asText().equals("copying") && it.path("copiedBytes").asLong() > 0);
  }

  /** The driver runs beside the balancer, and the leader of each old shard copies it. */
  private static List<Node> find(Victim victim, Node witness) throws Exception {
    JsonNode placement = witness.json("/cluster/placement");
    Node driver = named(placement.path("balancer").path("node"));
    return switch (victim) {
      case DRIVER -> List.of(driver);
      case COPIER ->
          List.of(
              witness
                  .cluster()
                  .path("shards")
                  .valueStream()
                  .map(shard -> named(shard.path("leader").path("node")))
                  .filter(leader -> leader != driver)
                  .findFirst()
                  .orElseThrow());
      case ALL -> CLUSTER.nodes();
    };
  }

  private static Node named(JsonNode name) {
    return CLUSTER.nodes().stream()
        .filter(node -> node.name().equals(name.asText()))
        .findFirst()
        .orElseThrow();
  }
}
