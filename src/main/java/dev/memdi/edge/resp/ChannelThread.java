package dev.memdi.edge.resp;

import io.netty.channel.ChannelHandlerContext;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes work to the thread of a channel, which owns the state of its connection. */
final class ChannelThread {
  private static final Logger LOG = LoggerFactory.getLogger(ChannelThread.class);

  /** Equal for the channels of one thread. */
  private record OfLoop(Executor loop) implements Executor {
    @Override
    public void execute(Runnable work) {
      onThread(loop, work);
    }
  }

  private ChannelThread() {}

  static Executor of(ChannelHandlerContext context) {
    return new OfLoop(context.executor());
  }

  /** Runs {@code work} on the channel's thread; drops it if the server has stopped. */
  static void onThread(ChannelHandlerContext context, Runnable work) {
    onThread(context.executor(), work);
  }

  static void onThread(Executor loop, Runnable work) {
    try {
      loop.execute(work);
    } catch (RejectedExecutionException e) {
      LOG.debug("dropped a reply, since the server has stopped", e);
    }
  }
}
