package dev.memdi.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.MachineClock;
import dev.memdi.Ports;
import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.discovery.Joining;
import dev.memdi.cluster.transport.ProbeConnection;
import dev.memdi.config.Address;
import dev.memdi.testing.LogLines;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.FishingOutcomes;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.event.Level;

/** Real actor systems, with the server's settings, that join each other over real connections. */
@Timeout(180)
@Tag("cluster")
@Tag("long")
class RealClusterTest {
  private static final NodeId A = new NodeId("a", 1);
  private static final NodeId B = new NodeId("b", 1);
  private static final NodeId NEXT_B = new NodeId("b", 2);

  private final List<RealNode> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.forEach(node -> node.kit.shutdownTestKit());
  }

  @Test
  void aNodeWithoutSeedsIsAClusterOfItsOwn() {
    RealNode a = start(A, 0, List.of());

    ClusterView view = a.sees(A);

    assertThat(view.nodes())
        .containsExactly(
            new ClusterView.Node(
                A,
                a.address().toString(),
                Optional.of("h:1"),
                Optional.empty(),
                true,
                false,
                5L,
                false,
                ClusterView.Node.LATEST,
                true,
                9L));
  }

  @Test
  void theFirstSeedBeginsAClusterWhenNoneOfTheOthersIsThere() {
    List<Integer> ports = freePorts(3);
    List<Address> seeds = ports.stream().map(port -> new Address("127.0.0.1", port)).toList();

    RealNode a = start(A, ports.getFirst(), seeds);
    a.sees(A);

    RealNode b = start(B, ports.getLast(), seeds);
    b.sees(A, B);
    a.sees(A, B);
  }

  /** When the name service is away, the others may be in a cluster. */
  @Test
  void theFirstSeedBeginsNoClusterWhileTheNamesOfTheOthersCannotBeResolved() {
    String unresolvable = "a".repeat(64); // no name may be so long
    int port = Ports.free();
    List<Address> seeds =
        List.of(
            new Address("127.0.0.1", port),
            new Address(unresolvable, 1),
            new Address(unresolvable, 2));

    LogLines.enableInfo(Joining.class);
    RealNode a = start(A, port, seeds, new FastClock());

    LoggingTestKit.empty()
        .withLogLevel(Level.INFO)
        .withMessageRegex("(?s).*waiting to join for \\d\\d s.*the others may be in one")
        .expect(a.kit.system(), () -> null);
    assertThat(Cluster.get(a.kit.system()).selfMember().status()).isEqualTo(MemberStatus.removed());
  }

  @Test
  void nodesThatStartTogetherMeet() {
    List<Integer> ports = freePorts(2);
    List<Address> seeds = ports.stream().map(port -> new Address("127.0.0.1", port)).toList();

    RealNode b = start(B, ports.getLast(), seeds);
    RealNode a = start(A, ports.getFirst(), seeds);

    a.sees(A, B);
    b.sees(A, B);
  }

  @Test
  void nodesMeetThroughASeed() {
    RealNode a = start(A, 0, List.of());
    RealNode b = start(B, 0, List.of(a.address()));

    assertThat(b.sees(A, B)).isEqualTo(a.sees(A, B));
  }

  @Test
  void aNodeSaysThatAnotherOneHasOtherSettings() {
    RealNode a = RealNode.start(A, List.of(), 3);
    nodes.add(a);
    a.sees(A);

    LoggingTestKit.warn("memdi.cluster.replicas is 3 here and 5 on the node at 127.0.0.1:")
        .expect(a.kit.system(), () -> nodes.add(RealNode.start(B, List.of(a.address()), 5)));
  }

  @Test
  void aLineBreaksWhenItsNodeEndsAndTheNextLifeGetsIn() {
    RealNode a = start(A, 0, List.of());
    int port = Ports.free();
    RealNode b = start(B, port, List.of(a.address()));
    ClusterView both = a.sees(A, B);
    TestProbe<NodeId> lost = a.kit.createTestProbe(NodeId.class);
    TestProbe<NodeId> dead = a.kit.createTestProbe(NodeId.class);
    TestProbe<CrashDetector.Command> overheard = a.kit.createTestProbe();
    ActorRef<CrashDetector.Command> lifelines =
        a.kit.spawn(
            Behaviors.monitor(
                CrashDetector.Command.class,
                overheard.ref(),
                CrashDetector.create(
                    A, new Random(1), _ -> {}, lost.ref()::tell, dead.ref()::tell)));
    lifelines.tell(new CrashDetector.ViewChanged(both));
    overheard.fishForMessage(
        RealNode.PATIENCE,
        command ->
            command instanceof CrashDetector.Heard(_, _, ProbeConnection.Event.Opened _)
                ? FishingOutcomes.complete()
                : FishingOutcomes.continueAndIgnore());

    b.die();

    lost.expectMessage(RealNode.PATIENCE, B);
    dead.expectMessage(RealNode.PATIENCE, B);

    RealNode next = start(NEXT_B, port, List.of(a.address()));
    next.sees(A, NEXT_B);
    a.sees(A, NEXT_B);
  }

  @Test
  void aNodeThatLeavesIsGone() {
    RealNode a = start(A, 0, List.of());
    RealNode b = start(B, 0, List.of(a.address()));
    a.sees(A, B);
    b.sees(A, B);

    new PekkoMembership(b.kit.system()).leave();

    a.sees(A);
    b.kit.system().getWhenTerminated().toCompletableFuture().join();
  }

  @Test
  void aNodeThatIsPutDownIsGoneThoughItDoesNotAnswer() {
    RealNode a = start(A, 0, List.of());
    RealNode b = start(B, 0, List.of(a.address()));
    a.sees(A, B);
    Address dead = b.address();
    b.die();

    new PekkoMembership(a.kit.system()).down(dead.toString());

    a.sees(A);
  }

  private static List<Integer> freePorts(int count) {
    return Stream.generate(Ports::free).limit(count).toList();
  }

  private RealNode start(NodeId id, int port, List<Address> seeds) {
    return start(id, port, seeds, new MachineClock());
  }

  private RealNode start(NodeId id, int port, List<Address> seeds, Clock clock) {
    RealNode node = RealNode.start(id, port, seeds, clock);
    nodes.add(node);
    return node;
  }
}
