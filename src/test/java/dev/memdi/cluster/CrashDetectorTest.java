package dev.memdi.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.Ports;
import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.ViewNodes;
import dev.memdi.cluster.transport.ProbeConnection;
import dev.memdi.testing.LogLines;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.FishingOutcomes;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
@Tag("cluster")
@Tag("long")
class CrashDetectorTest {
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final NodeId SELF = new NodeId("self", 1);
  private static final NodeId OTHER = new NodeId("other", 1);

  private final TestProbe<NodeId> opened = KIT.createTestProbe(NodeId.class);
  private final TestProbe<NodeId> lost = KIT.createTestProbe(NodeId.class);
  private final TestProbe<NodeId> dead = KIT.createTestProbe(NodeId.class);
  private final List<Socket> open = new ArrayList<>(); // or the garbage collector closes them
  private ServerSocket peer;
  private ActorRef<CrashDetector.Command> lifelines;

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @BeforeEach
  void listen() throws IOException {
    peer = new ServerSocket(Ports.free(), 50, InetAddress.getLoopbackAddress());
    lifelines =
        KIT.spawn(
            CrashDetector.create(
                SELF, new Random(1), opened.ref()::tell, lost.ref()::tell, dead.ref()::tell));
  }

  @AfterEach
  void close() throws IOException {
    KIT.stop(lifelines);
    peer.close();
    for (Socket socket : open) {
      socket.close();
    }
  }

  @Test
  void aClosedConnectionIsALossAndIsMadeAnew() throws IOException {
    view(self(), other());

    peer.accept().close();
    lost.expectMessage(OTHER);

    peer.accept().close();
    lost.expectMessage(OTHER);
  }

  @Test
  void eachNewConnectionIsReported() throws IOException {
    view(self(), other());
    try (Socket _ = peer.accept()) {
      opened.expectMessage(OTHER);
    }
    lost.expectMessage(OTHER);

    open.add(peer.accept());
    opened.expectMessage(OTHER);
  }

  @Test
  void aResetIsALoss() {
    Thread.startVirtualThread(this::resetEveryConnectionAfterAWhile);

    view(self(), other());

    lost.expectMessage(OTHER);
  }

  /**
   * One that is reset at once may never have been open for the other end: hence again and again.
   */
  private void resetEveryConnectionAfterAWhile() {
    try {
      while (true) {
        try (Socket socket = peer.accept()) {
          socket.setSoTimeout(20);
          assertThatThrownBy(socket.getInputStream()::read)
              .isInstanceOf(SocketTimeoutException.class);
          socket.setSoLinger(true, 0);
        }
      }
    } catch (IOException e) {
      // the test is over
    }
  }

  @Test
  void nothingIsEverSaidOnALine() throws IOException {
    view(self(), other());

    try (Socket socket = peer.accept()) {
      view(self());
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    } catch (SocketException e) {
      // Reset: the line was given up before it was known to be open.
      assertThat(e).hasMessage("Connection reset");
    }

    lost.expectNoMessage(Duration.ofMillis(50));
  }

  @Test
  void whatIsSaidOnALineIsNotListenedTo() throws IOException {
    view(self(), other());

    try (Socket socket = peer.accept()) {
      socket.getOutputStream().write(new byte[100_000]);
    }

    lost.expectMessage(OTHER);
  }

  @Test
  void nodeIsDeadIfItsConnectionEndedAndItsPortRefuses() throws IOException {
    view(self(), other());
    Socket line = peer.accept();
    peer.close();
    line.close();

    lost.expectMessage(OTHER);
    dead.expectMessage(OTHER);
    dead.expectMessage(OTHER);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deadNodeIsWarnedOfOnceUnlessItWasLeaving(boolean leaving) throws IOException {
    NodeId id = new NodeId("leaving-" + leaving, 1);
    String address = "127.0.0.1:" + peer.getLocalPort();
    try (LogLines log = new LogLines(CrashDetector.class.getName())) {
      view(self(), ViewNodes.of(id, address, true, leaving));
      Socket connection = peer.accept();
      peer.close();
      connection.close();
      dead.expectMessage(id);
      dead.expectMessage(id);

      assertThat(log.lines())
          .filteredOn(line -> line.contains(id + " (" + address + ") has crashed or was killed"))
          .hasSize(leaving ? 0 : 1);
    }
  }

  /** A firewall's REJECT rule refuses connections to a node that lives. */
  @Test
  void nodeIsNotDeadIfItsPortRefusesButNoConnectionEnded() throws IOException {
    peer.close();

    refusesThrice(() -> view(self(), other()));

    dead.expectNoMessage(Duration.ofMillis(50));
  }

  /** The system resets what a process had not accepted when it ended. */
  @Test
  void nodeIsDeadIfItEndsBeforeItAcceptsTheConnection() throws IOException {
    TestProbe<CrashDetector.Command> overheard = KIT.createTestProbe();
    KIT.stop(lifelines);
    lifelines =
        KIT.spawn(
            Behaviors.monitor(
                CrashDetector.Command.class,
                overheard.ref(),
                CrashDetector.create(
                    SELF, new Random(1), opened.ref()::tell, lost.ref()::tell, dead.ref()::tell)));
    view(self(), other());
    overheard.fishForMessage(
        Duration.ofSeconds(30),
        command ->
            command instanceof CrashDetector.Heard(_, _, ProbeConnection.Event.Opened _)
                ? FishingOutcomes.complete()
                : FishingOutcomes.continueAndIgnore());

    peer.close();

    lost.expectMessage(OTHER);
    dead.expectMessage(OTHER);
  }

  /** The third refusal is where a node would be reported as dead. */
  private static void refusesThrice(Closeable begin) {
    LoggingTestKit.warn("its process was not seen to end")
        .expect(
            KIT.system(),
            () -> {
              try {
                begin.close();
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
              return null;
            });
  }

  @Test
  void aNodeThatListensAgainIsNotDead() throws IOException {
    view(self(), other());
    int port = peer.getLocalPort();
    Socket first = peer.accept();
    peer.close();
    first.close();
    lost.expectMessage(OTHER);
    dead.expectMessage(OTHER);

    try (ServerSocket again = new ServerSocket()) {
      again.setReuseAddress(true);
      again.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      again.accept().close();
    }

    lost.expectMessage(OTHER);
  }

  @Test
  void thereIsNoLineToThisNodeItself() throws IOException {
    peer.setSoTimeout(100);

    view(node(SELF, peer.getLocalPort()));

    assertThat(accepts()).isFalse();
  }

  @Test
  void oneLineIsEnough() throws IOException {
    view(self(), other());
    view(self(), other());
    view(self(), node(OTHER, peer.getLocalPort(), false));

    assertThat(accepts()).isTrue();
    peer.setSoTimeout(100);
    assertThat(accepts()).isFalse();
  }

  private boolean accepts() throws IOException {
    try {
      open.add(peer.accept()); // what is tested is whether there is another
      return true;
    } catch (SocketTimeoutException e) {
      return false;
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 5, 6, 10, 100, Integer.MAX_VALUE})
  void pausesGrowUpToABound(int failures) {
    Random random = new Random(failures);
    long min = Math.min(50L << Math.min(failures, 10), 2500);
    for (int i = 0; i < 100; i++) {
      assertThat(CrashDetector.pause(failures, random))
          .isBetween(Duration.ofMillis(min), Duration.ofMillis(2 * min));
    }
  }

  private void view(ClusterView.Node... nodes) {
    lifelines.tell(new CrashDetector.ViewChanged(new ClusterView(Arrays.asList(nodes))));
  }

  private static ClusterView.Node self() {
    return node(SELF, 1);
  }

  private ClusterView.Node other() {
    return node(OTHER, peer.getLocalPort());
  }

  private static ClusterView.Node node(NodeId id, int port) {
    return node(id, port, true);
  }

  private static ClusterView.Node node(NodeId id, int port, boolean reachable) {
    return ViewNodes.of(id, "127.0.0.1:" + port, reachable, false);
  }
}
