package dev.memdi.edge.output;

import dev.memdi.memory.ConnectionAccount;
import dev.memdi.memory.Use;
import dev.memdi.routing.ClientMemory;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes a connection's output to its socket in slices, as the socket takes them, and counts the
 * rest in its {@link ConnectionAccount}. Netty alone would copy all of it to direct memory at once.
 * The channel is not writable while output waits here.
 *
 * <p>It takes a {@link ByteBuf}, a {@code byte[]} that other connections may share, or a {@link
 * Source}. Runs on the channel's thread.
 */
public final class PacedOutput extends ChannelDuplexHandler implements ConnectionAccount.Socket {
  private static final Logger LOG = LoggerFactory.getLogger(PacedOutput.class);

  private static final int SLICE = 64 << 10;

  /** Time for a round trip to the client: see {@link #probe}. */
  private static final int PROBE_MILLIS = 100;

  /** The memory of a waiting piece beside its bytes. */
  private static final int OVERHEAD = 128;

  /** The thread serves its other work after this many bytes, also if the client reads at once. */
  private static final int TURN = 4 << 20;

  // the reasons why the channel is not writable
  private static final int PROBE = 1;
  private static final int YIELD = 2;

  /** Output that is encoded only as the socket takes it. */
  public interface Source {
    long sizeEstimate();

    /** The next bytes; null at the end. */
    @Nullable ByteBuf next();
  }

  private record Piece(
      ByteBuf bytes,
      ChannelPromise promise,
      boolean shared,
      long ownBytes,
      @Nullable Source source) {}

  private final Channel channel;
  private final String protocol;
  private final ConnectionAccount account;
  private final Deque<Piece> queue = new ArrayDeque<>(0);
  private volatile long unsent; // of the queue
  private long ownBytes; // of the queue
  private long elsewhere;
  private long queued;
  private long moved;
  private long turnBegin; // a value of moved
  private long fromSource; // by the first in the queue, up to its estimate
  private LongConsumer sent = _ -> {};
  private BooleanSupplier isBusy = () -> false;
  private @Nullable Runnable whenEvicted;
  private boolean sending;
  private boolean writing;
  private boolean probing;

  /**
   * Creates the handler of a channel. It belongs between TLS and the handlers of the protocol.
   *
   * @param idleBytes the heap of an idle connection of that protocol, which it pays until the close
   */
  public PacedOutput(Channel channel, String protocol, int idleBytes, ClientMemory memory) {
    this.channel = channel;
    this.protocol = protocol;
    this.account = new ConnectionAccount(memory.account(), idleBytes, this);
    channel.closeFuture().addListener(_ -> discard());
  }

  public ConnectionAccount account() {
    return account;
  }

  /** The bytes that the socket has not taken yet. Thread-safe. */
  public long unsent() {
    return unsent + inChannel();
  }

  /** The memory of the waiting output, without what other connections share. */
  public long ownBytes() {
    return ownBytes;
  }

  private long inChannel() {
    ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
    return buffer == null ? 0 : buffer.totalPendingWriteBytes(); // null once it is closed
  }

  @Override
  public long moved() {
    return moved;
  }

  /** Reports the size of each piece that is passed to the socket. */
  public void countSentBy(LongConsumer counter) {
    sent = counter;
  }

  /** A client that waits for the node, as in {@code EXEC}, is not slow. */
  public void excuseWhile(BooleanSupplier isBusy) {
    this.isBusy = isBusy;
  }

  /** The connection's work may outlast the channel, so it must close the account itself. */
  public void outlastChannel(Runnable whenEvicted) {
    this.whenEvicted = whenEvicted;
  }

  /** Sets the memory outside of this handler: see {@link ConnectionAccount#hold}. */
  public void holdElsewhere(long output, long queued) {
    if (output != elsewhere || queued != this.queued) {
      this.elsewhere = output;
      this.queued = queued;
      count();
    }
  }

  /**
   * Sends the next byte alone, and pauses. A client that has closed only its output looks like one
   * that has gone, but the latter resets the connection at that byte. So the rest fails for
   * certain.
   */
  public void probe() {
    probing = true;
  }

  private void pause(int reason, int millis) {
    setWritable(reason, false);
    var _ =
        channel
            .eventLoop()
            .schedule(() -> setWritable(reason, true), millis, TimeUnit.MILLISECONDS);
  }

  private void setWritable(int reason, boolean writable) {
    ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
    if (buffer != null) {
      buffer.setUserDefinedWritability(reason, writable);
    }
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (message instanceof Source source) {
      if (channel.isOpen()) {
        long size = source.sizeEstimate();
        add(new Piece(Unpooled.EMPTY_BUFFER, promise, false, OVERHEAD + size, source), size);
        send(context);
      }
      return;
    }
    ByteBuf bytes =
        message instanceof byte[] array ? Unpooled.wrappedBuffer(array) : (ByteBuf) message;
    int size = bytes.readableBytes();
    if ((queue.isEmpty() && size <= SLICE && !probing && channel.isWritable())
        || !channel.isOpen()) {
      moved += size;
      sent.accept(size);
      var _ = context.write(bytes, promise);
      return;
    }
    boolean shared = message instanceof byte[];
    add(new Piece(bytes, promise, shared, OVERHEAD + (shared ? 0L : size), null), size);
    if (shared) {
      account.retain((byte[]) message);
    }
    writing = true;
    send(context);
    writing = false;
  }

  private void add(Piece piece, long size) {
    queue.add(piece);
    ownBytes += piece.ownBytes;
    addUnsent(size);
  }

  @Override
  public void flush(ChannelHandlerContext context) {
    context.flush();
    count();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (!queue.isEmpty()) {
      send(context);
    }
    if (writing && channel.isWritable()) { // HTTP/2 would write into the middle of its frame
      onLoop(context::fireChannelWritabilityChanged);
    } else {
      context.fireChannelWritabilityChanged();
    }
  }

  private void send(ChannelHandlerContext context) {
    if (sending) {
      return;
    }
    sending = true;
    try {
      while (!queue.isEmpty() && channel.isWritable()) {
        Piece first = queue.element();
        if (first.source == null || !encodeNext(first.source)) {
          sendSlice(context, first);
        }
        if (moved - turnBegin >= TURN && !queue.isEmpty()) {
          turnBegin = moved;
          pause(YIELD, 0);
        }
        if (queue.isEmpty() || !channel.isWritable()) {
          context.flush();
        }
      }
    } finally {
      sending = false;
    }
    count();
  }

  /** Puts the next bytes of a source before it. Returns false at its end. */
  private boolean encodeNext(Source source) {
    ByteBuf next = source.next();
    long left = source.sizeEstimate() - fromSource;
    if (next == null) {
      addUnsent(-left);
      fromSource = 0;
      return false;
    }
    long estimated = Math.min(left, next.readableBytes());
    fromSource += estimated;
    addUnsent(next.readableBytes() - estimated);
    queue.addFirst(new Piece(next, channel.voidPromise(), false, 0, null));
    return true;
  }

  private void sendSlice(ChannelHandlerContext context, Piece piece) {
    int size = Math.min(probing ? 1 : SLICE, piece.bytes.readableBytes());
    if (probing && size > 0) {
      probing = false;
      pause(PROBE, PROBE_MILLIS);
    }
    moved += size;
    sent.accept(size);
    addUnsent(-size);
    if (size < piece.bytes.readableBytes()) {
      var _ = context.write(piece.bytes.readRetainedSlice(size), context.voidPromise());
      return;
    }
    forget(queue.remove());
    var _ = context.write(piece.bytes, piece.promise);
  }

  private void forget(Piece piece) {
    ownBytes -= piece.ownBytes;
    if (piece.shared) {
      account.releaseOldest();
    }
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // one thread writes
  private void addUnsent(long bytes) {
    unsent += bytes;
  }

  /** Counts in steps, so that small replies never touch what all threads share. */
  private void count() {
    long output = (ownBytes + elsewhere + inChannel()) / ClientMemory.SMALL * ClientMemory.SMALL;
    account.hold(output, queued / ClientMemory.SMALL * ClientMemory.SMALL);
  }

  @Override
  public boolean awaitsReader() {
    if (isBusy.getAsBoolean()) {
      channel.flush(); // the replies before an EXEC are held back, which is not the client's fault
    }
    count();
    boolean isExcused = unsent() == 0 && isBusy.getAsBoolean();
    return channel.isOpen()
        && (!channel.isWritable() || (account.bytes(Use.REPLIES) > 0 && !isExcused));
  }

  @Override
  public void onLoop(Runnable task) {
    try {
      channel.eventLoop().execute(task);
    } catch (RejectedExecutionException e) {
      LOG.debug("the server has stopped, and has closed its connections", e);
    }
  }

  /** Closes past the handlers of TLS and gRPC, which would wait for the client. */
  @Override
  public void close(@Nullable Use use, long bytes) {
    if (use != null && use != Use.STATE) {
      LOG.warn(
          "disconnected the slow {} client at {}: it held {} bytes, and the memory for {} is full",
          protocol,
          channel.remoteAddress(),
          bytes,
          use.label());
    }
    ChannelHandlerContext first = channel.pipeline().firstContext();
    var _ = first == null ? channel.close() : first.close();
    if (whenEvicted != null) {
      whenEvicted.run();
    }
  }

  private void discard() {
    if (whenEvicted == null) {
      account.close();
    }
    for (Piece piece = queue.poll(); piece != null; piece = queue.poll()) {
      forget(piece);
      piece.bytes.release();
      if (!piece.promise.isVoid()) {
        piece.promise.tryFailure(new ClosedChannelException());
      }
    }
  }
}
