package dev.memdi.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client closes its side before it is listened to, and is answered all the same. */
@Tag("cluster")
@Tag("long")
class HalfClosedChannelTest {
  /** More than the sockets' buffers take. */
  private static final int ANSWER = 16_000_000;

  private final EventLoops loops =
      new EventLoops(
          1,
          "loops-under-test",
          (_, error) -> {
            throw new AssertionError(error);
          });

  @AfterEach
  void end() {
    loops.shutdown();
  }

  /** Begins to read only when there is nothing more to come. */
  @Sharable
  private static final class Answering extends ChannelInboundHandlerAdapter {
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof ChannelInputShutdownEvent) {
        context.executor().execute(() -> answer(context)); // when Netty has dealt with that
      }
    }

    private static void answer(ChannelHandlerContext context) {
      var _ = context.channel().config().setAutoRead(true);
      var _ =
          context
              .writeAndFlush(Unpooled.wrappedBuffer(new byte[ANSWER]))
              .addListener(ChannelFutureListener.CLOSE);
    }
  }

  @Test
  void itMayBeReadAndWritten() throws Exception {
    assumeTrue(Epoll.isAvailable(), "only epoll tells of it before anything is read");
    Channel server =
        new ServerBootstrap()
            .group(loops.group())
            .channel(EventLoops.serverChannel())
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childOption(ChannelOption.AUTO_READ, false)
            .childHandler(new Answering())
            .bind(InetAddress.getLoopbackAddress(), 0)
            .sync()
            .channel();
    int port = ((InetSocketAddress) server.localAddress()).getPort();
    try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
      client.setSoTimeout(30_000);
      client.shutdownOutput();
      assertThat(client.getInputStream().readAllBytes()).hasSize(ANSWER);
    }
  }
}
