package dev.memdi.link;

import dev.memdi.api.Bytes;
import dev.memdi.api.NodeId;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.MalformedBytesException;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.security.MessageDigest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The handshake at the start of a connection, before it becomes a link. The client proves that it
 * is a member with a token that the server has sent it through Pekko's remoting. The server
 * generates a new token at each start, and accepts only a short message before that proof.
 *
 * <pre>
 *   client:  'M' 'L' '0' '1' | length (int) | {@link Hello}
 *   server:  'M' 'L' '0' '1' | the offer's answer, if it knows the token; otherwise it closes
 * </pre>
 */
final class LinkHandshake {
  private static final int MAGIC = 0x4d4c3031;
  private static final long WITHIN_SECONDS = 3;
  private static final Logger LOG = LoggerFactory.getLogger(PeerLinks.class);

  private LinkHandshake() {}

  private static void closeWithoutHello(ChannelHandlerContext context) {
    var _ =
        context
            .executor()
            .schedule(
                () -> {
                  if (!context.isRemoved()) {
                    var _ = context.close();
                  }
                },
                WITHIN_SECONDS,
                TimeUnit.SECONDS);
  }

  /** The server side: waits for the client's {@link Hello}. */
  static final class Server extends ByteToMessageDecoder {
    private final Connector connector;
    private final NodeId self;
    private final Bytes token;
    private final Bytes answer;

    Server(Connector connector, NodeId self, Bytes token, Bytes answer) {
      this.connector = connector;
      this.self = self;
      this.token = token;
      this.answer = answer;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      closeWithoutHello(context);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> unused) {
      if (in.readableBytes() < 8) {
        return;
      }
      int begin = in.readerIndex();
      int length = in.getInt(begin + 4);
      if (in.getInt(begin) != MAGIC || length < 0 || length > Hello.MAX_BYTES) {
        LOG.warn("{} connected to the link port, but is not a memdi node", remote(context));
        var _ = context.close();
        in.skipBytes(in.readableBytes());
        return;
      }
      if (in.readableBytes() < 8 + length) {
        return;
      }
      byte[] bytes = new byte[length];
      in.skipBytes(8).readBytes(bytes);
      helloReceived(context, Hello.decode(bytes));
    }

    private void helloReceived(ChannelHandlerContext context, Hello hello) {
      boolean known = MessageDigest.isEqual(hello.token().array(), token.array());
      if (!known || !hello.to().equals(self)) {
        boolean isForPredecessor =
            hello.to().name().equals(self.name()) && !hello.to().equals(self); // at each restart
        LOG.atLevel(isForPredecessor ? Level.DEBUG : Level.WARN)
            .log("{} connected to the link port without a valid offer", remote(context));
        var _ = context.close();
        return;
      }
      ByteBuf out = context.alloc().buffer().writeInt(MAGIC).writeBytes(answer.array());
      var _ = context.writeAndFlush(out, context.voidPromise());
      Link link = connector.begin(hello.from(), context.channel());
      context.pipeline().replace(this, "link", link);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      if (cause.getCause() instanceof MalformedBytesException) {
        LOG.warn("{} connected to the link port: {}", remote(context), cause.getMessage());
      }
      var _ = context.close();
    }

    private static Object remote(ChannelHandlerContext context) {
      return context.channel().remoteAddress();
    }
  }

  /** The client side: sends its {@link Hello} and waits for the answer. */
  static final class Client extends ByteToMessageDecoder {
    private final Connector connector;
    private final Hello hello;
    private final Bytes answer;
    private boolean known;

    Client(Connector connector, Hello hello, Bytes answer) {
      this.connector = connector;
      this.hello = hello;
      this.answer = answer;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      byte[] bytes = hello.encode();
      ByteBuf out = context.alloc().buffer(8 + bytes.length);
      out.writeInt(MAGIC).writeInt(bytes.length).writeBytes(bytes);
      var _ = context.writeAndFlush(out, context.voidPromise());
      closeWithoutHello(context);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> unused) {
      if (in.readableBytes() < 4 + answer.length()) {
        return;
      }
      byte[] given = new byte[answer.length()];
      int magic = in.readInt();
      in.readBytes(given);
      known = magic == MAGIC && MessageDigest.isEqual(given, answer.array());
      if (known) { // the link gets the bytes that remain
        context.pipeline().replace(this, "link", connector.begin(hello.to(), context.channel()));
      } else {
        in.skipBytes(in.readableBytes());
        var _ = context.close();
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      if (!known) {
        connector.gaveUp(hello.to());
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      var _ = context.close();
    }
  }

  /**
   * The first message on a link, from the node that connects: its identity, the identity of the
   * receiver, and the token of the offer.
   */
  record Hello(NodeId from, NodeId to, Bytes token) {
    /** The maximum number of bytes that are read from a node before it is identified. */
    static final int MAX_BYTES = 2048;

    byte[] encode() {
      ByteWriter out = new ByteWriter();
      out.putNodeId(from);
      out.putNodeId(to);
      out.putBytes(token);
      return out.toBytes().array();
    }

    /**
     * @throws dev.memdi.api.codec.MalformedBytesException if the bytes are no such message
     */
    static Hello decode(byte[] bytes) {
      return ByteReader.decode(
          Bytes.wrap(bytes), in -> new Hello(in.takeNodeId(), in.takeNodeId(), in.takeBytes()));
    }
  }
}
