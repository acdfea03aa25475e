package dev.memdi.link;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;

/** Event loops of Netty 4.2 that check the network often. */
final class IoLoopGroup extends MultiThreadIoEventLoopGroup {
  /** The longest time that tasks may run before the network is checked again. */
  private static final long MAX_RUN_MILLIS = 2;

  private static final class Loop extends SingleThreadIoEventLoop {
    Loop(IoEventLoopGroup parent, Executor executor, IoHandlerFactory handler) {
      super(
          parent,
          executor,
          handler,
          Integer.MAX_VALUE,
          RejectedExecutionHandlers.reject(),
          MAX_RUN_MILLIS);
    }

    @Override
    public void execute(Runnable task) {
      super.execute(GuardedTask.of(task));
    }

    @Override
    public ChannelFuture register(Channel channel) {
      if (channel instanceof SocketChannel) {
        channel.config().setAllocator(LoggingAllocator.INSTANCE);
      }
      return super.register(channel);
    }
  }

  private IoLoopGroup(int threads, ThreadFactory factory, IoHandlerFactory handler) {
    super(threads, factory, handler);
  }

  static EventLoopGroup create(int threads, ThreadFactory factory) {
    return new IoLoopGroup(
        threads,
        factory,
        Epoll.isAvailable() ? LastingEpoll.newFactory() : NioIoHandler.newFactory());
  }

  @Override
  protected IoEventLoop newChild(Executor executor, IoHandlerFactory handler, Object... unused) {
    return new Loop(this, executor, handler);
  }
}
