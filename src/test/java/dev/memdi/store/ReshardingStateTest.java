package dev.memdi.store;

import static dev.memdi.store.TestShard.key;
import static dev.memdi.store.TestShard.set;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.ClientSession;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.api.codec.LoggedCommand;
import dev.memdi.api.resharding.ReshardingMessage;
import dev.memdi.api.resharding.Retirement;
import dev.memdi.api.resharding.SessionMarks;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.api.resharding.ShardLifecycle;
import dev.memdi.api.resharding.ShardStatus;
import dev.memdi.command.PopReceipt;
import dev.memdi.command.Popped;
import dev.memdi.command.RandomCalls;
import dev.memdi.store.load.Loads;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.ShardEffects;
import dev.memdi.store.transaction.TransactionCodec;
import dev.memdi.table.StoredValue;
import dev.memdi.table.layered.FlushRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ReshardingStateTest {
  private static final ShardGeneration NEXT = new ShardGeneration(1024, 3);
  private static final Outcome REFUSED = new Outcome.Refused(Retirement.refusal(NEXT));
  private static final long CLIENT = Long.MIN_VALUE + 5;
  private static final BatchId BATCH = new BatchId(0, 1, 1);
  private static final Operation.Read GET = new Operation.Get(key("k"));
  private static final Operation.Write BEGIN = new ReshardingMessage.BeginLoading().operation();
  private static final Operation.Write OPEN = new ReshardingMessage.Open().operation();
  private static final Operation.Write LOCK =
      TransactionCodec.operation(new CommitMessage.Lock(BATCH, List.of(), true));
  private static final Operation.Write RETIRE =
      TransactionCodec.operation(
          new CommitMessage.Release(BATCH, Optional.of(ShardEffects.retire(NEXT).toBytes())));

  private final TestShard shard = new TestShard();

  /** A load of the key k, with the revision 1 and the deadline 100. */
  private static Operation.Write load(long number, String value) {
    return new ReshardingMessage.Load(
            0, number, Loads.of(StoredValue.of(key("k").bytes(), Bytes.utf8(value), 1, 100)))
        .operation();
  }

  private static Operation.Write steps(Step step) {
    return new Operation.Steps(List.of(), List.of(step));
  }

  private ShardStatus status() {
    return ShardStatus.in(
            WriteTransaction.done(
                shard.state.read(ShardStatus.QUERY, 0, 1 << 20, 1 << 20, Long.MAX_VALUE)))
        .orElseThrow();
  }

  private void assertKeyIsNeitherExpiredNorEvicted() {
    shard.at(200).expire(200);
    shard.entry(BurstEncoder.evict(Map.of(key("k"), 1L)));
    assertThat(shard.state.keys()).isOne();
  }

  @Test
  void loadsApplyOnceInOrderAndOnlyWhileLoading() {
    assertThat(shard.apply(load(1, "early"))).isInstanceOf(Outcome.Refused.class);
    shard.apply(BEGIN);
    assertThat(shard.apply(load(2, "gap"))).isInstanceOf(Outcome.Refused.class);
    assertThat(shard.state.keys()).isZero();
    shard.apply(load(1, "one"));
    shard.apply(load(2, "two"));
    shard.apply(BEGIN);
    assertThat(shard.apply(load(1, "one"))).isInstanceOf(Outcome.Done.class);
    shard.apply(OPEN);
    assertThat(shard.apply(load(3, "late"))).isInstanceOf(Outcome.Refused.class);
    assertThat(shard.get("k")).isEqualTo("two");
  }

  @Test
  void loadNeedsMemoryButNoQuota() {
    shard.apply(BEGIN);
    assertThat(shard.apply(new WriteBounds(99, 99, WriteBounds.Room.FULL), load(1, "v")))
        .isEqualTo(new Outcome.Refused(Refusal.Busy.FULL));
    shard.apply(new WriteBounds(99, 99, WriteBounds.Room.OVER_QUOTA), load(1, "v"));
    assertThat(shard.get("k")).isEqualTo("v");
  }

  @Test
  void shardThatWasOpenedOrHasKeysNeverLoads() {
    List.of(BEGIN, OPEN, OPEN, BEGIN).forEach(shard::apply);
    assertThat(status().lifecycle().isOpen()).isTrue();
    assertThat(status().lifecycle().openedAt()).isEqualTo(2);

    TestShard used = new TestShard();
    List.of(set("k", "v"), BEGIN).forEach(used::apply);
    assertThat(used.state.lifecycle().isOpen()).isTrue();
  }

  @Test
  void loadedKeyExpiresOnlyAfterTheOpening() {
    List.of(BEGIN, load(1, "v")).forEach(shard::apply);
    assertKeyIsNeitherExpiredNorEvicted();
    shard.apply(OPEN);
    shard.expire(200);
    assertThat(shard.state.keys()).isZero();
  }

  @Test
  void repeatedRetirementIsNotAppliedAgain() {
    shard.apply(LOCK);
    Outcome first = shard.apply(RETIRE);
    assertThat(shard.apply(RETIRE)).isEqualTo(first);
  }

  @Test
  void retiredShardKeepsItsKeys() {
    List.of(set("k", "v", 100), LOCK, RETIRE, OPEN).forEach(shard::apply);
    assertKeyIsNeitherExpiredNorEvicted();
  }

  @Test
  void onlyAnOpenShardIsReadDirectlyOrAcknowledgesEarly() {
    List<List<Boolean>> shortcuts = new ArrayList<>();
    for (Operation.Write change : List.of(BEGIN, OPEN, RETIRE)) {
      shard.apply(change);
      PublishedTable table = StateMachines.published(shard.state);
      Outcome read =
          table.look().read(GET, 0, true, new Assurance.Linearizable(), new LoopBudget());
      shortcuts.add(List.of(read != null, table.look().copy().isPresent(), !table.delaysAcks()));
    }
    List<Boolean> none = List.of(false, false, false);
    assertThat(shortcuts).containsExactly(none, List.of(true, true, true), none);
  }

  @Test
  void requestsWaitUntilTheOpening() {
    TestStore store = new TestStore().lead(0);
    store.apply(0, BEGIN);
    store.answers();
    store.read(50, GET, 0);
    store.readLocal(51, GET, 0, Duration.ZERO);
    store.apply(0, set("other", "v"));
    assertThat(store.answers()).isEmpty();

    store.apply(0, load(1, "v"));
    assertThat(store.proposed).isEmpty();
    store.apply(0, OPEN);
    assertThat(store.answers()).contains("50 v");
    assertThat(store.proposed).singleElement().isInstanceOf(LoggedCommand.Client.class);
  }

  @Test
  void retirementRefusesAllThatWaitsAlsoForAnExpiredKey() {
    TestStore store = new TestStore().lead(0);
    store.apply(0, set("k", "v", 100));
    var poll = new Store.AwaitKeys(Map.of(key("queue"), 2L), store.watcher.getRef());
    store.tell(poll);
    store.apply(0, LOCK);
    store.read(50, GET, 200);
    store.tell(
        new Store.Apply(
            List.of(
                store.entry(
                    0,
                    List.of(TestShard.burst(CLIENT, 1, 60, set("k", "w"))),
                    List.of(store.edge.getRef())))));
    assertThat(store.watcher.hasMessages()).isFalse();

    store.apply(200, RETIRE);
    store.readLocal(51, GET, 200, Duration.ZERO);
    store.tell(poll);
    store.pass(1000);

    assertThat(store.answers()).contains("50 Unavailable", "51 Unavailable");
    assertThat(store.watcher.getAllReceived()).hasSize(2);
    assertThat(store.proposed).singleElement().isInstanceOf(LoggedCommand.Client.class);
  }

  @Test
  void retiredShardReturnsStoredOutcomesAndLeavesSessionsAlone() {
    Outcome done = shard.apply(CLIENT, 1, 2, set("k", "v"));
    List.of(LOCK, RETIRE).forEach(shard::apply);
    SessionMarks marks = status().marks();
    long idleAt = 2 * ClientSession.USED_FOR.toMillis();

    shard.at(idleAt);
    assertThat(shard.apply(CLIENT, 1, 1, set("k", "overtaken"))).isEqualTo(REFUSED);
    assertThat(shard.apply(CLIENT, 9, 9, set("k", "new"))).isEqualTo(REFUSED);
    assertThat(shard.apply(CLIENT + 1, 1, 1, set("k", "new"))).isEqualTo(REFUSED);
    assertThat(shard.apply(CLIENT, 1, 2, set("k", "v"))).isEqualTo(done);

    assertThat(status().marks()).isEqualTo(marks);
    assertThat(marks.covers(CLIENT, 2)).isTrue();
    assertThat(marks.covers(CLIENT, 3)).isFalse();
    assertThat(shard.state.idleSessions(idleAt)).containsExactly(CLIENT);
  }

  @Test
  void closedSessionsAreMarkedAndApplyNothing() {
    shard.apply(new ReshardingMessage.CloseSessions(List.of(CLIENT)).operation());

    assertThat(shard.apply(CLIENT - 1, 1, 1, set("k", "v"))).isInstanceOf(Outcome.Unknown.class);
    assertThat(status().marks().covers(CLIENT - 1, 99)).isTrue();
    assertThat(status().marks().covers(CLIENT + 1, 1)).isFalse();
  }

  @Test
  void retiredShardTakesReceiptsButNoReturns() {
    shard.apply(steps(RandomCalls.of("RPUSH l a")));
    shard.apply(steps(Popped.withTicket(RandomCalls.of("LPOP l"), 1)));
    List.of(LOCK, RETIRE).forEach(shard::apply);
    Popped popped = shard.state.unconfirmedPops().getFirst();

    assertThat(shard.apply(steps(popped.step()))).isEqualTo(REFUSED);
    assertThat(status().unconfirmedPops()).isOne();
    shard.apply(new PopReceipt(List.of(1L), List.of()).operation());
    assertThat(status().unconfirmedPops()).isZero();
  }

  @Test
  void snapshotsOfBothEnginesKeepEachPhase() {
    TwinShards twins = new TwinShards(new Random(1), FlushRules.SOUND);
    var cancel = new ReshardingMessage.Cancel(new ShardGeneration(9, 1)).operation();
    for (Operation.Write change : List.of(BEGIN, load(1, "v"), OPEN, cancel, RETIRE)) {
      ShardLifecycle before = twins.memory.state.lifecycle();
      twins.apply(change);
      twins.restart(twins.flush());

      assertThat(twins.memory.state.lifecycle())
          .isNotEqualTo(before)
          .isEqualTo(twins.layered.state.lifecycle())
          .isEqualTo(twins.memory.copy(StoreRules.SOUND).state.lifecycle());
    }
  }
}
