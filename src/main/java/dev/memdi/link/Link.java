package dev.memdi.link;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One end of a connection between two nodes that have identified each other. Messages are encoded
 * at once. They are sent together with everything else that the event loop sends before it checks
 * the network again.
 *
 * <pre>
 *   frame = length of the rest (int) | envelope, or nothing: a heartbeat
 * </pre>
 */
final class Link extends ByteToMessageDecoder {
  private static final long HEARTBEAT_MILLIS = 500;

  /**
   * A link is closed after this many checks without data from the other node. There is one check
   * per heartbeat, so that takes 2 seconds. A process that was paused counts one check before it
   * reads what arrived in the meantime.
   */
  static final int SILENT_CHECKS = 4;

  /**
   * More than the largest message that {@link dev.memdi.cluster.transport.MessageSender} passes on.
   */
  private static final int MAX_FRAME = 4 << 20;

  private static final int LENGTH = 4;
  private static final Logger LOG = LoggerFactory.getLogger(Link.class);

  private final Channel channel;
  private final EventLoop loop;
  private final LinkCodec outgoing;
  private final LinkCodec incoming;
  private final long pendingBytes;
  private final AtomicLong queuedBytes = new AtomicLong(); // by other threads, in bytes
  private @Nullable ByteBuf gathered;
  private @Nullable ScheduledFuture<?> heartbeats;
  private boolean flushing;
  private boolean hasSent;
  private int silentChecks;
  private volatile boolean wasSilent;

  /**
   * @param pendingBytes the maximum number of bytes that may wait to be sent
   */
  Link(Channel channel, LinkCodec outgoing, LinkCodec incoming, long pendingBytes) {
    this.channel = channel;
    this.loop = channel.eventLoop();
    this.outgoing = outgoing;
    this.incoming = incoming;
    this.pendingBytes = pendingBytes;
  }

  /** Returns whether the message was accepted. Thread-safe. */
  <T> boolean send(ActorRef<T> to, T message, int sizeEstimate) {
    if (!channel.isActive()) {
      return false;
    }
    if (loop.inEventLoop()) {
      return write(to, message, sizeEstimate);
    }
    if (queuedBytes.addAndGet(sizeEstimate) > pendingBytes) {
      queuedBytes.addAndGet(-sizeEstimate);
      return false;
    }
    loop.execute(() -> {
      queuedBytes.addAndGet(-sizeEstimate);
      if (!write(to, message, sizeEstimate)) {
        to.tell(message);
      }
    });
    return true;
  }

  private boolean write(ActorRef<?> to, Object message, int sizeEstimate) {
    if (!channel.isActive() || !outgoing.knows(to) || waiting() + sizeEstimate > pendingBytes) {
      return false;
    }
    ByteBuf out = gathering();
    int begin = out.writerIndex();
    out.writeInt(0);
    try {
      outgoing.write(to, message, sizeEstimate, out);
    } catch (Exception e) { // Pekko throws checked ones too, without declaring them
      out.writerIndex(begin);
      LOG.debug("a message can't be written to a link", e);
      return false; // Pekko remoting reports the error
    }
    out.setInt(begin, out.writerIndex() - begin - LENGTH);
    return true;
  }

  private ByteBuf gathering() {
    ByteBuf out = gathered;
    if (out == null) {
      out = channel.alloc().directBuffer(4096);
      gathered = out;
    }
    hasSent = true;
    if (!flushing) {
      flushing = true;
      EventLoops.atEndOfTurn(loop, this::flush);
    }
    return out;
  }

  private void flush() {
    flushing = false;
    ByteBuf out = gathered;
    gathered = null;
    if (out != null) {
      var _ = channel.writeAndFlush(out, channel.voidPromise());
    }
  }

  private long waiting() {
    ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
    long written = buffer == null ? 0 : buffer.totalPendingWriteBytes();
    return written + (gathered == null ? 0 : gathered.readableBytes());
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    heartbeats =
        loop.scheduleWithFixedDelay(
            this::checkHeartbeat, HEARTBEAT_MILLIS, HEARTBEAT_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Whether this end has closed the link because nothing arrived. */
  boolean wasSilent() {
    return wasSilent;
  }

  private void checkHeartbeat() {
    if (++silentChecks > SILENT_CHECKS) {
      LOG.debug("no heartbeat from {}: closing the link", channel.remoteAddress());
      wasSilent = true;
      close();
    } else if (!hasSent) {
      gathering().writeInt(0);
    }
    hasSent = false;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) throws Exception {
    silentChecks = 0;
    super.channelRead(context, bytes);
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> unused) {
    while (in.readableBytes() >= LENGTH) {
      int length = in.getInt(in.readerIndex());
      if (length < 0 || length > MAX_FRAME) {
        throw new IllegalStateException("a frame of " + length + " bytes");
      }
      if (in.readableBytes() < LENGTH + length) {
        return;
      }
      in.skipBytes(LENGTH);
      int begin = in.readerIndex();
      in.skipBytes(length);
      if (length > 0) {
        incoming.deliver(in.nioBuffer(begin, length));
      }
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) throws Exception {
    if (heartbeats != null) {
      heartbeats.cancel(false);
    }
    ByteBuf rest = gathered;
    gathered = null;
    if (rest != null) {
      rest.release();
    }
    super.channelInactive(context);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (!(cause instanceof java.io.IOException)) { // the connecting node logs that
      LOG.warn("the link to {} is closed", channel.remoteAddress(), cause);
    }
    close();
  }

  /**
   * Closes the connection at once, past the handler of TLS. That one would wait up to 3 s for a
   * node that reads no more, and the link would accept messages in that time and lose them.
   */
  void close() {
    ChannelHandlerContext outermost = channel.pipeline().firstContext();
    if (outermost != null) { // otherwise it is closed
      var _ = outermost.close();
    }
  }
}
