package dev.memdi.store.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Answers;
import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.BurstDecoder;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.api.codec.LoggedCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;

class HeldWritesTest {
  private static final WriteBounds BOUNDS =
      new WriteBounds(64 << 20, 64 << 20, WriteBounds.Room.FULL);

  private final ActorRef<Answers> edge = TestInbox.<Answers>create("edge").getRef();
  private final ActorRef<Answers> otherEdge = TestInbox.<Answers>create("other").getRef();
  private final HeldWrites held = new HeldWrites();

  @Test
  void proposesEachWriteOnceAndInOrder() {
    held.add(write(7, Bytes.EMPTY), edge);
    held.add(write(5, Bytes.EMPTY), edge);
    held.add(write(7, Bytes.EMPTY), edge);

    assertThat(propose())
        .extracting(burst -> new BurstDecoder(burst).next())
        .containsExactly(write(7, Bytes.EMPTY), write(5, Bytes.EMPTY));
    assertThat(propose()).isEmpty();
  }

  @Test
  void theEdgeOfTheLatestRetryIsAnsweredOnce() {
    held.add(write(7, Bytes.EMPTY), edge);
    held.add(write(7, Bytes.EMPTY), otherEdge);
    Burst burst = propose().getFirst();

    assertThat(held.takeRequester(BurstEncoder.expire(1))).isEmpty();
    assertThat(held.takeRequester(burst)).contains(otherEdge);
    assertThat(held.takeRequester(burst)).isEmpty();
  }

  @Test
  void transactionKeepsItsRulesAndItsAllowance() {
    var whole =
        new LoggedCommand.Client(
            1, 3, 7, write(7, Bytes.EMPTY).write(), BOUNDS, true, 1 << 20, null, null);
    held.add(whole, edge);

    assertThat(new BurstDecoder(propose().getFirst()).next()).isEqualTo(whole);
  }

  @Test
  void keepsNothingOfAnEarlierLeadership() {
    held.add(write(7, Bytes.EMPTY), edge);
    Burst proposed = propose().getFirst();
    held.add(write(8, Bytes.EMPTY), edge);
    held.clear();

    assertThat(held.takeRequester(proposed)).isEmpty();
    assertThat(propose()).isEmpty();
  }

  @Test
  void dropsWritesBeyondItsBound() {
    Bytes large = Bytes.wrap(new byte[16 << 20]);
    IntStream.range(5, 10).forEach(sequence -> held.add(write(sequence, large), edge));
    assertThat(propose().size()).isEqualTo(4);

    held.add(write(10, Bytes.EMPTY), edge);
    assertThat(propose()).hasSize(1);
  }

  private List<Burst> propose() {
    List<Burst> bursts = new ArrayList<>();
    held.propose(bursts::add);
    return bursts;
  }

  private static LoggedCommand.Client write(long sequence, Bytes value) {
    BurstEncoder encoder = new BurstEncoder(1, BOUNDS);
    encoder.add(sequence, Operation.Set.of(Key.utf8("k"), value));
    return (LoggedCommand.Client) new BurstDecoder(encoder.build(3)).next();
  }
}
