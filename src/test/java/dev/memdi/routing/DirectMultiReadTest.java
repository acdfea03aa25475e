package dev.memdi.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Assurance;
import dev.memdi.api.Clock;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.raft.AppliedReplicas;
import dev.memdi.raft.DirectReads;
import dev.memdi.raft.core.Subject;
import dev.memdi.store.StateMachine;
import dev.memdi.store.StateMachines;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.TransactionCodec;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class DirectMultiReadTest {
  private static final List<Operation.Read> OF_BOTH_SHARDS =
      List.of(new Operation.Get(Key.utf8("a")), new Operation.Get(Key.utf8("b")));
  private static final ExecRouting ROUTING =
      new ExecRouting(
          2,
          (_, _) -> {
            throw new AssertionError("a message was sent");
          });

  private record Stopped(long nanos, long epochMillis) implements Clock {}

  private final Clock clock = new Stopped(Subject.ofThree().now, 0);
  private final List<DirectReads> replicas =
      List.of(new DirectReads(clock), new DirectReads(clock));

  @BeforeEach
  void leadBothShards() {
    replicas.forEach(replica -> AppliedReplicas.lead(replica, 10));
  }

  @Test
  void leaderOfAllShardsAnswersAtOnce() {
    assertThat(new DirectMultiRead(replicas).read(OF_BOTH_SHARDS, ROUTING))
        .isEqualTo(
            new Outcome.Done(
                new Result.Many(List.of(new Result.Missing(), new Result.Missing())),
                new Assurance.Linearizable()));
  }

  @Test
  void entryThatIsAppliedMeanwhileLeavesNoCommonMoment() {
    DirectMultiRead begun = new DirectMultiRead(replicas);

    AppliedReplicas.lead(replicas.getFirst(), 11);

    assertThat(begun.read(OF_BOTH_SHARDS, ROUTING)).isNull();
  }

  @Test
  void lockedKeyIsNotRead() {
    lockOnItsShard(Key.utf8("b"));

    assertThat(new DirectMultiRead(replicas).read(OF_BOTH_SHARDS, ROUTING)).isNull();
  }

  @Test
  void lockOfAnotherKeyDoesNotMatter() {
    lockOnItsShard(Key.utf8("{b}other"));

    assertThat(new DirectMultiRead(replicas).read(OF_BOTH_SHARDS, ROUTING)).isNotNull();
  }

  private void lockOnItsShard(Key key) {
    var lock = new CommitMessage.Lock(new BatchId(0, 1, 1), List.of(key), false);
    StateMachine state = StateMachines.emptyAt(10);
    BurstEncoder burst = new BurstEncoder(1);
    burst.add(1, TransactionCodec.operation(lock));
    state.apply(11, 0, List.of(burst.build(1)), StateMachines.NOBODY);
    AppliedReplicas.lead(replicas.get(ROUTING.shardOf(key)), state);
  }

  @Test
  void shardWithoutALeaseHereIsNotRead() {
    AppliedReplicas.apply(replicas.getFirst(), 10);

    assertThat(new DirectMultiRead(replicas).read(OF_BOTH_SHARDS, ROUTING)).isNull();
  }
}
