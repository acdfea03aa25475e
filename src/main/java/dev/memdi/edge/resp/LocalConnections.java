package dev.memdi.edge.resp;

import dev.memdi.access.Caller;
import dev.memdi.admin.RedisGateway;
import dev.memdi.api.Bytes;
import dev.memdi.edge.resp.client.GuardedNode;
import dev.memdi.edge.resp.client.UnguardedNode;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.edge.resp.protocol.ConnectionActivity;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.local.LocalAddress;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalServerChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects to the Redis server without a socket. Its one thread starts with the first use. */
final class LocalConnections implements RedisGateway.Server {
  private static final Logger LOG = LoggerFactory.getLogger(LocalConnections.class);

  private final EventLoopGroup thread = new LastingLoop();
  private final RespBackend backend;
  private final UnguardedNode node;
  private final ChannelGroup served;

  /** {@code served} gets the server's side of each connection. */
  LocalConnections(RespBackend backend, UnguardedNode node, ChannelGroup served) {
    this.served = served;
    this.backend = backend;
    this.node = node;
  }

  @Override
  public RedisGateway.Connection connect(
      Caller caller,
      String keyspace,
      int database,
      Bytes requests,
      Predicate<byte[]> replies,
      Runnable closed) {
    Channel client = new LocalChannel();
    client.pipeline().addLast(new Reader(replies));
    var _ = thread.register(client);
    Function<Channel, GuardedNode> accept =
        channel -> {
          served.add(channel);
          channel.pipeline().addFirst(new InputEnd());
          return GuardedNode.authenticated(node, caller);
        };
    ChannelFuture bound =
        new ServerBootstrap()
            .group(thread)
            .channel(LocalServerChannel.class)
            .childHandler(new Connection(backend, accept, keyspace, database))
            .bind(LocalAddress.ANY);
    ChannelPromise connected = client.newPromise();
    connected.addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    bound.addListener(_ -> {
      var _ =
          client.connect(
              bound.isSuccess() ? bound.channel().localAddress() : LocalAddress.ANY, connected);
    });
    client
        .closeFuture()
        .addListener(_ -> {
          var _ = bound.channel().close();
          closed.run();
        });
    RedisGateway.Connection connection = new LocalConnection(connected);
    connection.send(requests);
    return connection;
  }

  private record LocalConnection(ChannelFuture connected) implements RedisGateway.Connection {
    @Override
    public void send(Bytes requests) {
      write(Unpooled.wrappedBuffer(requests.array()));
    }

    @Override
    public void closeOutput() {
      write(ChannelInputShutdownEvent.INSTANCE);
    }

    /** Netty calls listeners in the order in which they were added. */
    private void write(Object message) {
      connected.addListener(_ -> {
        var _ = connected.channel().writeAndFlush(message);
      });
    }

    @Override
    public void close() {
      var _ = connected.channel().close();
    }
  }

  void stop() {
    var _ = thread.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  /** Netty's own loop ends with the first task that fails, and would serve no later connection. */
  private static final class LastingLoop extends DefaultEventLoop {
    LastingLoop() {
      super(new DefaultThreadFactory("memdi-resp-local", true));
    }

    @Override
    protected void run() {
      while (true) {
        try {
          super.run();
          return;
        } catch (RuntimeException e) {
          LOG.error("a task of a connection failed with an internal error", e);
        }
      }
    }
  }

  /** A local channel can't half-close, so the event travels behind the requests. */
  private static final class InputEnd
      extends SimpleChannelInboundHandler<ChannelInputShutdownEvent> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, ChannelInputShutdownEvent event) {
      context.channel().attr(ConnectionActivity.INPUT_CLOSED).set(true);
      context.fireUserEventTriggered(event);
    }
  }

  private static final class Reader extends SimpleChannelInboundHandler<ByteBuf> {
    private final Predicate<byte[]> replies;

    Reader(Predicate<byte[]> replies) {
      this.replies = replies;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
      if (!replies.test(ByteBufUtil.getBytes(bytes))) {
        var _ = context.close();
      }
    }
  }
}
