package dev.memdi.link;

import dev.memdi.api.Bytes;
import dev.memdi.api.NodeId;
import dev.memdi.link.LinkHandshake.Hello;
import dev.memdi.tls.Tls;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/** Opens and accepts connections, and turns them into links after the handshake. */
final class Connector {
  private static final int CONNECT_MILLIS = 3000;

  private final ActorSystem<?> system;
  private final EventLoops loops;
  private final NodeId self;
  private final long pendingBytes;
  private final ActorRef<PeerLinks.Command> links;
  private final Tls tls;
  private final LinkGate gate;
  private final Executor resolving; // resolves host names, which may take long

  Connector(
      ActorSystem<?> system,
      EventLoops loops,
      NodeId self,
      long pendingBytes,
      ActorRef<PeerLinks.Command> links) {
    this.system = system;
    this.loops = loops;
    this.self = self;
    this.pendingBytes = pendingBytes;
    this.links = links;
    this.tls = Tls.of(system);
    this.gate = LinkGate.of(system);
    this.resolving = system.dispatchers().lookup(DispatcherSelector.blocking());
  }

  /** Starts to listen. Reports the port, or the reason why it can't. */
  void listen(String host, int port, Bytes token, Bytes answer) {
    resolving.execute(() -> listen(new InetSocketAddress(host, port), token, answer));
  }

  private void listen(InetSocketAddress address, Bytes token, Bytes answer) {

    var _ =
        new ServerBootstrap()
            .group(loops.group())
            .channel(EventLoops.serverChannel())
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    tls.protectListening(channel);
                    gate.addTo(channel);
                    channel
                        .pipeline()
                        .addLast(new LinkHandshake.Server(Connector.this, self, token, answer));
                  }
                })
            .bind(address)
            .addListener(
                (ChannelFutureListener)
                    bound -> {
                      if (bound.isSuccess()) {

                        int at = ((InetSocketAddress) bound.channel().localAddress()).getPort();
                        links.tell(new PeerLinks.Listening(bound.channel(), at));
                      } else {
                        links.tell(new PeerLinks.CannotListen(bound.cause()));
                      }
                    });
  }

  /** Connects to the node that sent the offer. Reports a failure. */
  void connect(String host, PeerLinks.Offer offer) {
    resolving.execute(() -> {
      InetSocketAddress address = new InetSocketAddress(host, offer.port());
      if (address.isUnresolved()) {
        gaveUp(offer.from());
      } else {
        connect(address, offer);
      }
    });
  }

  private void connect(InetSocketAddress address, PeerLinks.Offer offer) {
    Hello hello = new Hello(self, offer.from(), offer.token());
    var _ =
        new Bootstrap()
            .group(loops.group())
            .channel(EventLoops.channel())
            .option(ChannelOption.TCP_NODELAY, true)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    tls.protectConnecting(channel);
                    gate.addTo(channel);
                    channel
                        .pipeline()
                        .addLast(new LinkHandshake.Client(Connector.this, hello, offer.answer()));
                  }
                })
            .connect(address)
            .addListener(
                (ChannelFutureListener)
                    connected -> {
                      if (!connected.isSuccess()) {
                        gaveUp(offer.from());
                      }
                    });
  }

  /**
   * Creates the link after the other node was identified. The link handles all further messages.
   */
  Link begin(NodeId node, Channel channel) {
    Link link = new Link(channel, new LinkCodec(system), new LinkCodec(system), pendingBytes);
    links.tell(new PeerLinks.Opened(node, link));
    var _ =
        channel
            .closeFuture() // the channel may be closed already
            .addListener(_ -> links.tell(new PeerLinks.Closed(node, Optional.of(link))));
    return link;
  }

  /** The node on the other end was not identified. */
  void gaveUp(NodeId node) {
    links.tell(new PeerLinks.Closed(node, Optional.empty()));
  }
}
