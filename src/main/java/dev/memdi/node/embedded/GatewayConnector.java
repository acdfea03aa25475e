package dev.memdi.node.embedded;

import dev.memdi.access.Caller;
import dev.memdi.access.Origin;
import dev.memdi.access.User;
import dev.memdi.admin.RedisGateway;
import dev.memdi.api.Bytes;
import dev.memdi.client.NodeSocket;
import dev.memdi.client.NotConnectedException;
import dev.memdi.client.RedisConnections;
import dev.memdi.config.Settings;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Connects the Java API to the Redis server in this JVM, which needs no port for that.
 *
 * @param keyspace the keyspace of a new connection
 */
public record GatewayConnector(RedisGateway gateway, String keyspace)
    implements RedisConnections.Connector {
  /** The application has all permissions at its own node, as it has for keys. */
  private static final Caller APPLICATION = new Caller(Origin.EMBEDDED, () -> User.ANYBODY);

  /** Returns the connections of a node, which end with its actor system. */
  public static RedisConnections connections(ActorSystem<?> system, Settings settings) {
    RedisConnections connections =
        new RedisConnections(
            new GatewayConnector(RedisGateway.of(system), settings.node().resp().keyspace()));
    var _ = system.getWhenTerminated().thenRun(() -> connections.close("the node has stopped"));
    return connections;
  }

  @Override
  public NodeSocket open(int failures) throws IOException, NotConnectedException {
    Replies replies = new Replies();
    RedisGateway.Connection connection =
        gateway
            .server()
            .orElseThrow(() -> new IOException("this node runs no Redis commands"))
            .connect(APPLICATION, keyspace, 0, Bytes.EMPTY, replies::offer, replies::close);
    OutputStream requests =
        new OutputStream() {
          @Override
          public void write(int single) {
            write(new byte[] {(byte) single}, 0, 1);
          }

          @Override
          public void write(byte[] bytes, int from, int length) {
            connection.send(Bytes.copyOf(bytes, from, from + length));
          }
        };
    return NodeSocket.over(
        replies,
        requests,
        () -> {
          connection.close();
          replies.close(); // the server's thread may have stopped
        });
  }

  /** Passes the replies from the server's thread, which must not wait, to one reader. */
  private static final class Replies extends InputStream {
    private static final long MAX_UNREAD_BYTES = 256 << 20;

    private final BlockingQueue<byte[]> pieces = new LinkedBlockingQueue<>(); // empty at the end
    private final AtomicLong unread = new AtomicLong();
    private ByteBuffer current = ByteBuffer.allocate(0);
    private boolean isFull;

    /** After one piece is refused, all later ones are too: the replies never have a hole. */
    boolean offer(byte[] piece) {
      isFull |= unread.getAndAdd(piece.length) > MAX_UNREAD_BYTES;
      return !isFull && (piece.length == 0 || pieces.add(piece));
    }

    @Override
    public int read() throws IOException {
      byte[] single = new byte[1];
      return read(single, 0, 1) < 0 ? -1 : single[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int from, int length) throws IOException {
      try {
        current = current.hasRemaining() ? current : ByteBuffer.wrap(pieces.take());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException();
      }
      if (!current.hasRemaining()) {
        close(); // for the next read
        return -1;
      }
      int count = Math.min(length, current.remaining());
      current.get(bytes, from, count);
      unread.addAndGet(-count);
      return count;
    }

    @Override
    public void close() {
      pieces.add(new byte[0]);
    }
  }
}
