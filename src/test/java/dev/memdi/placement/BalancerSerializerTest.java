package dev.memdi.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.memdi.placement.core.PlacementReport;
import dev.memdi.placement.core.ShardReport;
import dev.memdi.placement.core.Space;
import java.io.NotSerializableException;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class BalancerSerializerTest {
  private static final ActorTestKit KIT = ActorTestKit.create(ConfigFactory.load());

  private final BalancerSerializer serializer =
      new BalancerSerializer(
          (org.apache.pekko.actor.ExtendedActorSystem) Adapter.toClassic(KIT.system()));

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  private void comesBack(Balancer.Remote message) throws NotSerializableException {
    byte[] bytes = serializer.toBinary(message);

    assertThat(serializer.fromBinary(bytes, serializer.manifest(message))).isEqualTo(message);
  }

  @Test
  void messagesComeBack() throws NotSerializableException {
    comesBack(new Balancer.Describe(KIT.createTestProbe(Balancer.Command.class).getRef()));
    comesBack(described(true));
    comesBack(described(false));
  }

  private static Balancer.Described described(boolean isSteady) {
    Space size = new Space(5, 6);
    ShardReport shard =
        new ShardReport(3, 7, size, 1_000, List.of("a", "b"), List.of("a"), 12, isSteady);
    return new Balancer.Described(
        new NodeDescription(
            "east", new Space(50, 60), new PlacementReport("a", size, List.of(shard))));
  }

  @Test
  void reportEndsWithANodeAndAPercentageThatTheLastReleaseReads() throws NotSerializableException {
    byte[] bytes = serializer.toBinary(described(true));
    assertThat(bytes).endsWith(12, 1, 'a', 0);

    bytes[bytes.length - 2] = 'b';
    bytes[bytes.length - 1] = 90;
    assertThat(serializer.fromBinary(bytes, "a2")).isEqualTo(described(true));
  }

  @Test
  void otherManifestsAreRefused() {
    byte[] bytes = serializer.toBinary(described(false));

    assertThatThrownBy(() -> serializer.fromBinary(bytes, "a1"))
        .isInstanceOf(NotSerializableException.class);
  }
}
