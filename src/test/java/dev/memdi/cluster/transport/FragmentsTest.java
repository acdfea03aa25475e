package dev.memdi.cluster.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.memory.Accounts;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;

/** Both ends of a transfer, with fragments of 10 bytes on a network that the test runs. */
class FragmentsTest {
  private static final int HEAP = 8000;

  private final ActorRef<?> one = TestInbox.create("one").getRef();
  private final ActorRef<?> other = TestInbox.create("other").getRef();
  private final MemoryAccount account = Accounts.ample();
  private final Random random = new Random(1);
  private final Deque<Fragment> network = new ArrayDeque<>();
  private final List<byte[]> delivered = new ArrayList<>();
  private Predicate<Fragment> loses = _ -> false;
  private boolean hasHeap = true;
  private long inFlight;
  private long sentBytes;

  private final FragmentHost host =
      new FragmentHost() {
        @Override
        public void send(ActorRef<?> onNode, Fragment fragment) {
          sentBytes += fragment instanceof Fragment.Data data ? data.bytes().length() : 0;
          if (!loses.test(fragment)) {
            network.add(fragment);
          }
        }

        @Override
        public void encode(Object message, Consumer<Optional<Encoded>> then) {
          ByteBuffer all = ByteBuffer.wrap((byte[]) message);
          then.accept(
              Optional.of(
                  new Encoded(
                      1,
                      "",
                      List.of(all.slice(0, 3), all.slice(3, 0), all.slice(3, all.limit() - 3)))));
        }

        @Override
        public void deliver(Fragment.Header header, byte[] message, Runnable then) {
          delivered.add(message);
          then.run();
        }

        @Override
        public boolean hasHeapFor(Fragment.Header header) {
          return hasHeap;
        }

        @Override
        public void count(ActorRef<?> to, long more) {
          inFlight += more;
        }
      };

  private final FragmentSender sender = new FragmentSender(host, one, 10, 0);
  private FragmentReceiver receiver = new FragmentReceiver(host, HEAP);

  private byte[] send(ActorRef<?> to, int length) {
    byte[] message = new byte[length];
    random.nextBytes(message);
    inFlight += length;
    Reservation paid = account.reserve(Use.REPLIES);
    paid.set(length);
    sender.add(new FragmentSender.Send(to, message, length, paid));
    return message;
  }

  private void carry(int fragments) {
    for (int i = 0; i < fragments && !network.isEmpty(); i++) {
      switch (network.remove()) {
        case Fragment.Data data -> receiver.received(data);
        case Fragment.Probe probe -> receiver.received(probe);
        case Fragment.Receipt receipt -> sender.received(receipt);
      }
    }
  }

  private void runToTheEnd(int fragmentsPerTick) {
    for (int tick = 0; tick < 1000; tick++) {
      carry(fragmentsPerTick);
      sender.tick();
      receiver.tick();
    }
    assertThat(sender.isIdle() && receiver.isIdle()).as("both ends are idle").isTrue();
    assertThat(inFlight).isZero();
    assertThat(account.child(Use.REPLIES).used()).isZero();
    assertThat(receiver.heldBytes()).isZero();
  }

  @Test
  void messagesArriveOnceAndInOrderWhileFragmentsAreLost() {
    loses = _ -> random.nextInt(5) == 0;
    List<byte[]> sent = List.of(send(one, 995), send(one, 20), send(one, 500));
    runToTheEnd(100);
    assertThat(delivered).containsExactlyElementsOf(sent);
  }

  @Test
  void slowNetworkCausesNoRetry() {
    byte[] message = send(one, 1000);
    runToTheEnd(3);
    assertThat(delivered).containsExactly(message);
    assertThat(sentBytes).isEqualTo(1000);
  }

  @Test
  void smallMessagePassesWhileLargeOnesWaitForMemory() {
    ActorRef<?> third = TestInbox.create("third").getRef();
    byte[] largest = send(one, 2000);
    byte[] large = send(other, 200);
    byte[] small = send(third, 100);
    runToTheEnd(100);
    assertThat(delivered).containsExactly(small, largest, large);
  }

  @Test
  void largeMessageWaitsForTheRealHeapButNotForEver() {
    hasHeap = false;
    byte[] large = send(one, 200);
    byte[] small = send(other, 100);
    for (int i = 1; i < FragmentReceiver.MAX_HEAP_TICKS; i++) {
      carry(1000);
      sender.tick();
      receiver.tick();
    }
    assertThat(delivered).containsExactly(small);

    runToTheEnd(10);
    assertThat(delivered).containsExactly(small, large);
  }

  @Test
  void largeMessageDoesNotWaitForLaterOnes() {
    for (int i = 0; i < 20; i++) {
      send(one, 100);
      send(other, 300);
    }
    send(TestInbox.create("third").getRef(), 2000);
    runToTheEnd(20);
    assertThat(delivered).hasSize(41);
    assertThat(delivered.stream().map(message -> message.length).filter(length -> length > 100))
        .startsWith(300, 2000);
  }

  @Test
  void smallMessagesWaitForMemoryToo() {
    for (int i = 0; i < 30; i++) {
      send(TestInbox.create("actor-" + i).getRef(), 100);
    }
    carry(network.size());
    assertThat(network)
        .filteredOn(it -> it instanceof Fragment.Receipt receipt && receipt.received() == 10)
        .as("the messages that have begun, of which the first has ended")
        .hasSize(1 + HEAP / 8 / 100);
    runToTheEnd(1000);
    assertThat(delivered).hasSize(30);
  }

  @Test
  void messageThatTheHeapCannotHoldIsDropped() {
    send(one, HEAP / 2);
    byte[] next = send(one, 100);
    runToTheEnd(100);
    assertThat(delivered).containsExactly(next);
  }

  @Test
  void senderGivesUpWhenTheReceiverIsSilent() {
    send(one, 1000);
    send(one, 1000);
    carry(50);
    loses = _ -> true;
    runToTheEnd(100);
    assertThat(delivered).isEmpty();
  }

  @Test
  void senderGivesUpAMessageWhoseBeginningARestartHasLost() {
    send(one, 1000);
    byte[] next = send(one, 100);
    carry(50);
    inFlight--; // the count of the earlier receiver
    receiver = new FragmentReceiver(host, HEAP);
    runToTheEnd(100);
    assertThat(delivered).containsExactly(next);
  }
}
