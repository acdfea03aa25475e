package dev.memdi.pubsub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import dev.memdi.api.Bytes;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.cluster.peer.SimulatedPeers;
import dev.memdi.command.Subscribed;
import dev.memdi.testing.TestProfile;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The channels of three nodes, with one subscriber each, behave like those of one server. */
class ChannelsTest {
  private static final Bytes NEWS = Bytes.utf8("news");
  private static final String COUNT = "a publish counts the subscribers that have their reply";
  private static final String ORDER = "a publish that begins after a reply arrives after it";

  private enum Bug {
    NONE,
    PUBLISH_REPLIES_AT_ONCE,
    SUBSCRIBE_REPLIES_AT_ONCE
  }

  private static final class Node implements Channels.Listener, Channels.Audience {
    final Peers peers;
    final Channels channels;
    final List<Bytes> received = new ArrayList<>();
    final List<Bytes> expected = new ArrayList<>();
    final Map<Channels.Origin, Integer> backlog = new EnumMap<>(Channels.Origin.class);
    final Map<Map.Entry<Subscribed, Bytes>, Long> subscribers = new HashMap<>();
    boolean isSubscribed;
    boolean isBehind;
    final List<Bytes> losses = new ArrayList<>();

    Node(Peers peers, boolean countsOthers) {
      this.peers = peers;
      this.channels = new Channels(peers, countsOthers);
      peers.serve(PeerNote.Topic.CHANNELS, channels);
      channels.listen(this);
    }

    void subscribe(boolean on) {
      isSubscribed = on;
      set(Subscribed.CHANNELS, NEWS, size());
    }

    void set(Subscribed kind, Bytes name, long count) {
      subscribers.put(Map.entry(kind, name), count);
      channels.subscribersChanged(kind, name);
    }

    @Override
    public Channels.Audience audience(boolean sharded, Bytes channel) {
      return this;
    }

    @Override
    public long subscribers(Subscribed kind, Bytes name) {
      return subscribers.getOrDefault(Map.entry(kind, name), 0L);
    }

    @Override
    public void missed(Bytes prefix) {
      losses.add(prefix);
    }

    @Override
    public long size() {
      return isSubscribed ? 1 : 0;
    }

    @Override
    public void tell(Bytes message, Channels.Origin origin) {
      received.add(message);
      backlog.merge(origin, isBehind ? 1 : 0, Integer::sum);
    }

    @Override
    public boolean isCongested(Channels.Origin origin, int times) {
      return backlog.getOrDefault(origin, 0) > times; // each message is as large as the limit
    }
  }

  private static List<Node> three(SimulatedPeers network, boolean countsOthers) {
    List<Node> nodes =
        Stream.of("a", "b", "c").map(name -> new Node(network.start(name), countsOthers)).toList();
    network.showAll();
    return nodes;
  }

  private static void simulate(long seed, Bug bug) {
    SimulatedPeers network = new SimulatedPeers(seed);
    List<Node> nodes = three(network, true);
    Random random = new Random(~seed * 0x9E3779B97F4A7C15L);
    for (int step = 0; step < 200; step++) {
      Node node = nodes.get(random.nextInt(nodes.size()));
      boolean publishes = random.nextInt(4) > 0;
      for (int i = publishes ? 1 + random.nextInt(3) : 0; i > 0; i--) { // a pipeline
        Bytes message = Bytes.utf8(step + "." + i);
        List<Node> subscribed = nodes.stream().filter(each -> each.isSubscribed).toList();
        subscribed.forEach(each -> each.expected.add(message));
        assertThat(node.channels.publish(false, NEWS, message))
            .as("%s, seed %d", COUNT, seed)
            .isEqualTo(subscribed.size());
      }
      if (!publishes) {
        node.subscribe(!node.isSubscribed);
      }
      if (bug != (publishes ? Bug.PUBLISH_REPLIES_AT_ONCE : Bug.SUBSCRIBE_REPLIES_AT_ONCE)) {
        network.awaitHandled(node.peers);
      }
    }
    network.settle();
    nodes.forEach(
        node -> assertThat(node.received).as("%s, seed %d", ORDER, seed).isEqualTo(node.expected));
    assertThat(nodes).as("no false alarm, seed %d", seed).allMatch(node -> node.losses.isEmpty());
  }

  @Test
  void countsAndOrderAreThoseOfOneServer() {
    for (int i = 0; i < TestProfile.count(20, 2000); i++) {
      simulate(TestProfile.firstSeed() + i, Bug.NONE);
    }
  }

  @Test
  void keptCountsEqualTheListsOfNamesWhileNodesFailAndReturn() {
    SimulatedPeers network = new SimulatedPeers(1);
    List<Node> nodes = new ArrayList<>(three(network, true));
    Random random = new Random(TestProfile.firstSeed());
    for (int step = 1; step <= 600; step++) {
      Subscribed kind = Subscribed.values()[random.nextInt(Subscribed.values().length)];
      Bytes name = Bytes.utf8("name" + random.nextInt(8));
      nodes.get(random.nextInt(3)).set(kind, name, random.nextInt(4) / 2 * (1 + step % 2));
      network.setCutOff("c", step % 200 / 50 == 2);
      if (step % 200 == 0) {
        network.settle();
        nodes.set(2, new Node(network.start("c"), true));
        network.showAll();
      }
      network.run(100);
      for (Node node : nodes) {
        assertThat(node.channels.countNames(kind)).isEqualTo(node.channels.names(kind).size());
      }
    }
  }

  @Test
  void countOfNamesAllocatesNothingForEachName() {
    SimulatedPeers network = new SimulatedPeers(1);
    List<Node> nodes = three(network, true);
    int names = 3_000;
    for (int i = 0; i < names; i++) {
      nodes.get(i % 3).set(Subscribed.CHANNELS, Bytes.utf8("name" + i), 1);
    }
    network.settle();
    Channels channels = nodes.getFirst().channels;
    assertThat(channels.countNames(Subscribed.CHANNELS)).isEqualTo(names);
    nodes.forEach(node -> node.subscribe(true));
    network.settle();

    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    int count = channels.countNames(Subscribed.CHANNELS);
    long allocated = threads.getCurrentThreadAllocatedBytes() - before;
    assertThat(count).isEqualTo(names + 1);
    assertThat(allocated).as("less than a reference for each name").isLessThan(4L * names);
  }

  @Test
  void backlogOfSubscribersDelaysOnlyMessagesOfTheSameOrigin() {
    Node node = new Node(Peers.none(), true);
    node.subscribe(true);
    node.isBehind = true;
    Channels channels = node.channels;
    PeerNote message = new PeerNote(PeerNote.Topic.CHANNELS, 3, 0, NEWS, NEWS);
    PeerNote count = new PeerNote(PeerNote.Topic.CHANNELS, 0, 1, NEWS);
    for (int i = 0; i < 3; i++) {
      channels.publish(false, NEWS, NEWS);
    }
    assertThat(channels.isCongestedForScripts()).isTrue();
    assertThat(channels.delays(message)).isFalse();

    node.backlog.clear();
    for (int i = 0; i < 10; i++) {
      channels.handle(node.peers.self(), message);
    }
    assertThat(channels.isCongestedForScripts()).isFalse();
    assertThat(channels.delays(message)).isTrue();
    assertThat(channels.delays(count)).isFalse();
  }

  @Test
  void plantedBugsAreCaught() {
    assertThatThrownBy(() -> simulate(1, Bug.PUBLISH_REPLIES_AT_ONCE)).hasMessageContaining(ORDER);
    assertThatThrownBy(() -> simulate(1, Bug.SUBSCRIBE_REPLIES_AT_ONCE))
        .hasMessageContaining(COUNT);
  }

  @Test
  void nothingIsSentWithoutASubscriberAtAnotherNode() {
    SimulatedPeers network = new SimulatedPeers(1);
    Node node = three(network, true).getFirst();
    long before = node.peers.position();
    assertThat(node.channels.publish(false, NEWS, NEWS)).isZero();
    assertThat(node.peers.position()).isEqualTo(before);
  }

  @Test
  void withRedirectsMessagesArriveButCountsAreLocal() {
    SimulatedPeers network = new SimulatedPeers(1);
    List<Node> nodes = three(network, false);
    nodes.getLast().subscribe(true);
    network.settle();
    assertThat(nodes.getFirst().channels.publish(false, NEWS, NEWS)).isZero();
    assertThat(nodes.getFirst().channels.names(Subscribed.CHANNELS)).isEmpty();
    network.settle();
    assertThat(nodes.getLast().received).containsExactly(NEWS);
  }

  @Test
  void silentNodeTakesBoundedMemoryAndLearnsWhatItHasMissed() {
    SimulatedPeers network = new SimulatedPeers(1);
    List<Node> nodes = three(network, true);
    Node a = nodes.getFirst();
    Node c = nodes.getLast();
    c.subscribe(true);
    network.settle();
    network.setCutOff("c", true);
    Bytes large = Bytes.wrap(new byte[1 << 20]);
    for (int i = 0; i < 9; i++) {
      assertThat(a.channels.publish(false, NEWS, large)).isEqualTo(1);
    }
    assertThat(a.channels.isCongested()).isTrue();
    network.run(2000);
    assertThat(a.channels.isCongested()).isFalse();
    assertThat(a.channels.publish(false, NEWS, large)).isZero();
    a.subscribe(true); // dropped too

    network.setCutOff("c", false);
    network.settle();
    assertThat(c.received.size()).isEqualTo(9);
    assertThat(nodes).flatExtracting(node -> node.losses).containsExactly(NEWS);
    assertThat(c.losses).containsExactly(NEWS);
    assertThat(c.channels.subscribers(Subscribed.CHANNELS, NEWS)).isEqualTo(2);
  }

  @Test
  void droppedCountIsNoLossOfMessages() {
    SimulatedPeers network = new SimulatedPeers(1);
    List<Node> nodes = three(network, true);
    nodes.getLast().subscribe(true);
    network.settle();
    network.setCutOff("c", true);
    nodes.getFirst().channels.publish(false, NEWS, Bytes.wrap(new byte[9 << 20]));
    network.run(3000);
    nodes.getFirst().subscribe(true);

    network.setCutOff("c", false);
    network.settle();
    assertThat(nodes.getLast().received.size()).isEqualTo(1);
    assertThat(nodes.getLast().losses).isEmpty();
  }

  @Test
  void subscribersOfARestartedNodeAreForgotten() {
    SimulatedPeers network = new SimulatedPeers(1);
    List<Node> nodes = three(network, true);
    nodes.forEach(node -> node.subscribe(true));
    network.settle();
    Node restarted = new Node(network.start("c"), true);
    network.showAll();
    assertThat(nodes.getFirst().channels.receivers(false, NEWS)).isEqualTo(2);
    assertThat(restarted.channels.receivers(false, NEWS)).isEqualTo(2);
  }
}
