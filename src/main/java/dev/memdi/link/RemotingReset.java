package dev.memdi.link;

import dev.memdi.config.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import jdk.net.ExtendedSocketOptions;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.io.TcpConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the connections of Pekko's remoting to a node, so that Pekko opens new ones.
 *
 * <p>During a network failure, TCP doubles its pause between retransmissions, up to two minutes. A
 * connection stays silent for the rest of that pause, though the network works again. Attempts to
 * connect retry every few seconds instead. Pekko has neither a timeout nor a socket option for
 * this, so its internal actors are searched.
 *
 * <p>Pekko never writes to a connection that it has accepted, so it would keep those of the lost
 * node for ever. An address does not tell which these are. So all get TCP's keepalive.
 */
final class RemotingReset {
  private static final Logger LOG = LoggerFactory.getLogger(RemotingReset.class);
  private static final int KEEPALIVE_SECONDS = 20;

  private RemotingReset() {}

  /** Returns at once, since resolving the host may take long. */
  static void start(ActorSystem<?> system, Address node) {
    system
        .dispatchers()
        .lookup(DispatcherSelector.blocking())
        .execute(() -> {
          List<TcpConnection> all = new ArrayList<>();
          addConnections(Tcp.get(Adapter.toClassic(system)).manager(), all);
          int ownPort = ownPort(system);
          all.stream()
              .filter(connection -> connection.channel().socket().getLocalPort() == ownPort)
              .forEach(connection -> probeWhenIdle(connection.channel()));
          close(all, node);
        });
  }

  private static int ownPort(ActorSystem<?> system) {
    String bound = system.settings().config().getString("pekko.remote.artery.bind.port");
    return bound.isEmpty() ? system.address().getPort().orElse(0) : Integer.parseInt(bound);
  }

  private static void addConnections(ActorRef actor, List<TcpConnection> all) {
    if (actor instanceof ActorRefWithCell local) {
      if (local.underlying() instanceof ActorCell cell
          && cell.actor() instanceof TcpConnection connection
          && connection.channel().isConnected()) { // Pekko waits for ever for a stopped attempt
        all.add(connection);
      }
      for (var children = local.children().iterator(); children.hasNext(); ) {
        addConnections(children.next(), all);
      }
    }
  }

  private static void close(List<TcpConnection> all, Address node) {
    try {
      List<InetAddress> hosts = List.of(InetAddress.getAllByName(node.host()));
      for (TcpConnection connection : all) {
        Socket socket = connection.channel().socket();
        if (socket.getPort() == node.port() && hosts.contains(socket.getInetAddress())) {
          connection.self().tell(PoisonPill.getInstance(), ActorRef.noSender());
        }
      }
    } catch (UnknownHostException e) {
      LOG.debug("the connections to {} stay as they are", node, e);
    }
  }

  private static void probeWhenIdle(SocketChannel channel) {
    try {
      channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
      channel.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, KEEPALIVE_SECONDS);
      channel.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, KEEPALIVE_SECONDS);
    } catch (IOException | UnsupportedOperationException e) {
      LOG.debug("a connection has closed, or keeps the system's times for keepalive", e);
    }
  }
}
