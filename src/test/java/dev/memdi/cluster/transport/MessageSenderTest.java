package dev.memdi.cluster.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Answers;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.memory.ChildAccount;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two nodes, connected by TCP. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MessageSenderTest {
  private static final int MIB = 1024 * 1024;
  private static final int MAX_ORDINARY = 192 * 1024;
  private static final Duration LONG = Duration.ofSeconds(30);

  private static final Config CONFIG =
      ConfigFactory.parseString(
              """
              include classpath("memdi-pekko.conf")
              pekko.actor.provider = remote
              pekko.remote.artery.transport = tcp
              pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
              pekko.loglevel = ERROR # a node that ends makes the other warn of closed connections
              """)
          .withFallback(ConfigFactory.load())
          .resolve();

  /** A node whose bulk actor is overheard. */
  private static final class Node {
    final ActorTestKit kit = ActorTestKit.create("memdi", CONFIG);
    final MessageSender post = new MessageSender(kit.system());
    final TestProbe<LargeMessageReceiver.Command> parcels = kit.createTestProbe();
    final TestProbe<Answers> receiver = kit.createTestProbe();

    Node() {
      kit.system()
          .systemActorOf(
              Behaviors.setup(context -> {
                context.spawn(
                    Behaviors.monitor(
                        LargeMessageReceiver.Command.class,
                        parcels.getRef(),
                        LargeMessageReceiver.create("write")),
                    LargeMessageReceiver.NAME);
                return Behaviors.empty();
              }),
              "memdi",
              Props.empty());
    }

    Object nextParcel() {
      while (true) {
        if (parcels.receiveMessage(LONG) instanceof LargeMessageReceiver.LargeMessage<?> parcel) {
          return parcel.message();
        }
      }
    }

    /** This node's receiver as another node sees it. */
    ActorRef<Answers> receiverSeenFrom(Node other) {
      String path = ActorRefResolver.get(kit.system()).toSerializationFormat(receiver.getRef());
      return ActorRefResolver.get(other.kit.system()).resolveActorRef(path);
    }
  }

  private Node here;
  private Node there;

  @BeforeAll
  void start() {
    here = new Node();
    there = new Node();
  }

  @AfterAll
  void stop() {
    here.kit.shutdownTestKit();
    there.kit.shutdownTestKit();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void messageWithinTheWindowArrivesWhole(int mebibytes) {
    Answers answers = answers(mebibytes * MIB);

    here.post.send(there.receiverSeenFrom(here), answers, mebibytes * MIB);

    assertThat(there.receiver.receiveMessage(LONG)).isEqualTo(answers);
    assertThat(there.nextParcel()).isEqualTo(answers);
  }

  @Test
  void largeReplyIsDroppedWhileOthersFillTheHeap() {
    ActorRef<Answers> to = there.receiverSeenFrom(here);
    Transfers transfers = Transfers.of(here.kit.system());
    long backlog = Runtime.getRuntime().maxMemory() / 4;
    transfers.count(here.receiver.getRef(), backlog);
    here.post.sendUnlessCongested(to, answers(2 * MIB), 2 * MIB);
    here.post.sendUnlessCongested(to, answers(100), 100);
    transfers.count(here.receiver.getRef(), -backlog);
    assertThat(there.receiver.receiveMessage(LONG)).isEqualTo(answers(100));

    here.post.sendUnlessCongested(to, answers(MIB), MIB);

    assertThat(there.receiver.receiveMessage(LONG)).isEqualTo(answers(MIB));
  }

  @Test
  void nodeGetsOneLargeMessageAtATimeWhileTheirMemoryIsFull() {
    ActorRef<Answers> to = there.receiverSeenFrom(here);
    ActorRef<?> neighbour =
        LargeMessageReceiver.at(to.path().address(), ActorRefResolver.get(here.kit.system()));
    Transfers transfers = Transfers.of(here.kit.system());
    ChildAccount replies = MemoryAccount.of(here.kit.system()).child(Use.REPLIES);
    here.parcels.awaitAssert(LONG, () -> assertThat(here.post.bytesInFlight(to)).isZero());
    transfers.count(neighbour, MIB);
    assertThat(here.post.isSending(to)).isFalse();

    Reservation all = replies.reserve();
    all.set(replies.limit());
    boolean waitsForTheFirst = here.post.isSending(to);
    transfers.count(neighbour, -MIB);
    boolean waitsForMemory = here.post.isSending(to);
    all.close();

    assertThat(waitsForTheFirst).isTrue();
    assertThat(waitsForMemory).isFalse();
  }

  @Test
  void messageAboveTheWindowArrivesInFragments() {
    ActorRef<Answers> to = there.receiverSeenFrom(here);
    Answers first = answers(4 * MIB);
    Answers second = answers(MIB);
    here.post.send(to, first, 4 * MIB);
    here.post.send(to, second, MIB);

    assertThat(there.receiver.receiveSeveralMessages(2, LONG)).containsExactly(first, second);
    here.parcels.awaitAssert(
        LONG, Duration.ofMillis(1), () -> assertThat(here.post.bytesInFlight(to)).isZero());
    assertThat(there.post.bytesInFlight(there.receiver.ref())).isZero();
    assertThat(there.parcels.receiveSeveralMessages(20, LONG))
        .anyMatch(Fragment.Data.class::isInstance);
  }

  @Test
  void messageThatWouldTravelWholeCanBeSentInFragments() {
    ActorRef<Answers> to = there.receiverSeenFrom(here);
    assertThat(IntStream.of(MAX_ORDINARY, MAX_ORDINARY + 1, 3 * MIB, 3 * MIB + 1))
        .map(here.post::isLargeButWhole)
        .containsExactly(false, true, true, false);
    here.post.sendInFragments(to, answers(MIB + 7), MIB);

    assertThat(there.receiver.receiveMessage(LONG)).isEqualTo(answers(MIB + 7));
    here.parcels.awaitAssert(
        LONG, Duration.ofMillis(1), () -> assertThat(here.post.bytesInFlight(to)).isZero());
    here.post.send(to, answers(MIB), MIB);
    assertThat(there.receiver.receiveMessage(LONG)).isEqualTo(answers(MIB));
    assertThat(there.nextParcel()).as("the first whole message").isEqualTo(answers(MIB));
  }

  @Test
  void onlyALargeMessageGoesAsAParcel() {
    ActorRef<Answers> to = there.receiverSeenFrom(here);
    Answers small = answers(MAX_ORDINARY);
    Answers large = answers(MAX_ORDINARY + 1);

    here.post.send(to, small, MAX_ORDINARY);
    assertThat(there.receiver.receiveMessage(LONG)).isEqualTo(small);
    here.post.send(to, large, MAX_ORDINARY + 1);
    assertThat(there.receiver.receiveMessage(LONG)).isEqualTo(large);

    assertThat(there.nextParcel()).as("the first parcel").isEqualTo(large);
  }

  /** The link declines, so the reply goes to the relay's actor for large messages. */
  @Test
  void replyToAReferenceFromAMessageTakesTheRelayWhileThereIsOne() {
    ActorRef<Answers> to = there.receiverSeenFrom(here);
    RefCodec refs = new RefCodec((ExtendedActorSystem) here.kit.system().classicSystem());
    ByteWriter out = new ByteWriter();
    refs.write(to, out);
    byte[] bytes = out.toBytes().array();
    TestProbe<LargeMessageReceiver.Command> relay = here.kit.createTestProbe();
    Relays relays = Relays.of(here.kit.system());
    Answers answers = answers(100);

    ActorRef<Answers> replyTo;
    relays.use(
        Map.of(to.path().address(), new Relays.Relay(DirectTransport.NONE, relay.ref())),
        DirectTransport.NONE);
    try {
      replyTo = refs.read(new ByteReader(bytes, 0, bytes.length));
      assertThat(replyTo).isEqualTo(to);
      replyTo.tell(answers);
      relay.expectMessage(LONG, new LargeMessageReceiver.LargeMessage<>(to, answers));
    } finally {
      relays.use(Map.of(), DirectTransport.NONE);
    }

    replyTo.tell(answers);
    assertThat(there.receiver.receiveMessage(LONG)).isEqualTo(answers);
  }

  @Test
  void withinANodeEvenALargeMessageGoesStraight() {
    Answers large = answers(MIB);

    here.post.send(here.receiver.getRef(), large, MIB);
    assertThat(here.receiver.receiveMessage(LONG)).isSameAs(large);

    Answers other = answers(MIB + 1);
    there.post.send(here.receiverSeenFrom(there), other, MIB + 1);
    assertThat(here.nextParcel()).as("the first parcel").isEqualTo(other);
    here.receiver.receiveMessage(LONG);
  }

  /**
   * The stream for large messages is one of its own: what is in it is not in the ordinary one's
   * way.
   */
  @Test
  void whatTheApplicationHasForLargeMessagesIsKept() {
    Config config =
        ConfigFactory.parseString(
                """
                pekko.remote.artery.large-message-destinations = ["/user/theirs"]
                include classpath("memdi-pekko.conf")
                """)
            .withFallback(ConfigFactory.load())
            .resolve();

    assertThat(config.getStringList("pekko.remote.artery.large-message-destinations"))
        .containsExactly("/user/theirs", LargeMessageReceiver.PATH);
  }

  private static Answers answers(int bytes) {
    byte[] value = new byte[bytes];
    for (int i = 0; i < bytes; i += 1000) {
      value[i] = (byte) (i / 1000);
    }
    return new Answers(
        1,
        List.of(
            new Answers.Answer(
                1,
                new Outcome.Done(
                    new Result.Found(Bytes.wrap(value), new Revision(1), Optional.empty()),
                    new Assurance.Linearizable()))));
  }
}
