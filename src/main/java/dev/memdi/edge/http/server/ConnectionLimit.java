package dev.memdi.edge.http.server;

import dev.memdi.config.OpenFiles;
import dev.memdi.memory.ChildAccount;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AttributeKey;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the open connections by their number, their memory and the file descriptors. It marks
 * further ones as surplus, and a {@link SurplusConnection} answers these. Belongs to the listening
 * channel.
 */
final class ConnectionLimit extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimit.class);
  private static final AttributeKey<Boolean> SURPLUS =
      AttributeKey.valueOf(ConnectionLimit.class, "surplus");

  /** Operators must get in while other protocols hold all memory for connections. */
  private static final int GUARANTEED = 128;

  /** Surplus connections may take this many of the reserved file descriptors. */
  private static final int MAX_WITHOUT_FILES = 16;

  private final int max;
  private final ChildAccount memory;
  private final AtomicInteger taken = new AtomicInteger();
  private final AtomicInteger withoutFiles = new AtomicInteger();
  private volatile boolean rejecting;
  private long nextWarning = System.nanoTime();

  ConnectionLimit(int max, ChildAccount memory) {
    this.max = max;
    this.memory = memory;
  }

  static boolean isSurplus(Channel connection) {
    return connection.hasAttr(SURPLUS);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object accepted) {
    Channel connection = (Channel) accepted;
    if (!OpenFiles.OF_PROCESS.haveCapacityForClient()) {
      reject(connection, "too few file descriptors are left (raise ulimit -n)");
      if (withoutFiles.get() >= MAX_WITHOUT_FILES) {
        connection.unsafe().closeForcibly();
        return;
      }
      count(connection, withoutFiles);
    } else if (taken.get() >= max) {
      reject(connection, "the limit is reached (pekko.http.server.max-connections)");
    } else if (lacksMemory()) {
      memory.refused();
      reject(connection, "the memory for connections is full (raise -Xmx)");
    } else {
      rejecting = false;
      count(connection, taken);
    }
    context.fireChannelRead(connection);
  }

  private boolean lacksMemory() {
    return taken.get() >= GUARANTEED && !memory.fits(ConnectionStreams.IDLE_BYTES);
  }

  private void reject(Channel connection, String why) {
    long now = System.nanoTime();
    if (!rejecting && now - nextWarning >= 0) {
      nextWarning = now + TimeUnit.MINUTES.toNanos(1); // clients at the limit could fill the log
      LOG.warn("rejecting new HTTP clients: {}", why);
    }
    rejecting = true;
    connection.attr(SURPLUS).set(true);
  }

  private static void count(Channel connection, AtomicInteger open) {
    open.incrementAndGet();
    connection.closeFuture().addListener(_ -> open.decrementAndGet());
  }

  /** Whether a new client would be rejected. Any thread may ask. */
  boolean isReached() {
    return taken.get() >= max
        || lacksMemory()
        || (rejecting && !OpenFiles.OF_PROCESS.haveCapacityForClient());
  }
}
