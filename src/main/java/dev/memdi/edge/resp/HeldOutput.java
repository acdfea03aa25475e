package dev.memdi.edge.resp;

import dev.memdi.cluster.peer.Peers;
import dev.memdi.edge.output.PacedOutput;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;

/**
 * Flushes nothing to a client until the other nodes have handled what its commands have sent them.
 * So its next command, at any node, finds the message delivered and the subscription or cursor
 * known. Replies and pushed messages keep their order, and a batch waits once.
 *
 * <p>It joins the channel's pipeline at its first use, so other clients do not pay for it.
 */
final class HeldOutput extends ChannelOutboundHandlerAdapter {
  private final ChannelHandlerContext connection;
  private final Peers peers;
  private final Runnable whenReleased;
  private boolean isInPipeline;
  private boolean asksSoon;
  private int holds;

  HeldOutput(ChannelHandlerContext connection, Peers peers, Runnable whenReleased) {
    this.connection = connection;
    this.peers = peers;
    this.whenReleased = whenReleased;
  }

  /** The connection starts no batch meanwhile, or the hold might never end. */
  boolean isHeld() {
    return holds > 0;
  }

  /** Any thread may call it, before it passes the reply to the channel's thread. */
  void hold() {
    if (!connection.executor().inEventLoop()) {
      ChannelThread.onThread(connection, this::hold);
    } else if (!asksSoon && connection.channel().isActive()) {
      if (!isInPipeline) { // behind the paced output, which flushes by itself
        isInPipeline = true;
        ChannelPipeline handlers = connection.pipeline();
        handlers.addBefore(handlers.context(PacedOutput.class).name(), null, this);
      }
      asksSoon = true;
      holds++;
      ChannelThread.onThread(connection, this::ask); // after the rest of the batch
    }
  }

  private void ask() {
    asksSoon = false;
    peers.whenHandled(peers.position(), () -> ChannelThread.onThread(connection, this::release));
  }

  private void release() {
    if (--holds == 0) {
      connection.flush();
      whenReleased.run();
    }
  }

  @Override
  public void flush(ChannelHandlerContext context) {
    if (holds == 0) {
      context.flush();
    }
  }
}
