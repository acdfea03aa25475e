package dev.memdi.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.codec.FreezeChange;
import dev.memdi.command.PopReceipt;
import dev.memdi.command.Popped;
import dev.memdi.command.RandomCalls;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.ShardEffects;
import dev.memdi.store.transaction.TransactionCodec;
import dev.memdi.table.layered.FlushRules;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnconfirmedPopsTest {
  private static final int LATEST = ClusterView.Node.LATEST;

  private final TestShard shard = new TestShard();

  private static Operation.Steps write(Step... steps) {
    return new Operation.Steps(List.of(), List.of(steps));
  }

  private static Step ticketed(String pop, long ticket) {
    return Popped.withTicket(RandomCalls.of(pop), ticket);
  }

  private static Result only(Outcome outcome) {
    return ((Result.Many) ((Outcome.Done) outcome).result()).results().getFirst();
  }

  private Result run(String command) {
    return only(shard.apply(write(RandomCalls.of(command))));
  }

  private List<Result> contents() {
    return Stream.of("LRANGE l 0 -1", "ZRANGE z 0 -1 WITHSCORES", "PEXPIRETIME l", "PEXPIRETIME z")
        .map(this::run)
        .toList();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "LPOP l",
        "rpop l",
        "bLpOp l 0",
        "LPOP l 2",
        "RPOP l 9",
        "BLPOP none l 0",
        "BRPOP none l 0",
        "LMPOP 2 none l LEFT COUNT 2",
        "LMPOP 1 l right",
        "BLMPOP 0 2 none l RIGHT COUNT 2",
        "BLMPOP 0 1 l left",
        "ZPOPMIN z",
        "ZPOPMAX z 9",
        "BZPOPMIN none z 0",
        "BZPOPMAX z 0",
        "ZMPOP 2 none z MIN COUNT 2",
        "BZMPOP 0 1 z MAX COUNT 2"
      })
  void returnUndoesAPop(String pop) {
    run("RPUSH l a b c");
    run("ZADD z -inf a 0.1 b 1e300 c");
    run("PEXPIRE l 5000");
    run("PEXPIRE z 7000");
    List<Result> before = contents();

    shard.apply(write(ticketed(pop, 1)));
    assertThat(contents()).isNotEqualTo(before);
    assertThat(shard.state.pops().all()).hasSize(1);
    shard.apply(write(shard.state.pops().all().getFirst().step()));

    assertThat(contents()).isEqualTo(before);
  }

  @Test
  void keyThatExistsAgainKeepsItsOwnDeadline() {
    run("RPUSH l a");
    run("PEXPIRE l 5000");
    shard.apply(write(ticketed("LPOP l", 1)));
    run("RPUSH l b");

    shard.apply(write(shard.state.pops().all().getFirst().step()));

    assertThat(run("LLEN l")).isEqualTo(new Result.Replied(ReplyValue.integer(2)));
    assertThat(run("PTTL l")).isEqualTo(new Result.Replied(ReplyValue.integer(-1)));
  }

  @Test
  void onlyAPopThatItsEdgeFollowsRepliesWithTheDeadline() {
    run("RPUSH l a b c");
    run("PEXPIRE l 5000");
    List<Bytes> pop = RandomCalls.of("LPOP l").call().words();
    Step.Call ofOldCluster = DataCommands.of(pop).step(pop, 0, 0, 7, 11);

    assertThat(only(shard.apply(write(DataCommands.step(pop, 0, 0, 7)))))
        .isEqualTo(new Result.Replied(ReplyValue.text("a")));
    assertThat(only(shard.apply(write(Popped.withoutTicket(ofOldCluster)))))
        .isEqualTo(new Result.Replied(ReplyValue.text("b")));
    assertThat(only(shard.apply(write(Popped.withTicket(ofOldCluster, 1)))))
        .isEqualTo(new Result.Replied(ReplyValue.text("c")));
    assertThat(shard.state.pops().all())
        .extracting(popped -> popped.step().call().level())
        .containsExactly(8);
  }

  @Test
  void onlyAPopWithATicketAndElementsIsKept() {
    run("RPUSH l a b c");
    run("LPOP l");
    shard.apply(write(ticketed("LPOP l 0", 1), ticketed("LPOP none", 3), ticketed("ZPOPMIN l", 5)));
    shard.apply(write(ticketed("BLPOP none 0", 7)));

    assertThat(shard.state.pops().isEmpty()).isTrue();
    assertThat(Stream.of("RPOPLPUSH l m", "BLMOVE l m LEFT LEFT 0", "SPOP s").map(RandomCalls::of))
        .noneMatch(Popped::isPop);
  }

  @Test
  void frozenShardNeitherReturnsPopsNorEvicts() {
    run("RPUSH l a");
    shard.apply(write(ticketed("LPOP l", 1)));
    Operation.Steps back = write(shard.state.pops().all().getFirst().step());
    shard.apply(TestShard.set("k", "v"));
    var evict = BurstEncoder.evict(Map.of(TestShard.key("k"), shard.state.appliedIndex()));

    change(FreezeChange.Kind.FREEZE, 1);
    shard.entry(evict);
    assertThat(shard.get("k")).isEqualTo("v");
    assertThat(shard.apply(back)).isEqualTo(new Outcome.Refused(Freeze.FROZEN));
    assertThat(shard.state.pops().all()).hasSize(1);

    change(FreezeChange.Kind.THAW, 2);
    shard.entry(evict);
    assertThat(shard.get("k")).isNull();
    shard.apply(back);
    assertThat(run("LLEN l")).isEqualTo(new Result.Replied(ReplyValue.integer(1)));
  }

  private void change(FreezeChange.Kind kind, long batch) {
    var id = new BatchId(0, 1, batch);
    var effects = Optional.of(new ShardEffects(new FreezeChange(kind)).toBytes());
    shard.apply(TransactionCodec.operation(new CommitMessage.Lock(id, List.of(), true)));
    shard.apply(TransactionCodec.operation(new CommitMessage.Release(id, effects)));
  }

  @Test
  void memberThatWasAddedAgainKeepsItsScore() {
    run("ZADD z 1 a");
    shard.apply(write(ticketed("ZPOPMIN z", 1)));
    run("ZADD z 5 a");
    List<Result> before = contents();

    shard.apply(write(shard.state.pops().all().getFirst().step()));

    assertThat(contents()).isEqualTo(before);
  }

  @Test
  void returnNeedsNoFreeMemoryButTheSamePushDoes() {
    WriteBounds full = new WriteBounds(1000, 1000, WriteBounds.Room.FULL);
    run("RPUSH l a");
    shard.apply(full, write(ticketed("LPOP l", 1)));
    Popped popped = shard.state.pops().all().getFirst();

    assertThat(only(shard.apply(full, write(DataCommands.step(popped.push().words(), 0, 0, 0)))))
        .isInstanceOf(Result.Failed.class);
    assertThat(only(shard.apply(full, write(popped.step())))).isInstanceOf(Result.Replied.class);
  }

  @Test
  void popIsOverdueUnlessItIsConfirmedOrRenewedAlsoAfterItsSession() {
    run("RPUSH l a b c");
    shard.apply(write(ticketed("LPOP l", 1), ticketed("LPOP l", 3), ticketed("LPOP l", 5)));
    for (int i = 0; i < 10; i++) {
      assertThat(shard.state.pops().tick()).isEmpty();
    }

    shard.apply(new PopReceipt(List.of(1L), List.of(3L)).operation());
    shard.forget(TestShard.EDGE);

    assertThat(shard.state.pops().tick()).extracting(Popped::ticket).containsExactly(5L);
    shard.state.pops().renewAll();
    assertThat(shard.state.pops().tick()).isEmpty();
  }

  @Test
  void snapshotsAndEnginesKeepPops() {
    TwinShards twins = new TwinShards(new Random(1), FlushRules.SOUND);
    twins.apply(write(RandomCalls.of("RPUSH l a b c")));
    twins.apply(
        write(ticketed("LPOP l", 3), RandomCalls.of("EXPIRE l 500"), ticketed("RPOP l 2", 1)));
    List<Popped> pops = twins.memory.state.pops().all();

    twins.restart(twins.flush());

    assertThat(pops).extracting(Popped::size).containsExactly(1, 2);
    assertThat(pops.getLast().deadline()).isLessThan(pops.getFirst().deadline());
    assertThat(twins.layered.state.pops().all()).isEqualTo(pops);
    assertThat(twins.memory.copy(StoreRules.SOUND).state.pops().all()).isEqualTo(pops);
  }
}
