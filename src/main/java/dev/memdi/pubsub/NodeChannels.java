package dev.memdi.pubsub;

import dev.memdi.api.ClusterView;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.PeerReceiver;
import dev.memdi.cluster.peer.Peers;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/** The channels of a node, connected to the actors that exchange its messages. */
public record NodeChannels(ClusterChannels channels, Broadcaster.Outlet earlier) {
  /** Starts the actors. See {@link ClusterChannels} for {@code countsOthers}. */
  public static NodeChannels spawn(ActorContext<?> context, Peers peers, boolean countsOthers) {
    ActorRef<Broadcaster.Command> broadcaster =
        context.spawn(
            Broadcaster.create(Broadcaster.byPath(context.getSystem())), Broadcaster.NAME);
    Broadcaster.Outlet earlier = new Broadcaster.Outlet(broadcaster);
    ClusterChannels channels = new ClusterChannels(peers, earlier, countsOthers);
    broadcaster.tell(new Broadcaster.DeliverTo(channels));
    peers.serve(PeerNote.Topic.CHANNELS, channels);
    context.spawn(PeerReceiver.create(peers), PeerReceiver.NAME);
    return new NodeChannels(channels, earlier);
  }

  public void viewChanged(ClusterView view) {
    channels.peers().viewChanged(view);
    earlier.viewChanged(view);
  }
}
