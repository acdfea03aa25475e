package dev.memdi.tls;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DuplexChannel;

/**
 * Netty's TLS closes the channel when the write of a session ticket fails, although requests may
 * still be in the socket. This leaves that close to the end of the input.
 */
final class InputBeforeClose extends ChannelOutboundHandlerAdapter {
  private boolean isFlushing;

  @Override
  public void flush(ChannelHandlerContext context) {
    isFlushing = true;
    context.flush();
    isFlushing = false;
  }

  @Override
  public void close(ChannelHandlerContext context, ChannelPromise promise) {
    if (isFlushing
        && context.channel() instanceof DuplexChannel socket
        && socket.isOutputShutdown()
        && !socket.isInputShutdown()) {
      socket.closeFuture().addListener(_ -> promise.trySuccess());
    } else {
      var _ = context.close(promise);
    }
  }
}
