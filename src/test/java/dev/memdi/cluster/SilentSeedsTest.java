package dev.memdi.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.Ports;
import dev.memdi.api.Clock;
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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.apache.pekko.cluster.ConfigValidation;
import org.apache.pekko.cluster.JoinConfigCompatChecker;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.Valid;
import org.apache.pekko.cluster.typed.Cluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.event.Level;
import scala.collection.immutable.Seq;

/**
 * Seeds whose ports are open, but that answer late or never, like processes on a machine that is
 * far too busy. They may be in a cluster.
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

  /** After a pause of the process, Pekko's timers may run before memdi's. */
  @Test
  void theFirstSeedStartsNoClusterBecauseItIsLateItself() {
    int port = Ports.free();
    Clock stopped =
        new Clock() {
          @Override
          public long nanos() {
            return 0;
          }

          @Override
          public long epochMillis() {
            return 0;
          }
        };

    ActorTestKit first = start(port, List.of(at(port), silentSeed(), silentSeed()), stopped, "");

    first.createTestProbe().expectNoMessage(Duration.ofSeconds(5)); // past seed-node-timeout
    assertThat(Cluster.get(first.system()).selfMember().status()).isEqualTo(MemberStatus.removed());
  }

  @Test
  void aNodeJoinsThroughASlowMemberAndLeavesItNoBacklog() {
    int port = Ports.free();
    List<Address> seeds = List.of(at(port));
    String slow =
        "pekko.cluster.configuration-compatibility-check.checkers.slow = \"%s\""
            .formatted(SlowCheck.class.getName());
    ActorTestKit member = start(port, seeds, new FastClock(), slow);

    ActorTestKit second = start(Ports.free(), seeds);

    second
        .createTestProbe()
        .awaitAssert(
            Duration.ofSeconds(20),
            () -> assertThat(Cluster.get(second.system()).state().members().size()).isEqualTo(2));
    new PekkoMembership(member.system()).leave();
    member
        .createTestProbe()
        .awaitAssert(
            Duration.ofSeconds(20),
            () ->
                assertThat(Cluster.get(member.system()).selfMember().status())
                    .isNotEqualTo(MemberStatus.up()));
    assertThat(SlowCheck.RUNS).hasValueBetween(1, 3);
  }

  /** Takes 15 s of the fast clock. Pekko makes it by its name. */
  public static final class SlowCheck extends JoinConfigCompatChecker {
    static final AtomicInteger RUNS = new AtomicInteger();

    @Override
    public Seq<String> requiredKeys() {
      return new KeyspacesCheck().requiredKeys();
    }

    @Override
    public ConfigValidation check(Config theirs, Config ours) {
      RUNS.incrementAndGet();
      long end = System.nanoTime() + Duration.ofMillis(1500).toNanos();
      while (end - System.nanoTime() > 0) {
        LockSupport.parkNanos(end - System.nanoTime());
      }
      return Valid.getInstance();
    }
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
    return start(port, seeds, new FastClock(), "");
  }

  private ActorTestKit start(int port, List<Address> seeds, Clock clock, String settings) {
    ActorTestKit node =
        ActorTestKit.create(
            "memdi",
            ConfigFactory.load(
                ConfigFactory.parseString(FastScheduler.SETTING + "\n" + settings)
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
    node.spawn(Joining.create(clock, seeds, 3));
    return node;
  }
}
