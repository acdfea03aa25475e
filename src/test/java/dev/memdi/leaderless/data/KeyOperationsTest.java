package dev.memdi.leaderless.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Condition;
import dev.memdi.api.Context;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Siblings;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds.Room;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.core.RetiredWriters;
import dev.memdi.leaderless.core.TestValues;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.Timing;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.core.version.VisibleVersions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KeyOperationsTest {
  private long now = 1_000_000;
  private Room room = Room.FREE;
  private final VersionTable table = SharedTable.of(new PublishedKeys());
  private final PartitionState state =
      new PartitionState(1, () -> 7_000, table, LeaderlessRules.SOUND);
  private KeyOperations operations = operations(Siblings.HIDDEN);

  private KeyOperations operations(Siblings siblings) {
    Clock clock =
        new Clock() {
          @Override
          public long nanos() {
            return 0;
          }

          @Override
          public long epochMillis() {
            return now;
          }
        };
    return new KeyOperations(
        "carts",
        siblings,
        state,
        new RetiredWriters(state.rules()),
        clock,
        () -> room,
        1_000,
        10_000,
        new PartitionListener() {},
        state::versionVector);
  }

  private Result execute(Operation operation) {
    return operations.execute(operation).result();
  }

  private static Operation.Set set(String key, String value) {
    return Operation.Set.of(Key.utf8(key), Bytes.utf8(value));
  }

  private String get(String key) {
    return execute(new Operation.Get(Key.utf8(key))) instanceof Result.Found found
        ? found.value().utf8()
        : null;
  }

  private Result.Versions versions(String key) {
    return (Result.Versions) execute(new Operation.GetVersions(Key.utf8(key)));
  }

  private static List<String> values(Result.Versions all) {
    return all.versions().stream().map(version -> version.value().utf8()).toList();
  }

  @Test
  void writeWithAContextReplacesWhatItsClientHasSeen() {
    operations = operations(new Siblings(true, Siblings.Blind.BESIDE));
    execute(set("a", "1"));
    execute(set("a", "2"));
    Result.Versions seen = versions("a");
    assertThat(values(seen)).containsExactly("2", "1");
    assertThat(execute(new Operation.Get(Key.utf8("a"))))
        .isEqualTo(new Result.Failed(Refusal.Invalid.siblings(Key.utf8("a"), 2)));

    execute(set("a", "unseen"));
    Condition context = new Condition.Seen(seen.context());
    execute(new Operation.Set(Key.utf8("a"), Bytes.utf8("1 and 2"), Expiry.NEVER, context));
    assertThat(values(versions("a"))).containsExactly("1 and 2", "unseen");

    execute(new Operation.Delete(Key.utf8("a"), new Condition.Seen(versions("a").context())));
    assertThat(values(versions("a"))).isEmpty();
  }

  @Test
  void writeWithoutAContextMayBeRefused() {
    operations = operations(new Siblings(true, Siblings.Blind.REFUSE));
    assertThat(operations.refuse(set("a", "1")))
        .contains(Refusal.Invalid.needsContext(Key.utf8("a")));
    Condition context = new Condition.Seen(versions("a").context());
    Operation known = new Operation.Set(Key.utf8("a"), Bytes.EMPTY, Expiry.NEVER, context);
    assertThat(operations.refuse(known)).isEmpty();

    operations = operations(new Siblings(true, Siblings.Blind.BESIDE));
    for (int i = 0; i < Siblings.MOST; i++) {
      assertThat(execute(set("a", "1"))).isInstanceOf(Result.Written.class);
    }
    assertThat(execute(set("a", "1")))
        .isEqualTo(new Result.Failed(Refusal.Invalid.siblings(Key.utf8("a"), Siblings.MOST)));
  }

  private Object increment(String key, long delta) {
    return execute(new Operation.Increment(Key.utf8(key), delta)) instanceof Result.Updated updated
        ? updated.value().utf8()
        : execute(new Operation.Increment(Key.utf8(key), delta));
  }

  @Test
  void counterIsANumberThatCanBeSetAndExpires() {
    assertThat(increment("n", 3)).isEqualTo("3");
    assertThat(get("n")).isEqualTo("3");
    execute(set("n", "10"));
    assertThat(increment("n", -1)).isEqualTo("9");
    Step expire =
        new Step.Retime(Key.utf8("n"), Optional.of(Duration.ofSeconds(5)), Step.When.ALWAYS);
    execute(new Operation.Steps(List.of(), List.of(expire)));
    assertThat(increment("n", 1)).isEqualTo("10");
    now += 4_999;
    assertThat(get("n")).isEqualTo("10");
    now += 1;
    assertThat(get("n")).isNull();
    assertThat(increment("n", 1)).as("begins anew").isEqualTo("1");
    now += 1_000_000;
    assertThat(get("n")).as("has no TTL any more").isEqualTo("1");
    execute(Operation.Delete.of(Key.utf8("n")));
    assertThat(get("n")).isNull();
    assertThat(execute(new Operation.Count(Bytes.EMPTY))).isEqualTo(new Result.Counted(0));

    execute(set("n", "text"));
    assertThat(increment("n", 1))
        .isEqualTo(new Result.Failed(new Refusal.NotAnInteger(Key.utf8("n"))));
    execute(set("n", Long.toString(Long.MAX_VALUE)));
    assertThat(increment("n", 1)).isEqualTo(new Result.Failed(new Refusal.Overflow(Key.utf8("n"))));
  }

  /** An increment at another node did not know of the TTL, and is a part of the same counter. */
  @Test
  void incrementsExpireWithTheirCounter() {
    Key key = Key.utf8("n");
    PartitionState other =
        new PartitionState(
            2, () -> 7_000, SharedTable.of(new PublishedKeys()), LeaderlessRules.SOUND);
    other.add(key, Version.stampAt(now), Timing.NONE, 5);
    execute(
        new Operation.Set(
            key, Bytes.utf8("1"), new Expiry.After(Duration.ofSeconds(5)), Condition.ALWAYS));
    state.merge(other.statesOf(Map.of(key, other.versionVector())).getFirst());
    assertThat(get("n")).isEqualTo("6");
    now += 5_000;
    assertThat(get("n")).isNull();
    assertThat(increment("n", 1)).isEqualTo("1");
    operations.expiry().expire(100);
    assertThat(get("n")).isEqualTo("1");
  }

  @Test
  void damagedContextIsRefused() {
    execute(set("a", "1"));
    byte[] bytes = versions("a").context().bytes().array().clone();
    for (int at = 0; at < bytes.length; at++) {
      byte[] damaged = bytes.clone();
      damaged[at] ^= 1;
      Condition context = new Condition.Seen(new Context(Bytes.wrap(damaged)));
      assertThat(operations.refuse(new Operation.Delete(Key.utf8("a"), context)))
          .as("byte %d", at)
          .isPresent();
    }
  }

  @Test
  void whatIsSetIsFoundUntilItIsDeleted() {
    Result.Written first = (Result.Written) execute(set("a", "1"));
    Result.Written second = (Result.Written) execute(set("a", "2"));
    assertThat(first.created()).isTrue();
    assertThat(second.created()).isFalse();
    assertThat(second.revision()).isGreaterThan(first.revision());
    assertThat(get("a")).isEqualTo("2");
    assertThat(((Result.Deleted) execute(Operation.Delete.of(Key.utf8("a")))).existed()).isTrue();
    assertThat(get("a")).isNull();
    KeyOperations.Executed again = operations.execute(Operation.Delete.of(Key.utf8("a")));
    assertThat(((Result.Deleted) again.result()).existed()).isFalse();
  }

  @Test
  void keysExpireByTheWallClock() {
    Expiry soon = new Expiry.After(Duration.ofMillis(50));
    execute(new Operation.Set(Key.utf8("a"), Bytes.utf8("1"), soon, Condition.ALWAYS));
    now += 20;
    execute(new Operation.Set(Key.utf8("a"), Bytes.utf8("2"), Expiry.KEEP, Condition.ALWAYS));
    assertThat(((Result.Found) execute(new Operation.Get(Key.utf8("a")))).ttl())
        .contains(Duration.ofMillis(30));
    now += 30;
    assertThat(get("a")).isNull();
    assertThat(execute(new Operation.Count(Bytes.EMPTY))).isEqualTo(new Result.Counted(0));
    assertThat(((Result.Written) execute(set("a", "3"))).created()).isTrue();
  }

  @Test
  void whatHasExpiredTakesNoMemoryAndDoesNotComeBack() {
    Expiry soon = new Expiry.After(Duration.ofMillis(50));
    execute(new Operation.Set(Key.utf8("a"), Bytes.utf8("1"), soon, Condition.ALWAYS));
    execute(set("b", "2"));
    Put late = state.statesOf(operations.takeWritten()).getFirst();
    now += 49;
    assertThat(operations.expiry().expire(10)).isFalse();
    assertThat(table.get(Key.utf8("a"))).hasSize(1);
    now += 1;
    assertThat(operations.expiry().expire(1)).as("there may be more").isTrue();
    assertThat(table.get(Key.utf8("a"))).isEmpty();
    assertThat(operations.expiry().expire(1)).isFalse();
    state.merge(late);
    assertThat(table.get(Key.utf8("a"))).as("seen, and gone").isEmpty();
    assertThat(get("b")).isEqualTo("2");
  }

  /** The replicas must agree, whether the older version came before the newer one was gone. */
  @Test
  void whatAnExpiredVersionHasHiddenIsDeletedEverywhere() {
    PartitionState other =
        new PartitionState(
            2, () -> 7_000, SharedTable.of(new PublishedKeys()), LeaderlessRules.SOUND);
    Key key = Key.utf8("a");
    Dot old = TestValues.set(other, key, 1, Version.NO_DEADLINE, Bytes.utf8("old"));
    Expiry soon = new Expiry.After(Duration.ofMillis(50));
    execute(new Operation.Set(key, Bytes.utf8("new"), soon, Condition.ALWAYS));
    state.merge(other.statesOf(Map.of(key, DotSet.of(old))).getFirst());
    assertThat(table.get(key)).hasSize(2);
    assertThat(get("a")).isEqualTo("new");
    now += 50;
    assertThat(get("a")).isNull();
    operations.expiry().expire(10);
    assertThat(table.get(key)).isEmpty();
    other.merge(state.statesOf(operations.takeWritten()).getFirst());
    assertThat(other.get(key).versions()).isEmpty();
  }

  /** Another node extends the counter's TTL, and this node learns of it too late. */
  @Test
  void replicasAgreeOnACounterThatHasExpiredAtSomeOfThem() {
    PartitionState other =
        new PartitionState(
            2, () -> 7_000, SharedTable.of(new PublishedKeys()), LeaderlessRules.SOUND);
    Key key = Key.utf8("n");
    long begin = Version.stampAt(now);
    state.add(key, begin, new Timing(now + 50, begin), 5);
    other.merge(state.statesOf(Map.of(key, state.versionVector())).getFirst());
    Dot stays = other.add(key, begin + 1, new Timing(Version.NO_DEADLINE, begin + 1), 0);
    now += 50;
    operations.expiry().expire(10);
    state.merge(other.statesOf(Map.of(key, DotSet.of(stays))).getFirst());
    other.merge(state.statesOf(operations.takeWritten()).getFirst());
    assertThat(other.versionVector()).isEqualTo(state.versionVector());
    assertThat(VisibleVersions.of(other.get(key).versions(), now, false))
        .isEqualTo(VisibleVersions.of(state.get(key).versions(), now, false));
  }

  /** Another node extends the counter's TTL before it learns of the deletion. */
  @Test
  void whatWasDeletedDoesNotComeBackWhenItsCounterHasExpired() {
    PartitionState other =
        new PartitionState(
            2, () -> 7_000, SharedTable.of(new PublishedKeys()), LeaderlessRules.SOUND);
    Key key = Key.utf8("n");
    long begin = Version.stampAt(now);
    other.add(key, begin, Timing.NONE, 3);
    state.merge(other.statesOf(Map.of(key, other.versionVector())).getFirst());
    execute(Operation.Delete.of(key));
    other.add(key, begin + 1, new Timing(now + 50, begin + 1), 0);
    state.merge(other.statesOf(Map.of(key, other.versionVector())).getFirst());
    now += 50;
    operations.expiry().expire(10);
    other.add(key, begin + 2, new Timing(Version.NO_DEADLINE, begin + 2), 0);
    state.merge(other.statesOf(Map.of(key, other.versionVector())).getFirst());
    assertThat(get("n")).isEqualTo("0");
  }

  /** An increment may arrive when the counter is already gone at some node. */
  @Test
  void whatWasAddedToAnExpiredCounterIsDeletedEverywhere() {
    PartitionState other =
        new PartitionState(
            2, () -> 7_000, SharedTable.of(new PublishedKeys()), LeaderlessRules.SOUND);
    Key key = Key.utf8("n");
    other.add(key, Version.stampAt(now), Timing.NONE, 5);
    Timing soon = new Timing(now + 50, Version.stampAt(now));
    state.add(key, Version.stampAt(now), soon, 1);
    state.merge(other.statesOf(Map.of(key, other.versionVector())).getFirst());
    assertThat(get("n")).isEqualTo("6");
    now += 50;
    operations.expiry().expire(10);
    other.merge(state.statesOf(operations.takeWritten()).getFirst());
    assertThat(VisibleVersions.of(other.get(key).versions(), now, false)).isEmpty();
  }

  /** Else each replica would write a deletion. */
  @Test
  void oneNodeDeletesAnExpiredCounterUnlessItIsGone() {
    PartitionState other =
        new PartitionState(
            2, () -> 7_000, SharedTable.of(new PublishedKeys()), LeaderlessRules.SOUND);
    Key key = Key.utf8("n");
    other.add(key, Version.stampAt(now), new Timing(now + 50, Version.stampAt(now)), 5);
    state.merge(other.statesOf(Map.of(key, other.versionVector())).getFirst());
    now += 50;
    operations.expiry().expire(10);
    assertThat(get("n")).isNull();
    assertThat(operations.takeWritten()).isEmpty();
    Expiry soon = new Expiry.After(Duration.ofMillis(50));
    execute(new Operation.Set(Key.utf8("a"), Bytes.utf8("1"), soon, Condition.ALWAYS));
    operations.takeWritten();
    now += 50;
    operations.expiry().expire(1);
    assertThat(table.get(Key.utf8("a"))).as("does not wait for the other node").isEmpty();
    now += 10_000;
    operations.expiry().expire(10);
    assertThat(operations.takeWritten()).containsOnlyKeys(key);
    assertThat(table.get(key)).isEmpty();
  }

  @Test
  void deletionThatFindsNothingIsDoneWhereOthersKnowAsMuch() {
    execute(set("a", "1"));
    execute(Operation.Delete.of(Key.utf8("a")));
    assertThat(operations.execute(Operation.Delete.of(Key.utf8("a"))).writes())
        .isEqualTo(state.versionVector());
  }

  @Test
  void fullMemoryTakesNothingMoreButDeletes() {
    execute(set("a", "1"));
    room = Room.FULL;
    assertThat(operations.refuse(set("a", "2"))).contains(Refusal.Busy.FULL);
    Operation.Delete delete = Operation.Delete.of(Key.utf8("a"));
    assertThat(operations.refuse(delete)).isEmpty();
    Step set = new Step.Make(set("b", "2"));
    Operation.Steps steps = new Operation.Steps(List.of(), List.of(set, new Step.Make(delete)));
    assertThat(((Result.Many) execute(steps)).results())
        .startsWith(new Result.Failed(Refusal.Busy.FULL))
        .last()
        .isInstanceOf(Result.Deleted.class);
  }

  /** Else a member that was refused would let all others expire. */
  @Test
  void ttlIsRefusedWithTheChangeBeforeIt() {
    Key key = Key.utf8("s");
    Element member = Element.named(Bytes.utf8("m"));
    ElementEdit ttl = new ElementEdit.Retime(Optional.of(Duration.ofSeconds(1)));
    Step put = new Step.Alter(key, CollectionType.SET, new ElementEdit.Put(List.of(member), false));
    execute(new Operation.Steps(List.of(), List.of(put)));
    room = Room.FULL;
    Step retime = new Step.Alter(key, CollectionType.SET, ttl);
    Result.Failed failed = new Result.Failed(Refusal.Busy.FULL);
    assertThat(execute(new Operation.Steps(List.of(), List.of(put, retime))))
        .isEqualTo(new Result.Many(List.of(failed, failed)));
    assertThat(((Result.Found) execute(new Operation.Contains(key))).ttl()).isEmpty();
    assertThat(execute(new Operation.Steps(List.of(), List.of(retime))))
        .isEqualTo(new Result.Many(List.of(new Result.Counted(1))));
  }

  @Test
  void scansGoInOrderOfTheKeys() {
    for (String key : List.of("b2", "a", "b1", "c", "b3")) {
      execute(set(key, key));
    }
    Bytes prefix = Bytes.utf8("b");
    Result.Page page =
        (Result.Page) execute(new Operation.Scan(prefix, Optional.of(Key.utf8("b1")), 1));
    assertThat(page.entries()).extracting(entry -> entry.key().toString()).containsExactly("b2");
    assertThat(page.more()).isTrue();
    page = (Result.Page) execute(new Operation.Scan(prefix, Optional.of(Key.utf8("b2")), 5));
    assertThat(page.entries()).extracting(entry -> entry.key().toString()).containsExactly("b3");
    assertThat(page.more()).isFalse();
    assertThat(execute(new Operation.Count(prefix))).isEqualTo(new Result.Counted(3));
  }
}
