package dev.memdi.cluster.peer;

import dev.memdi.api.Clock;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.transport.ActorLocator;
import dev.memdi.cluster.transport.MessageSender;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** The actor that passes the messages of other nodes to this node's {@link Peers}. */
public final class PeerReceiver {
  /** The actor's name among its node's actors. */
  public static final String NAME = "peers";

  private static final String PATH = "/system/memdi/" + NAME;
  private static final Duration DELAY = Duration.ofMillis(5);

  private PeerReceiver() {}

  /** Start it only when the services that keep the state of other nodes are registered. */
  public static Behavior<NoteMessage> create(Peers peers) {
    return Behaviors.receive((context, message) -> {
      if (peers.delays(message)) {
        var _ = context.scheduleOnce(DELAY, context.getSelf(), message);
      } else {
        peers.receive(message);
      }
      return Behaviors.same();
    });
  }

  /** Creates the peers of a node, which send to the receivers of other nodes. */
  public static Peers peersOf(
      ActorSystem<?> system, NodeId self, String ownAddress, MessageSender sender, Clock clock) {
    ActorLocator locator = new ActorLocator(system);
    Map<String, ActorRef<NoteMessage>> receivers = new ConcurrentHashMap<>();
    return new Peers(
        self,
        ownAddress,
        new Peers.Network() {
          @Override
          public void send(String address, NoteMessage message) {
            sender.send(
                receivers.computeIfAbsent(address, _ -> locator.actorAt(address, PATH)),
                message,
                message.sizeEstimate());
          }

          @Override
          public void forget(String address) {
            receivers.remove(address);
          }

          @Override
          public void schedule(Duration delay, Runnable task) {
            try {
              var _ = system.scheduler().scheduleOnce(delay, task, system.executionContext());
            } catch (IllegalStateException e) {
              system.log().debug("resending no notes, since the node has stopped", e);
            }
          }

          @Override
          public long millis() {
            return clock.nanos() / 1_000_000;
          }
        });
  }
}
