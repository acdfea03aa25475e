package dev.memdi.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.linesOf;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Answers;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.ViewNodes;
import dev.memdi.config.Address;
import dev.memdi.config.ClusterSettings;
import dev.memdi.config.Settings;
import dev.memdi.link.LinkHandshake.Hello;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two nodes on this machine, with links between them; offers go by Pekko's remoting. */
@Tag("cluster")
@Tag("long")
class PeerLinksTest {
  private static final Duration LONG = Duration.ofSeconds(30);
  private static final String KEEPALIVE_TIMER = "02";
  private static final ClusterSettings.Link SETTINGS = new ClusterSettings.Link(true, 0, 16 << 20);

  static final Config CONFIG =
      ConfigFactory.parseString(
              """
              include classpath("memdi-pekko.conf")
              pekko.actor.provider = remote
              pekko.remote.artery.transport = tcp
              pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
              pekko.loglevel = ERROR
              """)
          .withFallback(ConfigFactory.load())
          .resolve();

  private static final class Node {
    final ActorTestKit kit;
    final NodeId id;
    final LinkRegistry linkRegistry = new LinkRegistry();
    final TestProbe<Answers> receiver;
    final TestProbe<PeerLinks.Command> overheard;
    final ActorRef<PeerLinks.Command> links;

    Node(String name, long incarnation, Config config) {
      kit = ActorTestKit.create("memdi", config);
      receiver = kit.createTestProbe();
      overheard = kit.createTestProbe();
      id = new NodeId(name, incarnation);
      links =
          kit.system()
              .systemActorOf(
                  Behaviors.monitor(
                      PeerLinks.Command.class,
                      overheard.getRef(),
                      PeerLinks.create(id, SETTINGS, "127.0.0.1", linkRegistry)),
                  PeerLinks.NAME,
                  DispatcherSelector.fromConfig(Settings.DATA_PATH));
    }

    org.apache.pekko.actor.Address pekkoAddress() {
      return Adapter.toClassic(kit.system()).provider().getDefaultAddress();
    }

    ClusterView.Node inView() {
      var address = pekkoAddress();
      return ViewNodes.of(
          id, address.getHost().orElseThrow() + ":" + address.getPort().orElseThrow(), true, false);
    }

    void sees(Node... nodes) {
      links.tell(
          new PeerLinks.ViewChanged(
              new ClusterView(List.of(nodes).stream().map(Node::inView).toList())));
    }

    /** What this actor is told next of that kind. */
    <T extends PeerLinks.Command> T next(Class<T> kind) {
      while (true) {
        PeerLinks.Command command = overheard.receiveMessage(LONG);
        if (kind.isInstance(command)) {
          return kind.cast(command);
        }
      }
    }

    ActorRef<Answers> receiverSeenFrom(Node other) {
      return seenFrom(other);
    }

    /**
     * By a thread that ends: Pekko keeps an actor system for as long as one that resolved there.
     */
    <T> ActorRef<T> seenFrom(Node other) {
      String path = ActorRefResolver.get(kit.system()).toSerializationFormat(receiver.getRef());
      CompletableFuture<ActorRef<T>> seen = new CompletableFuture<>();
      Thread.ofPlatform()
          .start(
              () -> seen.complete(ActorRefResolver.get(other.kit.system()).resolveActorRef(path)));
      return seen.join();
    }
  }

  private final Node a = new Node("a", 1, config());
  private final Node b = new Node("b", 2, config());

  /** Called before the fields of a subclass have values. */
  Config config() {
    return CONFIG;
  }

  /** A connection to a link port of this machine. */
  Socket connect(int port) throws IOException {
    return new Socket(InetAddress.getLoopbackAddress(), port);
  }

  @BeforeEach
  void meet() {
    a.sees(a, b);
    b.sees(a, b);
  }

  @AfterEach
  void end() {
    a.kit.shutdownTestKit();
    b.kit.shutdownTestKit();
  }

  /** The port for links of node b. */
  final int listeningPort() {
    return b.next(PeerLinks.Listening.class).port();
  }

  final void awaitLink() {
    assertThat(a.next(PeerLinks.Opened.class).node()).isEqualTo(b.id);
    assertThat(b.next(PeerLinks.Opened.class).node()).isEqualTo(a.id);
    // what comes behind it has been done when this is answered
    a.overheard.awaitAssert(LONG, () -> reached(a, b));
    b.overheard.awaitAssert(LONG, () -> reached(b, a));
  }

  private static boolean reached(Node from, Node to) {
    assertThat(from.linkRegistry.reaches(to.pekkoAddress())).isTrue();
    return true;
  }

  private static Answers answers(int shard, int bytes) {
    return new Answers(
        shard,
        List.of(
            new Answers.Answer(
                7,
                new Outcome.Done(
                    new Result.Found(
                        Bytes.wrap(new byte[bytes]), new Revision(1), Optional.empty()),
                    new Assurance.Linearizable()))));
  }

  @Test
  void messagesArriveInOrderInBothDirections() {
    awaitLink();
    ActorRef<Answers> atB = b.receiverSeenFrom(a);
    ActorRef<Answers> atA = a.receiverSeenFrom(b);
    for (int i = 0; i < 1000; i++) {
      assertThat(a.linkRegistry.send(atB, answers(i, 10 * i), 100 + 10 * i)).isTrue();
      assertThat(b.linkRegistry.send(atA, answers(i, 3), 100)).isTrue();
    }
    for (int i = 0; i < 1000; i++) {
      assertThat(b.receiver.receiveMessage(LONG)).isEqualTo(answers(i, 10 * i));
      assertThat(a.receiver.receiveMessage(LONG)).isEqualTo(answers(i, 3));
    }
  }

  @Test
  void aMessageLargerThanItsEstimateArrives() {
    awaitLink();
    assertThat(a.linkRegistry.send(b.receiverSeenFrom(a), answers(1, 150_000), 1)).isTrue();
    assertThat(b.receiver.receiveMessage(LONG)).isEqualTo(answers(1, 150_000));
  }

  @Test
  void moreThanMayWaitIsNotTaken() {
    awaitLink();
    assertThat(a.linkRegistry.send(b.receiverSeenFrom(a), answers(1, 1), 17 << 20)).isFalse();
  }

  @Test
  void aNodeWithoutALinkIsNotReached() {
    Node c = new Node("c", 3, config());
    try {
      assertThat(a.linkRegistry.send(c.receiverSeenFrom(a), answers(1, 1), 100)).isFalse();
    } finally {
      c.kit.shutdownTestKit();
    }
  }

  @Test
  void whoHasNoOfferIsTurnedAway() throws IOException {
    int port = listeningPort();
    byte[] hello = new Hello(a.id, b.id, Bytes.wrap(new byte[16])).encode();
    assertThat(answerTo(port, hello)).isEmpty();
    assertThat(answerTo(port, new byte[] {1, 2, 3})).isEmpty();
  }

  /** What the node says before it closes the connection. */
  private byte[] answerTo(int port, byte[] hello) throws IOException {
    try (Socket socket = connect(port);
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        InputStream in = socket.getInputStream()) {
      socket.setSoTimeout((int) LONG.toMillis());
      out.writeInt(0x4d4c3031);
      out.writeInt(hello.length);
      out.write(hello);
      out.flush();
      return in.readAllBytes();
    }
  }

  @Test
  void whatCannotBeWrittenHoldsNothingUp() {
    awaitLink();
    ActorRef<Object> anybody = b.seenFrom(a);
    var _ = a.linkRegistry.send(anybody, new Object(), 10); // which has nothing to write it with
    assertThat(a.linkRegistry.send(b.receiverSeenFrom(a), answers(1, 1), 100)).isTrue();
    assertThat(b.receiver.receiveMessage(LONG)).isEqualTo(answers(1, 1));
  }

  @Test
  void aLinkThatBreaksIsMadeAnew() {
    Link first = a.next(PeerLinks.Opened.class).link();
    assertThat(b.next(PeerLinks.Opened.class).node()).isEqualTo(a.id);
    first.close();
    Link second = a.next(PeerLinks.Opened.class).link();
    assertThat(second).isNotSameAs(first);
    assertThat(b.next(PeerLinks.Opened.class).node()).isEqualTo(a.id);
    a.overheard.awaitAssert(LONG, () -> reached(a, b));
    b.overheard.awaitAssert(LONG, () -> reached(b, a));
    assertThat(a.linkRegistry.send(b.receiverSeenFrom(a), answers(1, 1), 100)).isTrue();
    assertThat(b.receiver.receiveMessage(LONG)).isEqualTo(answers(1, 1));
  }

  /** A node whose machine has lost power never closes its connections. */
  @Test
  void afterAnOutageTcpProbesTheConnectionsThatRemotingHasAccepted() {
    awaitLink(); // b has sent its offer
    int port = a.pekkoAddress().getPort().orElseThrow();
    assertThat(timersOfAccepted(port)).isNotEmpty().doesNotContain(KEEPALIVE_TIMER);

    RemotingReset.start(a.kit.system(), Address.parse(b.inView().address()).orElseThrow());

    a.overheard.awaitAssert(
        LONG, () -> assertThat(timersOfAccepted(port)).contains(KEEPALIVE_TIMER));
  }

  /** The kind of TCP timer that runs for each open connection at that port, as Linux lists it. */
  private static List<String> timersOfAccepted(int port) {
    return Stream.of(new File("/proc/net/tcp"), new File("/proc/net/tcp6"))
        .filter(File::exists)
        .flatMap(table -> linesOf(table).stream())
        .map(line -> line.strip().split(" +"))
        .filter(row -> row[1].endsWith(":%04X".formatted(port)) && row[3].equals("01"))
        .map(row -> row[5].substring(0, 2))
        .toList();
  }

  @Test
  void aNodeThatIsOutOfViewIsNotReached() {
    awaitLink();
    a.sees(a);
    a.overheard.awaitAssert(
        LONG,
        () -> {
          assertThat(a.linkRegistry.reaches(b.pekkoAddress())).isFalse();
          return true;
        });
  }
}
