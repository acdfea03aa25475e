package dev.memdi.store;

import static dev.memdi.store.StringShards.LARGE;
import static dev.memdi.store.StringShards.step;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Condition;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.Allowance;
import dev.memdi.api.codec.ChangeDetail;
import dev.memdi.table.MemoryTable;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.Table;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cost of a change of a string follows the change. */
class StringPiecesTest {
  private static final Key KEY = Key.utf8("k");

  private final StringShards shards = new StringShards(new Random(1));

  private record Cost(long allocated, long delta, long effects) {}

  @Test
  void smallCommandsCostTheSameOnALongString() {
    var _ = cost(20_000); // loads the classes
    Cost small = cost(20_000);
    Cost large = cost(1_000_000);
    assertThat(large.allocated).isLessThan(small.allocated * 3 / 2);
    assertThat(large.delta).isLessThan(small.delta * 3 / 2).isLessThan(20_000);
    assertThat(large.effects).isLessThan(200);
  }

  private static Cost cost(int length) {
    StringShards shards = new StringShards(new Random(1));
    shards.run("set", "k", ones(length));
    shards.twins.flush();
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    shards.twins.apply(LARGE, smallCommands(length / 2, 0));
    shards.coordinate(smallCommands(length / 2, 1));
    assertThat(
            shards
                .twins
                .layered
                .state
                .changes(Bytes.EMPTY, 1, 1000, ChangeDetail.KEYS_AND_CREATIONS)
                .gap())
        .isFalse();
    return new Cost(
        threads.getCurrentThreadAllocatedBytes() - before,
        shards.twins.layered.state.footprint(),
        shards.effectBytes);
  }

  private static Operation.Steps smallCommands(int at, int bit) {
    return StringShards.pipeline(
        List.of(
            step("setbit", "k", 8 * at, bit),
            step("getbit", "k", 8 * at),
            step("bitfield", "k", "incrby", "u8", 8 * at + 4, 1),
            step("setrange", "k", at + 9, "abc"),
            step("getrange", "k", at, at + 20),
            step("append", "k", "z"),
            step("strlen", "k"),
            step("bitcount", "k", at, at + 20),
            step("bitpos", "k", 0, at),
            step("expire", "k", 100),
            step("persist", "k"),
            step("type", "k"),
            step("memory", "usage", "k"),
            step("rename", "k", "other"),
            step("rename", "other", "k")));
  }

  @Test
  void manyBitsOfOneWriteCountOnlyAsThemselves() {
    List<Step> steps = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      steps.add(step("setbit", "k", 9_600_000 - 1000 * i, 1));
    }
    var bounds = new WriteBounds(2 << 20, 2 << 20, 2 << 20, WriteBounds.Room.FREE);
    assertThat(StringShards.results(shards.twins.apply(bounds, StringShards.pipeline(steps))))
        .containsOnly(new Result.Replied(ReplyValue.integer(0)));
    assertThat(shards.run("bitcount", "k")).isEqualTo(ReplyValue.integer(500));
  }

  @Test
  void memoryUsageCountsOnlyTheStoredPieces() {
    shards.run("set", "dense", ones(100_000));
    shards.run("setbit", "sparse", 800_000_000, 1);
    assertThat(usage("dense")).isBetween(100_000L, 105_000L);
    assertThat(usage("sparse")).isBetween(100L, 3_000L);
  }

  private long usage(String key) {
    return ((ReplyValue.Int) shards.run("memory", "usage", key)).value();
  }

  @Test
  void aDenseHyperLogLogWritesOnlyItsChangedRegisters() {
    Object[] fill =
        Stream.concat(Stream.of("pfadd", "k"), IntStream.range(0, 3000).boxed()).toArray();
    shards.run(fill);
    shards.run(WriteBounds.WIDEST, "copy", "k", "whole");
    for (int i = 0; i < 3; i++) {
      shards.coordinate(StringShards.pipeline(List.of(step("pfadd", "k", "new" + i))));
      shards.run(WriteBounds.WIDEST, "pfadd", "whole", "new" + i);
    }
    assertThat(isInPieces()).isTrue();
    assertThat(shards.effectBytes).isLessThan(400);
    assertThat(shards.run("get", "k")).isEqualTo(shards.run("get", "whole"));
  }

  @Test
  void anEarlierLevelKeepsStringsWholeUntilTheirFirstEdit() {
    shards.run(WriteBounds.WIDEST, "set", "k", ones(100_000));
    shards.run(WriteBounds.WIDEST, "setbit", "k", 3, 0);
    assertThat(isInPieces()).isFalse();
    shards.run("setbit", "k", 3, 1);
    assertThat(isInPieces()).isTrue();
    assertThat(shards.run("get", "k")).isEqualTo(ReplyValue.bulk(Bytes.wrap(ones(100_000))));
  }

  private boolean isInPieces() {
    return shards.twins.memory.state.cached().keys().get(KEY.bytes().array()).isInPieces();
  }

  @Test
  void aWatchOfValuesGetsAGapOnceTheyExceedTheHistory() {
    StateMachine state = shards.twins.layered.state; // with 1 MiB of history
    for (int i = 0; i < 5; i++) {
      shards.run("setrange", "k", 299_999, i);
    }
    Changes values = state.changes(Bytes.EMPTY, 1, 1 << 30, ChangeDetail.VALUES);
    assertThat(values.gap()).isTrue();
    assertThat(values.events())
        .extracting(event -> event.value().orElseThrow().from(299_999).utf8())
        .containsExactly("2", "3", "4");
    assertThat(state.changes(Bytes.utf8("other"), 1, 1000, ChangeDetail.VALUES).gap()).isFalse();
    assertThat(state.changes(Bytes.EMPTY, 1, 1000, ChangeDetail.KEYS_AND_CREATIONS).events())
        .hasSize(5);
  }

  @Test
  void theHistoryCountsThePiecesOfReplacedStrings() {
    for (int i = 0; i < 8; i++) {
      shards.run("set", "k", ones(200_000));
    }
    assertThat(
            shards
                .twins
                .memory
                .state
                .changes(Bytes.EMPTY, 1, 1000, ChangeDetail.KEYS_AND_CREATIONS)
                .from())
        .isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void untilAWatchTheHistoryKeepsFewReplacedStringsButAllChanges(boolean watched) {
    Table table = new MemoryTable();
    History history = new History(128 << 20, 1, StoreRules.SOUND);
    WriteExecutor writes = new WriteExecutor(StoreRules.SOUND, table, history);
    OrderedCells cells = table.elements().cells();
    if (watched) {
      var _ = history.read(0, Bytes.EMPTY, 1, 0, 1, cells, ChangeDetail.VALUES);
    }
    List<Bytes> values = new ArrayList<>();
    var bounds = new WriteBounds(1 << 30, 1 << 30, 1 << 30, WriteBounds.Room.FREE);
    for (int index = 1; index <= 9; index++) {
      values.add(Bytes.utf8("" + index).concat(Bytes.wrap(ones(1_000_000))));
      var _ =
          writes.execute(
              Operation.Set.of(KEY, values.getLast()), bounds, true, Allowance.ANY, index, 0);
      history.trim();
    }

    int known = watched ? 9 : 5; // with the one in the table
    assertThat(history.bytes()).isBetween((known - 1) * 1_000_000L, known * 1_000_000L);
    assertThat(history.firstKnown(1)).isEqualTo(1);
    Changes changes = history.read(0, Bytes.EMPTY, 1, 9, 1 << 30, cells, ChangeDetail.VALUES);
    assertThat(changes.gap()).isEqualTo(!watched);
    assertThat(changes.events().stream().map(event -> event.value().orElseThrow()))
        .containsExactlyElementsOf(values.subList(9 - known, 9));
  }

  @Test
  void aForgottenStringCausesAGapAlsoWithoutOtherStrings() {
    Table table = new MemoryTable();
    History history = new History(128 << 20, 1, StoreRules.SOUND);
    WriteExecutor writes = new WriteExecutor(StoreRules.SOUND, table, history);
    var bounds = new WriteBounds(1 << 30, 1 << 30, 1 << 30, WriteBounds.Room.FREE);
    var _ =
        writes.execute(
            Operation.Set.of(KEY, Bytes.wrap(ones(5_000_000))), bounds, true, Allowance.ANY, 1, 0);
    var _ = writes.execute(Operation.Delete.of(KEY), bounds, true, Allowance.ANY, 2, 0);
    history.trim();

    OrderedCells cells = table.elements().cells();
    assertThat(history.read(0, Bytes.EMPTY, 1, 2, 1, cells, ChangeDetail.VALUES).from())
        .isEqualTo(2);
  }

  @Test
  void fullMemoryRefusesOnlyGrowth() {
    WriteBounds full = LARGE.with(WriteBounds.Room.FULL);
    shards.run("set", "k", ones(100_000));
    assertThat(shards.run(full, "set", "k", ones(100_000))).isInstanceOf(Result.Replied.class);
    assertThat(shards.run(full, "setbit", "k", 9, 0)).isInstanceOf(Result.Replied.class);
    assertThat(shards.run(full, "rename", "k", "l")).isInstanceOf(Result.Replied.class);
    long bytes = shards.twins.memory.state.bytes();
    Result refused = new Result.Failed(Refusal.Busy.FULL);
    assertThat(shards.run(full, "set", "l", ones(100_001))).isEqualTo(refused);
    assertThat(shards.run(full, "append", "l", "x")).isEqualTo(refused);
    assertThat(shards.run(full, "setbit", "l", 8_000_000, 1)).isEqualTo(refused);
    assertThat(shards.run(full, "copy", "l", "m")).isEqualTo(refused);
    assertThat(shards.twins.memory.state.bytes()).isEqualTo(bytes);
  }

  @Test
  void fullMemoryKeepsAWholeStringWholeSincePiecesWouldTakeMore() {
    WriteBounds full = LARGE.with(WriteBounds.Room.FULL);
    shards.run(WriteBounds.WIDEST, "set", "l", ones(100_000));
    List<Step> steps =
        List.of(
            new Step.Retime(Key.utf8("l"), Optional.of(Duration.ofHours(1)), Step.When.ALWAYS),
            new Step.Copy(Key.utf8("l"), KEY, true, true),
            step("setbit", "k", 9, 0),
            step("setrange", "k", 9, "x"),
            step("set", "k", ones(99_999)));
    assertThat(StringShards.results(shards.twins.apply(full, StringShards.pipeline(steps))))
        .noneMatch(Result.Failed.class::isInstance);
    assertThat(isInPieces()).isFalse();
  }

  @Test
  void aLargeEditNeedsAboutItsOwnSizeOfMemory() {
    var bounds = new WriteBounds(1 << 20, 1 << 20, 130_000, WriteBounds.Room.FREE);
    var splice = new Step.Splice(KEY, 0, Bytes.wrap(ones(100_000)));
    for (int i = 0; i < 2; i++) { // new pieces, and then replaced ones
      Outcome outcome = shards.twins.apply(bounds, StringShards.pipeline(List.of(splice)));
      assertThat(StringShards.results(outcome)).containsExactly(new Result.Counted(100_000));
    }
  }

  @Test
  void operationsOnWholeValuesSeeOneString() {
    shards.run("setrange", "k", 0, "0".repeat(299) + "7");
    assertThat(isInPieces()).isTrue();
    Bytes value = Bytes.utf8("0".repeat(299) + "7");
    assertThat(apply(new Operation.Increment(KEY, 1)))
        .isEqualTo(new Outcome.Refused(new Refusal.NotAnInteger(KEY)));
    var appended = (Outcome.Done) apply(new Operation.Append(KEY, Bytes.utf8("1")));
    assertThat(((Result.Updated) appended.result()).value())
        .isEqualTo(value.concat(Bytes.utf8("1")));
    assertThat(apply(new Operation.Delete(KEY, new Condition.Holds(value))))
        .isInstanceOf(Outcome.Refused.class);
    var holds = new Condition.Holds(value.concat(Bytes.utf8("1")));
    var check = new Operation.Check(KEY, holds);
    assertThat(apply(new Operation.Batch(List.of(check), List.of())))
        .isInstanceOf(Outcome.Done.class);
    assertThat(shards.run(LARGE, "sadd", "k", "x").toString()).contains("holds a string");
    assertThat(shards.run("type", "k")).isEqualTo(new ReplyValue.Simple("string"));
    assertThat(shards.run("incrbyfloat", "k", 1)).isEqualTo(ReplyValue.text("72"));
  }

  private Outcome apply(Operation.Write write) {
    return shards.twins.apply(LARGE, write);
  }

  private static byte[] ones(int length) {
    byte[] bytes = new byte[length];
    Arrays.fill(bytes, (byte) -1);
    return bytes;
  }
}
