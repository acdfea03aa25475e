package dev.memdi.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.KeyValues;
import dev.memdi.MemdiClient;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import javax.net.ServerSocketFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Which connections a client opens, and which of them it uses. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
class ClientConnectionsTest {
  private static final Key KEY = Key.utf8("k");

  @Test
  void nodeThatIsFullIsPassedOver() throws Exception {
    try (SilentNode node = new SilentNode(ServerSocketFactory.getDefault());
        ServerSocket full = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Thread.startVirtualThread(() -> turnAway(full));
      String url = "memdi://127.0.0.1:%d,%s".formatted(full.getLocalPort(), node.address());
      try (MemdiClient client = MemdiClient.connect(url)) {
        assertThat(client.keyValues()).isNotNull();
      }
    }
  }

  private static void turnAway(ServerSocket listener) {
    try (Socket client = listener.accept()) {
      assertThat(client.getInputStream().read(new byte[1024])).isPositive();
      client
          .getOutputStream()
          .write("-ERR max number of clients reached\r\n".getBytes(StandardCharsets.US_ASCII));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A firewall may have forgotten the connection, while the node is well. */
  @Test
  void newConnectionTakesThePlaceOfASilentOne() throws Exception {
    try (SilentNode node = new SilentNode(ServerSocketFactory.getDefault());
        MemdiClient client = MemdiClient.connect("memdi://" + node.address())) {
      KeyValues store = client.keyValues().within(Duration.ofMinutes(1));
      Socket first = node.client();
      var write = store.set(KEY, Bytes.EMPTY).toCompletableFuture();
      Socket second = node.client();
      var _ = store.get(KEY);
      assertThat(second.getInputStream().read()).isEqualTo('*');
      assertThat(first.getInputStream().read()).isEqualTo('*');
      assertThat(write).as("its answer may still come").isNotDone();
    }
  }
}
