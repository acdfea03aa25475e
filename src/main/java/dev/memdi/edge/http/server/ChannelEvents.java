package dev.memdi.edge.http.server;

import dev.memdi.edge.http.route.ConnectionInput;
import dev.memdi.tls.ConnectionEnd;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ScheduledFuture;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Netty handler that passes a channel's events to its {@link ChannelFlow}. It runs on the channel's
 * event loop, and the flow may run on another thread. So it counts the pieces that the flow has yet
 * to take.
 */
final class ChannelEvents extends ChannelDuplexHandler {
  /** Reading pauses while the stream has yet to take this many pieces. */
  private static final int MAX_WAITING = 4;

  /**
   * Checks for activity in each idle timeout. One check would not do: after a pause of the process,
   * it would run before the bytes that have arrived are read.
   */
  private static final int CHECKS = 4;

  private final AtomicInteger waiting = new AtomicInteger();
  private final AtomicLong waitingBytes = new AtomicLong();
  private final ConnectionInput input;
  private final Consumer<ByteString> read;
  private final Runnable writable;
  private final Runnable inputClosed;
  private final Runnable closed;
  private final ChannelFlow.Times times;
  private @Nullable Channel channel;
  private @Nullable ScheduledFuture<?> timer;
  private boolean outputClosed;
  private boolean isInputClosed;
  private int idleChecks;
  private long unasked; // bytes since reading has paused

  /**
   * Creates the handler of one channel.
   *
   * @param inputClosed runs when the client has closed its side; it may still read
   * @param closed runs when both sides are closed
   */
  ChannelEvents(
      Consumer<ByteString> read,
      Runnable writable,
      Runnable inputClosed,
      Runnable closed,
      ConnectionInput input,
      ChannelFlow.Times times) {
    this.input = input;
    this.read = read;
    this.writable = writable;
    this.inputClosed = inputClosed;
    this.closed = closed;
    this.times = times;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    channel = context.channel();
    input.onResume(this::updateReading);
    if (!channel.isActive()) {
      closed.run();
      return;
    }
    long part = times.idle().toNanos() / CHECKS;
    timer =
        context
            .executor()
            .scheduleWithFixedDelay(this::checkIdle, part, part, TimeUnit.NANOSECONDS);
  }

  private void checkIdle() {
    if (input.isWorking()) {
      idleChecks = 0;
    } else if (++idleChecks > CHECKS) {
      close();
    }
  }

  private void close() {
    var _ = Objects.requireNonNull(channel).close();
  }

  /**
   * Closes the output, and continues reading and dropping input. Unread input would reset the
   * connection, and the client might lose the last response.
   */
  void closeOutput() {
    Channel ending = Objects.requireNonNull(channel);
    if (!ending.isActive()) {
      return;
    }
    outputClosed = true;
    if (isInputClosed) {
      close();
      return;
    }
    cancelTimer();
    Duration linger = times.linger();
    timer =
        ending
            .eventLoop()
            .schedule((Runnable) this::close, linger.toMillis(), TimeUnit.MILLISECONDS);
    var _ = ending.config().setAutoRead(true);
    ConnectionEnd.ofOutput((DuplexChannel) ending);
  }

  /** Called by the stream, on any thread, for each piece that it has taken. */
  void taken(ByteString piece) {
    waitingBytes.addAndGet(-piece.size());
    waiting.decrementAndGet();
    Channel reading = Objects.requireNonNull(channel);
    if (!reading.config().isAutoRead()) {
      reading.eventLoop().execute(this::updateReading);
    }
  }

  void partTaken(int length) {
    waitingBytes.addAndGet(-length);
  }

  private void updateReading() {
    Channel reading = Objects.requireNonNull(channel);
    if (reading.isActive() && !outputClosed) {
      int pieces = waiting.get();
      boolean reads = input.mayRead(pieces == 0) && pieces < MAX_WAITING;
      reading.config().setAutoRead(reads);
      if (!reads && waiting.get() < pieces) {
        updateReading(); // the stream has taken a piece in the meantime
      }
    }
  }

  private void cancelTimer() {
    if (timer != null) {
      timer.cancel(false);
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    idleChecks = 0;
    ByteBuf bytes = (ByteBuf) message;
    try {
      unasked = context.channel().config().isAutoRead() ? 0 : unasked + bytes.readableBytes();
      if (!outputClosed && unasked > maxUnasked(context) && input.isOverdrawn()) {
        outputClosed = true; // so that no input follows the gap
        close(); // Netty reads all that a closed socket has left
      } else if (!outputClosed) {
        byte[] copy = new byte[bytes.readableBytes()];
        bytes.readBytes(copy);
        waiting.incrementAndGet();
        waitingBytes.addAndGet(copy.length);
        input.received(copy.length);
        read.accept(ByteString.fromArrayUnsafe(copy));
        updateReading();
      }
    } finally {
      bytes.release();
    }
  }

  /** With TLS, the rest of a record may follow after reading has paused. */
  private static int maxUnasked(ChannelHandlerContext context) {
    return context.pipeline().get(SslHandler.class) == null ? 0 : 32 << 10;
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      isInputClosed = true;
      if (outputClosed) {
        close();
      } else {
        inputClosed.run();
      }
    }
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    idleChecks = 0;
    var _ = context.write(message, promise);
    input.responded(waitingBytes.get());
    if (!context.channel().config().isAutoRead()) {
      updateReading();
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    idleChecks = 0; // the socket has taken a part of a large response
    if (context.channel().isWritable()) {
      writable.run();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    cancelTimer();
    closed.run();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LoggerFactory.getLogger(ChannelEvents.class).debug("an HTTP connection broke", cause);
    close(); // the connection is broken: no error can be sent
  }
}
