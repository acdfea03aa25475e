package dev.memdi.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.Ports;
import dev.memdi.cluster.discovery.Joining;
import dev.memdi.config.Address;
import dev.memdi.testing.LogLines;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.event.Level;

/**
 * Seeds whose ports are open, but that answer nothing, like processes on a machine that is far too
 * busy. They may be in a cluster.
 */
@Timeout(120)
@Tag("cluster")
@Tag("long")
class SilentSeedsTest {
  private final List<ServerSocket> silent = new ArrayList<>();
  private final List<ActorTestKit> nodes = new ArrayList<>();

  @AfterEach
  void stop() throws IOException {
    nodes.forEach(ActorTestKit::shutdownTestKit);
    for (ServerSocket socket : silent) {
      socket.close();
    }
  }

  @Test
  void theFirstSeedStartsNoClusterBecauseTheOthersAreSilent() {
    int port = Ports.free();
    List<Address> seeds = List.of(at(port), silentSeed(), silentSeed());

    LogLines.enableInfo(Joining.class);
    ActorTestKit first = start(port, seeds);

    LoggingTestKit.empty()
        .withLogLevel(Level.INFO)
        .withMessageContains("has been waiting to join for 1")
        .expect(first.system(), () -> null);
    assertThat(Cluster.get(first.system()).selfMember().status()).isEqualTo(MemberStatus.removed());
  }

  @Test
  void theFirstSeedStartsAClusterIfOnlyOneOfTwoOthersIsSilent() {
    int port = Ports.free();
    int other = Ports.free();
    List<Address> seeds = List.of(at(port), silentSeed(), at(other));

    ActorTestKit second = start(other, seeds);
    start(port, seeds);

    second
        .createTestProbe()
        .awaitAssert(
            Duration.ofSeconds(60),
            () -> assertThat(Cluster.get(second.system()).state().members().size()).isEqualTo(2));
  }

  private Address silentSeed() {
    try {
      ServerSocket socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
      silent.add(socket);
      return at(socket.getLocalPort());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Address at(int port) {
    return new Address("127.0.0.1", port);
  }

  private ActorTestKit start(int port, List<Address> seeds) {
    ActorTestKit node =
        ActorTestKit.create(
            "memdi",
            ConfigFactory.load(
                ConfigFactory.parseString(FastScheduler.SETTING)
                    .withFallback(
                        ConfigFactory.parseMap(
                            Map.of(
                                "memdi.cluster.port", port,
                                "pekko.cluster.seed-node-timeout", "3s",
                                "pekko.actor.testkit.typed.filter-leeway", "60s",
                                "pekko.coordinated-shutdown.exit-jvm", "off",
                                "pekko.coordinated-shutdown.run-by-jvm-shutdown-hook", "off",
                                "pekko.coordinated-shutdown.run-by-actor-system-terminate", "off")))
                    .withFallback(ConfigFactory.parseResources("memdi-server.conf"))));
    nodes.add(node);
    node.spawn(Joining.create(new FastClock(), seeds, 3));
    return node;
  }
}
