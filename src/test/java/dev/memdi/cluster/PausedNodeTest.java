package dev.memdi.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.Ports;
import dev.memdi.cluster.transport.ActorLocator;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A node whose process is paused: its system accepts connections, but nobody answers. By default,
 * Pekko gives up after 20 s and drops the messages. Now and then it then quarantines the node.
 */
@Tag("cluster")
@Tag("long")
class PausedNodeTest {
  private static final Duration LONGER_THAN_PEKKO_WAITS = Duration.ofSeconds(21);
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private final CountDownLatch resumed = new CountDownLatch(1);
  private final ServerSocket front = new ServerSocket(0, 50, LOOPBACK);
  private final int back = Ports.free();
  private final ActorTestKit here = ActorTestKit.create("memdi", config(0, 0));
  private final ActorTestKit paused =
      ActorTestKit.create("memdi", config(front.getLocalPort(), back));

  PausedNodeTest() throws IOException {}

  private static Config config(int port, int bindPort) {
    return ConfigFactory.parseString(
            """
            include classpath("memdi-cluster.conf")
            pekko.actor.provider = remote
            pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
            pekko.remote.artery.bind { hostname = "127.0.0.1", port = %d }
            pekko.loglevel = ERROR
            %s
            """
                .formatted(port, bindPort, FastScheduler.SETTING))
        .withFallback(ConfigFactory.load())
        .resolve();
  }

  @AfterEach
  void stop() throws IOException {
    resumed.countDown();
    front.close();
    here.shutdownTestKit();
    paused.shutdownTestKit();
  }

  /** Accepts connections, and passes them on as soon as the node has resumed. */
  private void accept() {
    while (!front.isClosed()) {
      try {
        Socket from = front.accept();
        Thread.startVirtualThread(() -> {
          try (from;
              Socket to = new Socket(LOOPBACK, back)) {
            resumed.await();
            from.getInputStream().transferTo(to.getOutputStream());
          } catch (IOException | InterruptedException e) {
            // the test is over
          }
        });
      } catch (IOException e) {
        return; // the test is over
      }
    }
  }

  @Test
  void messagesWaitForIt() throws InterruptedException {
    Thread.startVirtualThread(this::accept);
    TestProbe<String> receiver = paused.createTestProbe("receiver", String.class);
    String path = receiver.getRef().path().toStringWithoutAddress();

    new ActorLocator(here.system())
        .actorAt("127.0.0.1:" + front.getLocalPort(), path)
        .tell("hello");
    receiver.expectNoMessage(LONGER_THAN_PEKKO_WAITS.dividedBy(FastScheduler.TIMES));
    resumed.countDown();

    receiver.expectMessage(Duration.ofSeconds(30), "hello");
  }

  /** An application may have Pekko's own scheduler, which refuses what is too many ticks away. */
  @Test
  void schedulerWithTheShortestTickCanWaitForSoLong() {
    ActorTestKit application =
        ActorTestKit.create(
            "application",
            ConfigFactory.parseString(
                    """
                    pekko.scheduler.implementation = org.apache.pekko.actor.LightArrayRevolverScheduler
                    pekko.scheduler.tick-duration = 1ms
                    """)
                .withFallback(config(0, 0)));
    try {
      Duration timeout =
          application
              .system()
              .settings()
              .config()
              .getDuration("pekko.remote.artery.advanced.handshake-timeout");
      assertThat(
              application
                  .system()
                  .scheduler()
                  .scheduleOnce(timeout, () -> {}, application.system().executionContext())
                  .cancel())
          .isTrue();
    } finally {
      application.shutdownTestKit();
    }
  }
}
