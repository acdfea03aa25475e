package dev.memdi.link;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class ReceiverNumbersTest {
  private static final ActorTestKit KIT = ActorTestKit.create("numbers", PeerLinksTest.CONFIG);

  private final ReceiverNumbers numbers = new ReceiverNumbers();

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  private static ActorRef<Object> receiver(String name) {
    return ActorRefResolver.get(KIT.system())
        .resolveActorRef("pekko://numbers@127.0.0.2:1/user/" + name);
  }

  @Test
  void eachReceiverHasItsOwnNumber() {
    for (int i = 0; i < 100; i++) {
      assertThat(numbers.next()).isEqualTo(i);
      numbers.add(receiver("r" + i));
    }
    for (int i = 0; i < 100; i++) {
      assertThat(numbers.of(receiver("r" + i))).hasValue(i);
      assertThat(numbers.of(receiver("r" + i + "#7"))).isEmpty(); // a later actor of that name
    }
  }

  @Test
  void aReferenceThatIsCreatedAgainHasTheSameNumber() {
    numbers.add(receiver("other"));
    numbers.add(receiver("one"));
    for (int i = 0; i <= ReceiverNumbers.MAX; i++) {
      assertThat(numbers.of(receiver("one"))).hasValue(1);
    }
  }

  /** Reports its message adapter, and so does an anonymous child. */
  private static Behavior<Object> reporting(ActorRef<ActorRef<?>> adapters, boolean hasChild) {
    return Behaviors.setup(context -> {
      adapters.tell(context.messageAdapter(String.class, it -> it));
      if (hasChild) {
        adapters.tell(context.spawnAnonymous(Behaviors.empty()));
        context.spawnAnonymous(reporting(adapters, false));
      }
      return Behaviors.ignore();
    });
  }

  @Test
  void shortLivedActorsGetNoNumber() {
    TestProbe<ActorRef<?>> refs = KIT.createTestProbe();
    KIT.spawn(reporting(refs.getRef(), true), "session-0");

    assertThat(numbers.takes(refs.receiveMessage())).as("adapter of a named actor").isTrue();
    assertThat(numbers.takes(refs.receiveMessage())).as("anonymous actor").isFalse();
    assertThat(numbers.takes(refs.receiveMessage())).as("adapter of such an actor").isFalse();
  }

  @Test
  void knownReceiversCanBeSentToWhenThereIsNoNumberLeft() {
    for (int i = 0; i < ReceiverNumbers.MAX; i++) {
      assertThat(numbers.takes(receiver("r" + i))).isTrue();
      numbers.add(receiver("r" + i));
    }
    assertThat(numbers.takes(receiver("r0"))).isTrue();
    assertThat(numbers.takes(receiver("another"))).isFalse();
  }
}
