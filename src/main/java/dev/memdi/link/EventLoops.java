package dev.memdi.link;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import java.lang.Thread.UncaughtExceptionHandler;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Threads that wait for the network and also run other tasks, such as actors. A task that one of
 * the threads submits runs on the same thread, without a wake-up, unless many tasks wait there.
 * Other tasks are distributed by their hash, so that an actor returns to the same thread.
 */
final class EventLoops extends AbstractExecutorService {
  /** From this many waiting tasks on, it is worth waking another thread. */
  private static final int MUCH_TO_DO = 16;

  private static final class LoopThread extends FastThreadLocalThread {
    private final EventLoops owner;

    LoopThread(EventLoops owner, Runnable body, String name) {
      super(body, name);
      this.owner = owner;
    }
  }

  private final AtomicInteger started = new AtomicInteger();
  private final EventLoopGroup group;
  private final List<SingleThreadEventExecutor> loops = new ArrayList<>();

  /**
   * @param errors receives every {@link Error} that a task throws
   */
  EventLoops(int threads, String name, UncaughtExceptionHandler errors) {
    group =
        createGroup(
            threads,
            body -> {
              Thread thread = new LoopThread(this, body, name + "-" + started.getAndIncrement());
              thread.setUncaughtExceptionHandler(errors);
              return thread;
            });
    group.forEach(loop -> loops.add((SingleThreadEventExecutor) loop));
  }

  /** memdi includes Netty 4.2, but an application may pin 4.1, as Spring Boot 3 does. */
  private static EventLoopGroup createGroup(int threads, ThreadFactory factory) {
    return hasIoEventLoops() ? IoLoopGroup.create(threads, factory) : older(threads, factory);
  }

  private static boolean hasIoEventLoops() {
    try {
      Class.forName("io.netty.channel.IoEventLoopGroup", false, Epoll.class.getClassLoader());
      return true;
    } catch (ClassNotFoundException e) {
      return false;
    }
  }

  /**
   * Has two returns, because the common type of a conditional expression would be one that Netty
   * 4.1 lacks, and the JVM could not verify the class.
   */
  @SuppressWarnings("deprecation") // Netty 4.1 has no others
  private static EventLoopGroup older(int threads, ThreadFactory factory) {
    if (Epoll.isAvailable()) {
      return new EpollEventLoopGroup(threads, factory);
    }
    return new NioEventLoopGroup(threads, factory);
  }

  /** The event loops to which the calling thread belongs. */
  static Optional<EventLoops> ofThisThread() {
    return Thread.currentThread() instanceof LoopThread thread
        ? Optional.of(thread.owner)
        : Optional.empty();
  }

  /**
   * Runs a task just before the loop checks the network again. By then, all shards have handled
   * what has arrived, and what they have sent each other.
   */
  static void atEndOfTurn(EventLoop loop, Runnable task) {
    if (loop instanceof SingleThreadEventLoop own) {
      own.executeAfterEventLoopIteration(GuardedTask.of(task));
    } else {
      loop.execute(task);
    }
  }

  /** The loop of the calling thread, if it is one. */
  static Optional<EventLoop> current() {
    return ofThisThread().map(loops -> (EventLoop) loops.ofCaller());
  }

  /** The event loops for channels, which are distributed over them. */
  EventLoopGroup group() {
    return group;
  }

  static Class<? extends SocketChannel> channel() {
    return Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class;
  }

  static Class<? extends ServerSocketChannel> serverChannel() {
    return Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
  }

  @Override
  public void execute(Runnable task) {
    SingleThreadEventExecutor home =
        loops.get(Math.floorMod(spread(task.hashCode()), loops.size()));
    if (loops.size() > 1
        && Thread.currentThread() instanceof LoopThread thread
        && thread.owner == this) {
      SingleThreadEventExecutor here = ofCaller();
      (here.pendingTasks() < MUCH_TO_DO ? here : home).execute(GuardedTask.of(task));
    } else {
      home.execute(GuardedTask.of(task));
    }
  }

  private SingleThreadEventExecutor ofCaller() {
    for (SingleThreadEventExecutor loop : loops) {
      if (loop.inEventLoop()) {
        return loop;
      }
    }
    throw new IllegalStateException("not one of these threads: " + Thread.currentThread());
  }

  private static int spread(int hash) {
    return hash ^ hash >>> 16;
  }

  @Override
  public void shutdown() {
    var _ = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  @Override
  public List<Runnable> shutdownNow() {
    shutdown();
    return Collections.emptyList();
  }

  @Override
  public boolean isShutdown() {
    return group.isShuttingDown();
  }

  @Override
  public boolean isTerminated() {
    return group.isTerminated();
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
    return group.awaitTermination(timeout, unit);
  }
}
