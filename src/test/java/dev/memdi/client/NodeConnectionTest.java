package dev.memdi.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.tls.TestCertificates;
import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.net.ServerSocketFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a connection makes of a node that does not answer. The time is that of the test. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
class NodeConnectionTest {
  private static final Key KEY = Key.utf8("k");
  private static final long MILLI = 1_000_000;

  /** More than the buffers of the system take. */
  private static final Bytes LARGE = Bytes.wrap(new byte[32 << 20]);

  /** Closes without a word to anybody. */
  private static final class Quiet implements NodeConnection.Listener {
    private final CompletableFuture<NodeConnection> closed = new CompletableFuture<>();

    @Override
    public void moved(PendingCall call) {}

    @Override
    public void returned(List<PendingCall> calls) {}

    @Override
    public void closed(NodeConnection connection) {
      closed.complete(connection);
    }
  }

  private static NodeConnection connect(
      SilentNode node, String scheme, SSLContext tls, NodeConnection.Listener listener)
      throws Exception {
    ClientUrl url = ClientUrl.parse(scheme + node.address());
    return NodeConnection.of(NodeSocket.open(node.address(), url, tls), listener);
  }

  private static CompletableFuture<Outcome> execute(NodeConnection connection, Operation what) {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    Request request =
        new Request(what, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(5));
    assertThat(
            connection.execute(
                new PendingRequest(
                    "default", 0, request, Optional.empty(), outcome::complete, System.nanoTime())))
        .isTrue();
    return outcome;
  }

  /** The thread that sends is blocked in the socket, so the node never gets a PING either. */
  @Test
  void nodeThatTakesNothingStaysSilentWhenItsCallsHaveExpired() throws Exception {
    try (SilentNode node = new SilentNode(ServerSocketFactory.getDefault())) {
      Quiet listener = new Quiet();
      NodeConnection connection = connect(node, "memdi://", SSLContext.getDefault(), listener);
      long begun = System.nanoTime();
      connection.tick(begun);
      CompletableFuture<Outcome> write = execute(connection, Operation.Set.of(KEY, LARGE));
      assertThat(node.client().getInputStream().read()).as("it is being sent").isEqualTo('*');
      for (int at = 0; at < 20_000 && !listener.closed.isDone(); at += 50) {
        connection.tick(begun + at * MILLI);
        assertThat(connection.isResponsive()).as("after %d ms", at).isEqualTo(at < 500);
      }
      assertThat(write.get()).isInstanceOf(Outcome.Unknown.class);
      assertThat(listener.closed).isDone();
    }
  }

  @Test
  void closingDoesNotWaitForANodeThatTakesNothing() throws Exception {
    TestCertificates certificates = TestCertificates.create();
    ServerSocketFactory sockets =
        certificates.client(TestCertificates.NODE).getServerSocketFactory();
    try (SilentNode node = new SilentNode(sockets)) {
      NodeConnection connection = connect(node, "memdis://", certificates.client(), new Quiet());
      Socket client = node.client();
      CompletableFuture<Outcome> write = execute(connection, Operation.Set.of(KEY, LARGE));
      assertThat(client.getInputStream().read()).as("it is being sent").isEqualTo('*');
      connection.close("the test wants it");
      assertThat(write.get(10, TimeUnit.SECONDS)).isInstanceOf(Outcome.Unknown.class);
    }
  }

  @Test
  @Tag("long")
  void clientWaitsWhileTheNodeChecksItsPassword() throws Exception {
    try (SilentNode node =
        new SilentNode(ServerSocketFactory.getDefault(), Duration.ofMillis(2500))) {
      ClientUrl url = ClientUrl.parse("memdi://ada:horse@" + node.address());
      NodeSocket.Opened opened = NodeSocket.open(node.address(), url, SSLContext.getDefault());
      opened.socket().close();
      assertThat(opened.map().keyspace()).isEqualTo("default");
    }
  }

  @Test
  void requestThatCannotBeSentFailsAlone() throws Exception {
    try (SilentNode node = new SilentNode(ServerSocketFactory.getDefault())) {
      Quiet listener = new Quiet();
      NodeConnection connection = connect(node, "memdi://", SSLContext.getDefault(), listener);
      CompletableFuture<Outcome> other = execute(connection, Operation.Set.of(KEY, Bytes.EMPTY));
      assertThat(execute(connection, Operation.Set.of(KEY, nothing())).get())
          .isInstanceOf(Outcome.Refused.class);
      assertThat(other).isNotDone();
      assertThat(listener.closed).isNotDone();
    }
  }

  /**
   * The limit for an argument may fall while the node runs, and a longer one ends the connection.
   */
  @Test
  void largeValueIsSentInShortArguments() throws Exception {
    try (SilentNode node = new SilentNode(ServerSocketFactory.getDefault())) {
      NodeConnection connection = connect(node, "memdi://", SSLContext.getDefault(), new Quiet());
      var _ = execute(connection, Operation.Set.of(KEY, LARGE));
      BufferedReader lines =
          new BufferedReader(
              new InputStreamReader(node.client().getInputStream(), StandardCharsets.ISO_8859_1));
      assertThat(lines.lines().limit(6)).endsWith("$5", "MEMDI", "$2", "DO", "$65536");
    }
  }

  @Test
  void largeRequestDoesNotOvertakeASmallOne() throws Exception {
    try (SilentNode node = new SilentNode(ServerSocketFactory.getDefault())) {
      NodeConnection connection = connect(node, "memdi://", SSLContext.getDefault(), new Quiet());
      var _ = execute(connection, Operation.Set.of(KEY, LARGE));
      InputStream received = node.client().getInputStream();
      assertThat(received.read()).as("the next two wait, and go together").isEqualTo('*');

      var _ = execute(connection, Operation.Set.of(KEY, Bytes.utf8("first")));
      var _ = execute(connection, Operation.Set.of(KEY, Bytes.utf8("second".repeat(20_000))));

      var lines = new BufferedReader(new InputStreamReader(received, StandardCharsets.ISO_8859_1));
      assertThat(lines.lines().filter(it -> it.matches("(?s).*(first|second).*")).findFirst())
          .hasValueSatisfying(line -> assertThat(line.contains("first")).isTrue());
    }
  }

  @SuppressWarnings("NullAway") // callers without that check pass it by mistake
  private static Bytes nothing() {
    return null;
  }

  @Test
  @Tag("long")
  void connectionIsNotIdleWhileItSendsACall() throws Exception {
    try (SilentNode node = new SilentNode(ServerSocketFactory.getDefault())) {
      for (int round = 0; round < 100; round++) {
        NodeConnection connection = connect(node, "memdi://", SSLContext.getDefault(), new Quiet());
        try (Socket client = node.client()) {
          var _ = execute(connection, new Operation.Get(KEY));
          do {
            assertThat(IntStream.range(0, 100).anyMatch(_ -> connection.isIdle())).isFalse();
          } while (client.getInputStream().available() == 0);
        }
      }
    }
  }

  /** A large answer takes long on a slow link. */
  @Test
  void nodeThatIsSendingAnAnswerIsNotSilent() throws Exception {
    try (SilentNode node = new SilentNode(ServerSocketFactory.getDefault())) {
      NodeConnection connection = connect(node, "memdi://", SSLContext.getDefault(), new Quiet());
      long begun = System.nanoTime();
      connection.tick(begun);
      var _ = execute(connection, new Operation.Get(KEY));
      connection.tick(begun + 500 * MILLI);
      assertThat(connection.isResponsive()).isFalse();
      node.client()
          .getOutputStream()
          .write(">2\r\n$5\r\nmemdi\r\n$1000\r\nbegins".getBytes(StandardCharsets.US_ASCII));
      while (!connection.isResponsive()) {
        connection.tick(begun + 500 * MILLI);
      }
    }
  }
}
