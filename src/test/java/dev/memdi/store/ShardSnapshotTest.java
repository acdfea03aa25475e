package dev.memdi.store;

import static dev.memdi.store.TestShard.key;
import static dev.memdi.store.TestShard.set;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.command.RandomCalls;
import dev.memdi.table.MemoryTable;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ShardSnapshotTest {
  private final TestShard shard = new TestShard();
  private final SnapshotAssembler assembler =
      new SnapshotAssembler(TestShard.SHARD, Optional.empty());

  @BeforeEach
  void someKeys() {
    for (int i = 0; i < 100; i++) {
      shard.apply(set("key " + i, "value " + i));
    }
  }

  @Test
  void assembledSnapshotKnowsItsHeapItsDeadlinesAndItsLargestChunk() {
    TestShard original = new TestShard();
    original.apply(TestShard.set("a", "x".repeat(500), 70));
    original.apply(TestShard.set("b", "1", 30));
    original.apply(new Operation.Steps(List.of(), List.of(RandomCalls.of("SADD s a b"))));
    ShardSnapshot assembled = TestShard.travelled(original.capture(64));

    assertThat(assembled.footprint()).isEqualTo(original.state.footprint());
    assertThat(assembled.maxChunkBytes()).isBetween(500L, 600L);
    for (TestShard restored : List.of(new TestShard(), new TestShard())) {
      restored.state.install(assembled);
      assertThat(restored.state.ttls().in(0)).isEqualTo(2);
      assertThat(restored.state.nextDeadline()).isEqualTo(30);
      restored.at(30).expire(30);
      assertThat(restored.state.nextDeadline()).isEqualTo(70);
    }
  }

  @Test
  void chunksAreAboutAsLargeAsAskedFor() {
    ShardSnapshot snapshot = shard.capture(500);
    assertThat(snapshot.chunkCount()).isGreaterThan(5);
    for (int i = 0; i < snapshot.chunkCount(); i++) {
      assertThat(snapshot.chunk(i).length()).isLessThan(600);
    }
    assertThat(shard.capture(1 << 20).chunkCount()).isEqualTo(2); // sessions, and keys
  }

  @Test
  void aLargeValueMakesALargeChunk() {
    shard.apply(Operation.Set.of(key("large"), Bytes.wrap(new byte[100_000])));
    ShardSnapshot snapshot = shard.capture(500);
    long large = 0;
    for (int i = 0; i < snapshot.chunkCount(); i++) {
      large += snapshot.chunk(i).length() > 600 ? 1 : 0;
    }
    assertThat(large).isEqualTo(1);
    assertThat(StateMachines.digest(TestShard.travelled(snapshot)))
        .isEqualTo(StateMachines.digest(shard.state));
  }

  @Test
  void aKeyPastItsDeadlineIsOnNoPageAndAnotherHasWhatItHasLeft() {
    TestShard few = new TestShard();
    few.apply(set("a", "1", 10));
    few.apply(set("b", "2", 1000));
    ShardSnapshot snapshot = few.capture(500);
    ShardSnapshot.Page page = snapshot.page(0, 1 << 20, snapshot.stampMillis() + 10);
    assertThat(page.last()).isTrue();
    assertThat(page.next()).isEqualTo(2);
    assertThat(page.entries()).extracting(Result.Entry::key).containsExactly(key("b"));
    assertThat(page.entries().getFirst().ttl()).contains(Duration.ofMillis(990));
    assertThat(snapshot.page(0, 1, snapshot.stampMillis() + 10).entries())
        .isEmpty(); // of "a" alone
  }

  @Test
  void droppingChunksLeavesTheLaterOnesAndTheTableAsTheyWere() {
    for (int i = 0; i < 3000; i++) {
      String command = "HSET h%d f%d %s".formatted(i % 7, i, "v".repeat(1 + i % 400));
      shard.apply(new Operation.Steps(List.of(), List.of(RandomCalls.of(command))));
      shard.apply(set("more " + i, "value"));
    }
    for (int chunkBytes : List.of(100, 3000, 100_000)) {
      ShardSnapshot snapshot = shard.capture(chunkBytes);
      SnapshotEncoder saving = snapshot.forDisk().encoder();
      for (int i = 0; i < saving.count(); i++) {
        assertThat(saving.chunk(i)).isEqualTo(snapshot.chunk(i));
        saving.dropBefore(i + 1);
      }
      assertThat(StateMachines.digest(snapshot)).isEqualTo(StateMachines.digest(shard.state));
    }
  }

  @Test
  void droppedChunksRetainNoReplacedValues() {
    for (int i = 0; i < 1000; i++) {
      shard.apply(set("more " + i, "value"));
    }
    SnapshotEncoder saving = shard.capture(500).forDisk().encoder();
    var first = new WeakReference<>(cellOf("key 0"));
    var last = new WeakReference<>(cellOf("more 999"));
    shard.apply(set("key 0", "new"));
    shard.apply(set("more 999", "new"));

    saving.dropBefore(saving.count() / 2);
    System.gc();

    assertThat(first.get()).isNull();
    assertThat(last.get()).isNotNull();
    Reference.reachabilityFence(saving);
  }

  private byte[] cellOf(String name) {
    return shard.state.cached().keys().get(key(name).bytes().array()).cell();
  }

  @Test
  void anEmptyShardHasOneChunk() {
    TestShard empty = new TestShard();
    empty.entry();
    assertThat(empty.capture(500).chunkCount()).isEqualTo(1);
    assertThat(TestShard.travelled(empty.capture(500)).index()).isEqualTo(1);
  }

  @Test
  void equalStatesHaveTheSameChunksWhateverLedToThem() {
    TestShard copy = shard.copy(StoreRules.SOUND);
    ShardSnapshot snapshot = shard.capture(500);
    ShardSnapshot again = copy.capture(500);
    for (int i = 0; i < snapshot.chunkCount(); i++) {
      assertThat(again.chunk(i)).isEqualTo(snapshot.chunk(i));
    }
  }

  @Test
  void anyFlippedBitIsFoundAndTheRightChunkMayFollow() {
    ShardSnapshot snapshot = shard.capture(500);
    assembler.add(snapshot.chunk(0));
    Bytes good = snapshot.chunk(1);
    for (int bit = 0; bit < good.length() * 8; bit++) {
      byte[] damaged = good.array().clone();
      damaged[bit / 8] ^= (byte) (1 << bit % 8);
      boolean isUnknownVersion =
          damaged[0] < 1 || damaged[0] > ShardSnapshot.WITH_COMMANDS_AND_DELTA;
      assertThatThrownBy(() -> assembler.add(Bytes.wrap(damaged)))
          .isInstanceOf(MalformedBytesException.class)
          .hasMessageMatching(isUnknownVersion ? ".*version.*" : ".*damaged chunk.*");
    }
    assertThat(assembler.next()).isEqualTo(1);
    for (int i = 1; i < snapshot.chunkCount(); i++) {
      assembler.add(snapshot.chunk(i));
    }
    assertThat(StateMachines.digest(assembler.snapshot()))
        .isEqualTo(StateMachines.digest(shard.state));
  }

  @Test
  void aChunkCutShortIsFound() {
    Bytes good = shard.capture(500).chunk(0);
    for (int length = 0; length < good.length(); length++) {
      Bytes cut = Bytes.wrap(Arrays.copyOf(good.array(), length));
      assertThatThrownBy(() -> assembler.add(cut)).isInstanceOf(MalformedBytesException.class);
    }
  }

  @Test
  void chunksComeInTurn() {
    ShardSnapshot snapshot = shard.capture(500);
    rejected(
        snapshot.chunk(1), "chunk 1 of " + snapshot.chunkCount() + " arrived instead of chunk 0");
    assembler.add(snapshot.chunk(0));
    rejected(snapshot.chunk(0), "arrived instead of chunk 1");
    assertThat(assembler.isComplete()).isFalse();
    assertThatThrownBy(assembler::snapshot)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("chunk 1");
    for (int i = 1; i < snapshot.chunkCount(); i++) {
      assembler.add(snapshot.chunk(i));
    }
    assertThat(assembler.isComplete()).isTrue();
    rejected(snapshot.chunk(0), "arrived instead of");
  }

  @Test
  void chunkOfAnotherSnapshotIsRejected() {
    assembler.add(shard.capture(500).chunk(0));
    rejected(shard.capture(501).chunk(1), "another snapshot"); // it was cut elsewhere
    shard.apply(set("key 5", "later"));
    rejected(shard.capture(500).chunk(1), "another snapshot");
  }

  @Test
  void aChunkOfAnotherShardIsRejected() {
    StateMachine other = new StateMachine(4, 0, StoreRules.SOUND, new MemoryTable());
    rejected(other.capture(500).chunk(0), "of shard 4; shard 3 is being assembled");
    assertThatThrownBy(() -> shard.state.install(other.capture(500)))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void installedSnapshotRemovesTheKeysThatItLacks() {
    TestShard behind = new TestShard();
    behind.apply(set("a", "1"));
    TestShard ahead = new TestShard();
    ahead.apply(set("a", "1"));
    ahead.apply(Operation.Delete.of(key("a")));

    assertThat(behind.state.install(ahead.capture(100))).isTrue();
    assertThat(behind.get("a")).isNull();
  }

  @Test
  void snapshotThatIsNoNewerIsNotInstalled() {
    ShardSnapshot snapshot = shard.capture(500);
    assertThat(shard.state.install(snapshot)).isFalse();
    TestShard fresh = new TestShard();
    assertThat(fresh.state.install(snapshot)).isTrue();
    assertThat(fresh.state.install(snapshot)).isFalse();
    assertThat(fresh.state.appliedIndex()).isEqualTo(100);
  }

  /** Old snapshots stay readable: these bytes never change, whatever the code becomes. */
  @Test
  void goldenBytesOfVersion1() {
    TestShard small = new TestShard();
    small.at(1000).apply(0x0102030405060708L, 5, 6, set("a", "1", 500));
    small.apply(0x0102030405060708L, 5, 7, set("b", "2"));
    small.forget(9);

    ShardSnapshot snapshot = small.capture(100_000);
    assertThat(snapshot.chunkCount()).isEqualTo(2);
    golden(
        snapshot.chunk(0),
        "01 03 03 d00f a08d06 00 02"
            + "01 0000000000000009"
            + "02 0102030405060708 0a"
            + "03 0c 01 03 01 01 02"
            + "03 0e 01 03 02 01 02"
            + "e2d12e7f");
    golden(
        snapshot.chunk(1),
        "01 03 03 d00f a08d06 01 02"
            + "04 0161 0131 01 01 b817"
            + "04 0162 0132 02 00"
            + "7af6a59c");
    assertThat(small.copy(StoreRules.SOUND).get("a")).isEqualTo("1");
  }

  private static void golden(Bytes chunk, String hex) {
    assertThat(HexFormat.of().formatHex(chunk.array())).isEqualTo(hex.replace(" ", ""));
  }

  private void rejected(Bytes chunk, String message) {
    int next = assembler.next();
    assertThatThrownBy(() -> assembler.add(chunk))
        .isInstanceOf(MalformedBytesException.class)
        .hasMessageContaining(message);
    assertThat(assembler.next()).isEqualTo(next);
  }

  @Test
  void snapshotKeepsTheCursorsOfOnlyItsLatestPages() throws ReflectiveOperationException {
    SnapshotPages pages = (SnapshotPages) field(shard.capture(64), "pages");
    long position = 0;
    for (int page = 0; page < 20; page++) {
      position = pages.at(position, 1, 0).next();
    }

    assertThat((Map<?, ?>) field(pages, "cursors")).hasSize(8);
  }

  private static Object field(Object of, String name) throws ReflectiveOperationException {
    Field field = of.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(of);
  }
}
