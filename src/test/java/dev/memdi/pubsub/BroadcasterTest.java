package dev.memdi.pubsub;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.cluster.peer.SimulatedPeers;
import dev.memdi.command.Subscribed;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BroadcasterTest {
  private static final Bytes NEWS = Bytes.utf8("news");

  private final ActorTestKit kit = ActorTestKit.create();

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  @Test
  void messagesGoToAndComeFromOnlyTheNodesOfEarlierReleases() {
    TestProbe<Broadcaster.Command> earlier = kit.createTestProbe();
    TestProbe<Broadcaster.Command> current = kit.createTestProbe();
    TestProbe<Bytes> subscriber = kit.createTestProbe();
    ActorRef<Broadcaster.Command> broadcaster =
        kit.spawn(
            Broadcaster.create(Map.of("earlier", earlier.ref(), "current", current.ref())::get));
    Broadcaster.Outlet outlet = new Broadcaster.Outlet(broadcaster);
    ClusterChannels channels = new ClusterChannels(Peers.none(), outlet, true);
    broadcaster.tell(new Broadcaster.DeliverTo(channels));
    outlet.viewChanged(
        new ClusterView(
            List.of(
                SimulatedPeers.member(new NodeId("current", 1), ClusterView.Node.LATEST),
                SimulatedPeers.member(new NodeId("earlier", 2), 7))));

    channels.publish(false, NEWS, Bytes.utf8("out"));
    assertThat(earlier.expectMessageClass(Broadcaster.Published.class).message().utf8())
        .isEqualTo("out");

    channels.listen(new Subscriber(subscriber.ref()));
    broadcaster.tell(new Broadcaster.Published(false, NEWS, Bytes.utf8("in")));
    subscriber.expectMessage(Bytes.utf8("in"));
    current.ref().tell(new Broadcaster.DeliverTo(channels)); // a mark, so that no wait is needed
    current.expectMessageClass(Broadcaster.DeliverTo.class);
  }

  private record Subscriber(ActorRef<Bytes> ref) implements Channels.Listener, Channels.Audience {
    @Override
    public Channels.Audience audience(boolean sharded, Bytes channel) {
      return this;
    }

    @Override
    public long subscribers(Subscribed kind, Bytes name) {
      return 1;
    }

    @Override
    public long size() {
      return 1;
    }

    @Override
    public void tell(Bytes message, Channels.Origin origin) {
      ref.tell(message);
    }
  }
}
