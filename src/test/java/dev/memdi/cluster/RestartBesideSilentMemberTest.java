package dev.memdi.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.MachineClock;
import dev.memdi.Ports;
import dev.memdi.api.Clock;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.discovery.Joining;
import dev.memdi.cluster.transport.ActorLocator;
import dev.memdi.config.Address;
import dev.memdi.testing.Await;
import dev.memdi.testing.LogLines;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ClusterEvent.MemberEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Subscribe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.event.Level;

/** Nodes restart while other nodes of the cluster are silent. */
@Timeout(180)
@Tag("cluster")
@Tag("long")
class RestartBesideSilentMemberTest {
  private final TreeMap<String, RealNode> nodes = new TreeMap<>();
  private final List<Address> seeds =
      Stream.generate(Ports::free).limit(5).map(port -> new Address("127.0.0.1", port)).toList();

  @AfterEach
  void stop() {
    nodes.values().forEach(node -> node.kit.shutdownTestKit());
  }

  @Test
  void restartedNodesRejoinAfterTheLossOfAZoneAndItsNodesStayMembers() {
    Clock clock = new MachineClock();
    for (int i = 0; i < seeds.size(); i++) {
      start(i, 1, clock);
    }
    nodes.put("f", RealNode.start(new NodeId("f", 1), 0, seeds, clock));
    nodes.values().forEach(node -> node.awaitUp(6));

    List.of("e", "f", "a", "b").forEach(name -> nodes.get(name).die());
    start(0, 2, clock);
    start(1, 2, clock);

    for (String name : List.of("a", "b", "c", "d")) {
      nodes.get(name).awaitIncarnations("a2", "b2", "c1", "d1", "e1", "f1");
    }
  }

  /** Only one of the two restarted nodes merges. The other must not meet its predecessor. */
  @Test
  void oldAndNewMembershipMergeAndKeepOnlyTheLiveIncarnations() {
    Clock clock = new MachineClock();
    restartAllButC(clock);
    List<Member> predecessors = new CopyOnWriteArrayList<>();
    nodes.values().forEach(node -> collectPredecessors(node, predecessors));

    // Stands for b's handshake. Without any, b drops c's messages until c resends Pekko's.
    new ActorLocator(nodes.get("b").kit.system())
        .actorAt(nodes.get("c").address().toString(), "/system/nobody")
        .tell("hello");
    mergeAWithC(clock, List.of());

    nodes.values().forEach(node -> node.awaitIncarnations("a2", "b2", "c1"));
    for (RealNode node : nodes.values()) {
      node.awaitUp(3);
      assertThat(Cluster.get(node.kit.system()).selfMember().status()).isEqualTo(MemberStatus.up());
    }
    assertThat(predecessors).isEmpty();
  }

  @Test
  void membershipsMergeAlsoIfARestartedNodeIsSilent() {
    Clock clock = new MachineClock();
    restartAllButC(clock);
    nodes.remove("b").die();

    mergeAWithC(clock, List.of(new NodeId("b", 1)));

    nodes.values().forEach(node -> node.awaitIncarnations("a2", "b2", "c1"));
  }

  private void restartAllButC(Clock clock) {
    for (int i = 0; i < 3; i++) {
      start(i, 1, clock);
    }
    nodes.values().forEach(node -> node.awaitUp(3));
    List.of("a", "b").forEach(name -> nodes.get(name).die());
    for (int i = 0; i < 2; i++) {
      NodeId id = new NodeId("ab".substring(i, i + 1), 2);
      nodes.put(id.name(), RealNode.start(id, seeds.get(i).port(), seeds.subList(0, 1), clock));
    }
    List.of("a", "b").forEach(name -> nodes.get(name).awaitUp(2));
  }

  private void mergeAWithC(Clock clock, List<NodeId> ended) {
    RealNode a = nodes.get("a");
    RealNode c = nodes.get("c");
    Map<RealNode, ActorRef<Merging.With>> merging = new HashMap<>();
    nodes.values().forEach(node -> merging.put(node, Merging.start(node.kit.system(), clock)));

    // As in Rejoining, a node asks only as long as the other one is missing from its members.
    Await.until(
        "a and c to be members at each other",
        () -> {
          List<RealNode> asking = new ArrayList<>();
          Map.of(a, c, c, a)
              .forEach((node, other) -> {
                if (!hasMember(node, other)) {
                  asking.add(node);
                  merging.get(node).tell(new Merging.With(other.address(), ended));
                }
              });
          return Await.unless(asking.isEmpty(), "not yet");
        });
  }

  private static boolean hasMember(RealNode node, RealNode other) {
    Member wanted = Cluster.get(other.kit.system()).selfMember();
    return Cluster.get(node.kit.system()).state().members().contains(wanted);
  }

  /** Notes each other incarnation at its own address that the node hears of. */
  private static void collectPredecessors(RealNode node, List<Member> found) {
    Cluster cluster = Cluster.get(node.kit.system());
    Member self = cluster.selfMember();
    ActorRef<MemberEvent> listener =
        node.kit.spawn(
            Behaviors.<MemberEvent>receiveMessage(event -> {
              if (event.member().address().equals(self.address()) && !event.member().equals(self)) {
                found.add(event.member());
              }
              return Behaviors.same();
            }));
    cluster.subscriptions().tell(Subscribe.create(listener, MemberEvent.class));
  }

  /** The three that restart are a majority of the seeds, and in no cluster. */
  @Test
  void firstSeedStartsNoClusterBesideOneThatDoesNotLetItIn() {
    Clock clock = new MachineClock();
    for (int i = 0; i < seeds.size(); i++) {
      NodeId id = new NodeId("abcde".substring(i, i + 1), 1);
      nodes.put(id.name(), RealNode.startWithoutFollowing(id, seeds.get(i).port(), seeds, clock));
    }
    RealNode silent = RealNode.start(new NodeId("f", 1), 0, seeds, clock);
    nodes.put("f", silent);
    nodes.values().forEach(node -> node.awaitUp(6));
    Address address = silent.address();

    silent.die();
    for (String name : List.of("a", "b", "c")) {
      nodes.get(name).die();
    }
    start(1, 2, clock);
    start(2, 2, clock);
    FastClock fast = new FastClock();
    LogLines.enableInfo(Joining.class);
    RealNode first = start(0, 2, fast);
    // Before that, a fast clock would cut the time that the members have for their answers.
    // The test kit also sees the logs of the other nodes.
    LoggingTestKit.empty()
        .withMessageRegex(
            "(?s)this node, " + first.address() + ", .*answers, and is in a cluster.*")
        .withCheckExcess(false)
        .expect(first.kit.system(), () -> null);
    fast.speedUp();

    LoggingTestKit.empty()
        .withLogLevel(Level.WARN)
        .withMessageRegex(
            "(?s).*waiting to join for 1\\d\\d s.*a cluster that does not let this node in.*")
        .expect(first.kit.system(), () -> null);
    assertThat(Cluster.get(first.kit.system()).selfMember().status())
        .isEqualTo(MemberStatus.removed());

    // A fast clock multiplies the node's questions, and the order would wait behind all of them.
    fast.slowDown();
    new PekkoMembership(nodes.get("d").kit.system()).down(address.toString());
    first.awaitMembers(5);
  }

  private RealNode start(int seed, int life, Clock clock) {
    String name = "abcde".substring(seed, seed + 1);
    RealNode node = RealNode.start(new NodeId(name, life), seeds.get(seed).port(), seeds, clock);
    nodes.put(name, node);
    return node;
  }

  /** Runs ten times as fast as the machine's between {@link #speedUp} and {@link #slowDown}. */
  private static final class FastClock implements Clock {
    private volatile OptionalLong fastSince = OptionalLong.empty();
    private volatile OptionalLong fastUntil = OptionalLong.empty();

    void speedUp() {
      fastSince = OptionalLong.of(System.nanoTime());
    }

    void slowDown() {
      fastUntil = OptionalLong.of(System.nanoTime());
    }

    @Override
    public long nanos() {
      OptionalLong since = fastSince;
      OptionalLong until = fastUntil;
      long now = System.nanoTime();
      long end = until.orElse(now);
      return now + 9 * (end - since.orElse(end));
    }

    @Override
    public long epochMillis() {
      return System.currentTimeMillis();
    }
  }
}
