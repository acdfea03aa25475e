package dev.memdi.cli.migration;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Stands in for a Redis with the search module. A connection that begins with {@code FT._LIST} goes
 * to one local server, and all others go to another.
 */
final class SearchProxy implements AutoCloseable {
  private static final byte[] LIST_START = "*1\r\n$8\r\nFT.".getBytes(StandardCharsets.US_ASCII);

  private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());

  SearchProxy(int redisPort, int searchPort) throws IOException {
    Thread.startVirtualThread(() -> serve(redisPort, searchPort));
  }

  String url() {
    return "redis://127.0.0.1:" + listener.getLocalPort();
  }

  private void serve(int redisPort, int searchPort) {
    try (Socket client = listener.accept()) {
      Thread.startVirtualThread(() -> serve(redisPort, searchPort));
      byte[] start = client.getInputStream().readNBytes(LIST_START.length);
      try (Socket server =
          new Socket(
              listener.getInetAddress(),
              Arrays.equals(start, LIST_START) ? searchPort : redisPort)) {
        server.getOutputStream().write(start);
        Thread.startVirtualThread(() -> forward(server, client));
        forward(client, server);
      }
    } catch (IOException e) {
      // the proxy or the connection is closed
    }
  }

  private static void forward(Socket from, Socket to) {
    try (to) {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException e) {
      // the other direction has ended
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
