package dev.memdi.link;

import dev.memdi.config.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.io.TcpOutgoingConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the connections of Pekko's remoting to a node, so that Pekko opens new ones.
 *
 * <p>During a network failure, TCP doubles its pause between retransmissions, up to two minutes. A
 * connection stays silent for the rest of that pause, though the network works again. Attempts to
 * connect repeat every few seconds instead. Pekko has neither a timeout nor a socket option for
 * this, so its internal actors are searched.
 */
final class RemotingReset {
  private static final Logger LOG = LoggerFactory.getLogger(RemotingReset.class);

  private RemotingReset() {}

  /** Returns at once, since resolving the host may take long. */
  static void start(ActorSystem<?> system, Address node) {
    ActorRef manager = Tcp.get(Adapter.toClassic(system)).manager();
    system
        .dispatchers()
        .lookup(DispatcherSelector.blocking())
        .execute(() -> {
          try {
            closeBelow(manager, List.of(InetAddress.getAllByName(node.host())), node.port());
          } catch (IOException e) {
            LOG.debug("the connections to {} stay as they are", node, e);
          }
        });
  }

  private static void closeBelow(ActorRef actor, List<InetAddress> hosts, int port) {
    if (!(actor instanceof ActorRefWithCell local)) {
      return;
    }
    if (local.underlying() instanceof ActorCell cell
        && cell.actor() instanceof TcpOutgoingConnection connection
        && connection.channel().isConnected() // Pekko would wait for ever for a stopped attempt
        && connection.channel().socket().getRemoteSocketAddress() instanceof InetSocketAddress peer
        && peer.getPort() == port
        && hosts.contains(peer.getAddress())) {
      actor.tell(PoisonPill.getInstance(), ActorRef.noSender());
    }
    for (var children = local.children().iterator(); children.hasNext(); ) {
      closeBelow(children.next(), hosts, port);
    }
  }
}
