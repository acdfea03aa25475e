package dev.memdi.client;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.EvictionPolicy;
import dev.memdi.client.protocol.ClusterMap;
import dev.memdi.client.protocol.RequestOptions;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import javax.net.ServerSocketFactory;

/** Accepts clients like a node, and then neither reads nor says anything by itself. */
final class SilentNode implements AutoCloseable {
  private static final RequestOptions DEFAULTS =
      new RequestOptions(
          Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(5), /* waits= */ false);

  private final ServerSocket listener;
  private final Duration authentication;
  private final BlockingQueue<Socket> accepted = new LinkedBlockingQueue<>();

  SilentNode(ServerSocketFactory sockets) {
    this(sockets, Duration.ZERO);
  }

  /** A node that takes the time {@code authentication} to accept a client. */
  SilentNode(ServerSocketFactory sockets, Duration authentication) {
    this.authentication = authentication;
    try {
      this.listener = sockets.createServerSocket(0, 50, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Thread.ofVirtual().start(this::accept);
  }

  NodeAddress address() {
    return new NodeAddress("127.0.0.1", listener.getLocalPort());
  }

  /** Waits for the next client. */
  Socket client() throws InterruptedException {
    return accepted.take();
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        greet(client);
        accepted.add(client);
      }
    } catch (IOException | InterruptedException e) {
      // the test is over
    }
  }

  private void greet(Socket client) throws IOException, InterruptedException {
    RespReader in = new RespReader(client.getInputStream()::read, StandardCharsets.UTF_8);
    OutputStream out = client.getOutputStream();
    in.next();
    Thread.sleep(authentication);
    out.write(FixedAnswerNode.helloOf("0.6.0"));
    in.next();
    ClusterMap.Node self = new ClusterMap.Node("silent", "127.0.0.1", listener.getLocalPort());
    Bytes map =
        new ClusterMap(
                "default",
                DEFAULTS,
                1 << 26,
                1 << 26,
                "silent",
                List.of(self),
                List.of("silent"),
                Optional.empty(),
                false,
                Optional.of(new ClusterMap.Storage(Durability.MEMORY, EvictionPolicy.NOEVICTION)))
            .toBytes();
    out.write(("$" + map.length() + "\r\n").getBytes(StandardCharsets.US_ASCII));
    out.write(map.array(), 0, map.length());
    out.write("\r\n".getBytes(StandardCharsets.US_ASCII));
    out.flush();
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket client : accepted) {
      client.close();
    }
  }
}
