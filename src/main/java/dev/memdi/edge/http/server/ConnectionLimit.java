package dev.memdi.edge.http.server;

import dev.memdi.config.OpenFiles;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the number of open connections. Further connections wait in the backlog, or are closed
 * while the process has too few file descriptors left. Belongs to the listening channel, and counts
 * on its event loop only.
 */
final class ConnectionLimit extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimit.class);

  private final int max;
  private final AtomicInteger taken = new AtomicInteger();
  private volatile boolean outOfFiles;

  /** The channel must pass on each connection before it accepts the next. */
  ConnectionLimit(int max) {
    this.max = max;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object connection) {
    Channel listening = context.channel();
    if (!OpenFiles.OF_PROCESS.haveCapacityForClient()) {
      ((Channel) connection).unsafe().closeForcibly();
      if (!outOfFiles) { // log once, until connections are accepted again
        LOG.warn("closing new connections: too few file descriptors are left (raise ulimit -n)");
      }
      outOfFiles = true;
      return;
    }
    outOfFiles = false;
    count(listening, 1);
    ((Channel) connection)
        .closeFuture()
        .addListener(closed -> listening.eventLoop().execute(() -> count(listening, -1)));
    context.fireChannelRead(connection);
  }

  /** Whether a new client would wait or be rejected. Any thread may ask. */
  boolean isReached() {
    return taken.get() >= max || (outOfFiles && !OpenFiles.OF_PROCESS.haveCapacityForClient());
  }

  private void count(Channel listening, int more) {
    taken.addAndGet(more);
    listening.config().setAutoRead(taken.get() < max);
  }
}
