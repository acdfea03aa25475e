package dev.memdi.store;

import static dev.memdi.store.TestShard.bytes;
import static dev.memdi.store.TestShard.key;
import static dev.memdi.store.TestShard.set;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Operation;
import dev.memdi.api.Step;
import dev.memdi.engine.EngineException;
import dev.memdi.engine.SimEngine;
import dev.memdi.table.layered.Delta;
import dev.memdi.table.layered.FlushRules;
import dev.memdi.table.layered.LayeredTable;
import dev.memdi.table.layered.ReplicaStores;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The cases of a table in an engine that random logs don't reach, and its bytes on disk. */
class LayeredTableTest {
  private static final HexFormat HEX = HexFormat.of();

  private final TwinShards twins = new TwinShards(new Random(1), FlushRules.SOUND);

  @ParameterizedTest
  @ValueSource(ints = {1000, 1001, 2500})
  void removedCollectionLeavesNoRows(int elements) {
    twins.apply(put("before", 0, 2));
    twins.apply(put("large", 0, elements));
    twins.apply(put("after", 0, 2));
    twins.flush();

    twins.apply(Operation.Delete.of(key("large")));
    assertThat(twins.layered.state.footprint()).isLessThan(500);
    twins.assertSameState();
    twins.restart(twins.flush());

    twins.assertSameState();
    assertThat(rows("02")).hasSize(4);
    assertThat(rows("03")).hasSize(2);
  }

  /** The number has the lowest 44 bits of the index that created the collection. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void collectionWithTheNumberOfARemovedOneHasNoneOfItsElements(boolean duringFlush) {
    twins.apply(put("old", 0, 5));
    twins.flush();
    List<String> old = rows("02");
    twins.apply(Operation.Delete.of(key("old")));
    Delta removal = twins.capture(100).delta().orElseThrow();
    twins.skipTo(1L << 44);
    twins.apply(put("new", 4, 7));
    twins.assertSameState();

    if (duringFlush) {
      removal.flush();
      twins.layered.state.flushed(removal);
      twins.assertSameState();
    }
    twins.restart(twins.flush());

    twins.assertSameState();
    assertThat(rows("02")).hasSize(3).startsWith(old.getLast());
  }

  /** Both deltas have the removed range, but the heap stops hiding it after the first flush. */
  @Test
  void refilledRangeStaysReadableDuringTheNextFlushAlthoughATransferHasEnded() {
    twins.apply(put("old", 0, 5));
    twins.flush();
    twins.apply(Operation.Delete.of(key("old")));
    twins.skipTo(1L << 44);
    twins.apply(put("new", 4, 7));
    Delta first = twins.capture(100).delta().orElseThrow();
    twins.apply(set("a", "1"));
    Delta second = twins.capture(100).delta().orElseThrow();
    first.flush();
    twins.layered.state.flushed(first);
    List<Bytes> transfer = TwinShards.chunks(twins.memory.capture(100));
    TwinShards.assemble(transfer, Optional.of(twins.stores)).release();

    AtomicInteger writes = new AtomicInteger();
    twins.engine.setFaults((call, _) -> {
      if (call == SimEngine.Call.WRITE) {
        writes.incrementAndGet();
        twins.assertSameState();
      }
    });
    second.flush();

    assertThat(writes).hasPositiveValue();
  }

  /** They weigh more than twice what the heap keeps of them, so it evicts and loads some. */
  @Test
  void manyDeadlinesExpireInOrder() {
    Random random = new Random(2);
    String padding = "k".repeat(400);
    for (int i = 0; i < 1500; i++) {
      twins.apply(set(i + padding, "", 1 + random.nextInt(1000)));
    }
    List<Bytes> onDisk = twins.flush();
    for (int round = 0; twins.memory.state.keys() > 0; round++) {
      twins.stamp += random.nextInt(60);
      Operation.Count count = new Operation.Count(bytes("1"));
      assertThat(twins.layered.state.read(count, twins.stamp))
          .isEqualTo(twins.memory.state.read(count, twins.stamp));
      twins.expire();
      twins.assertSameSizes();
      if (round < 20) {
        twins.apply(set(random.nextInt(1500) + padding, "", 1 + random.nextInt(300)));
        twins.assertSameSizes();
      }
      if (round % 7 == 3) {
        onDisk = twins.flush();
      } else if (round == 15) {
        twins.restart(onDisk);
      }
    }
    twins.flush();
    assertThat(rows("04")).isEmpty();
  }

  @Test
  void storeThatIsOlderThanItsSnapshotIsDamaged() {
    twins.apply(set("a", "1"));
    twins.flush();
    var old = twins.engine.image();
    twins.apply(set("b", "2"));
    twins.flush();
    List<Bytes> onDisk = twins.flush();
    twins.engine.close();

    twins.engine.restore(old);
    assertDamage(() -> twins.restart(onDisk), "up to index 1, but its snapshot needs one from 2");
    twins.engine.close();
    twins.engine.restore(Map.of());
    assertDamage(() -> twins.restart(onDisk), "up to index 0, but its snapshot needs one from 2");
  }

  @Test
  void storeThatIsNewerThanItsSnapshotIsDamaged() {
    twins.apply(set("a", "1"));
    List<Bytes> old = twins.flush();
    twins.apply(set("b", "2"));
    twins.flush();

    assertDamage(() -> twins.restart(old), "up to index 2, but its snapshot needs one from 0 to 1");
  }

  /** The first key, the last key and an element. */
  @ParameterizedTest
  @ValueSource(strings = {"0161", "017a", "02"})
  void storeThatHasLostRowsIsNeitherSentNorBackedUp(String lost) {
    twins.apply(set("a", "1"));
    twins.apply(put("hash", 0, 3));
    twins.apply(set("z", "2"));
    twins.flush();
    List<Bytes> onDisk = twins.flush();
    String row = rows(lost).getFirst();
    change(rows -> rows.remove(row) != null);
    twins.restart(onDisk);

    ShardSnapshot snapshot = twins.layered.capture(40);
    assertDamage(() -> TwinShards.chunks(snapshot), "the rows of the store differ");
    assertDamage(
        () -> snapshot.page(snapshot.page(0, 1000, 0).next(), 1000, 0), "has other keys than");
  }

  @Test
  void pageOfCollectionsPassesOnlyFewLargeValues() {
    for (int i = 0; i < 40; i++) {
      twins.apply(set("k" + i, "v".repeat(300_000)));
    }
    twins.apply(put("z", 0, 1));
    twins.flush();
    ShardSnapshot snapshot = twins.layered.capture(1000);
    AtomicInteger reads = new AtomicInteger();
    twins.engine.setFaults((_, _) -> reads.incrementAndGet());

    ShardSnapshot.Page page = null;
    do {
      reads.set(0);
      page = snapshot.page(page == null ? 0 : page.next(), 1000, 0);
      assertThat(reads).hasValueLessThan(20);
    } while (!page.last());

    assertThat(page.entries()).singleElement().matches(it -> it.key().equals(key("z")));
  }

  @Test
  void fastFollowerDoesNotMakeASlowOneScanFromTheStart() {
    for (int i = 0; i < 400; i++) {
      twins.apply(set("k" + i, "v".repeat(100)));
    }
    twins.flush();
    ShardSnapshot snapshot = twins.layered.capture(100);
    IntStream.range(0, 200).forEach(snapshot::chunk);
    IntStream.range(300, 500).forEach(snapshot::chunk);
    AtomicInteger reads = new AtomicInteger();
    twins.engine.setFaults((_, _) -> reads.incrementAndGet());

    snapshot.chunk(196);
    snapshot.chunk(200);

    assertThat(reads).hasValueLessThan(5);
  }

  @Test
  void unreadableRowIsDamage() {
    twins.apply(set("a", "1"));
    twins.flush();
    List<Bytes> onDisk = twins.flush();
    change(rows -> rows.put("0161", "7f") != null);
    twins.restart(onDisk);

    assertDamage(() -> twins.layered.get("a"), "a row of the store is unreadable");
  }

  @Test
  void failedReadIsNoMissingKey() {
    twins.apply(set("a", "1"));
    twins.flush();
    failAt(SimEngine.Call.READ);

    for (int i = 0; i < 2; i++) { // nor does it leave one in the cache of the latest read
      assertThatThrownBy(() -> twins.layered.get("a")).isInstanceOf(EngineException.class);
    }
    twins.engine.setFaults(SimEngine.Faults.NONE);
    assertThat(twins.layered.get("a")).isEqualTo("1");
  }

  /** On a full disk, the rest of each attempt would keep the next one from succeeding. */
  @ParameterizedTest
  @EnumSource(names = {"WRITE", "SYNC"})
  void storeThatCannotBeFilledIsDeleted(SimEngine.Call failing) {
    twins.applyInMemory(set("a", "1"));
    List<Bytes> full = TwinShards.chunks(twins.memory.capture(100));
    failAt(failing);

    assertThatThrownBy(() -> twins.restart(full)).hasMessage("the disk is full");
    assertThat(twins.engine.names()).isEmpty();
  }

  @Test
  void snapshotOfAnotherEngineIsRefusedAndNoDamage() {
    twins.apply(set("a", "1"));
    List<Bytes> onDisk = twins.flush();
    SimEngine other = new SimEngine(new Random(1));

    for (Optional<ReplicaStores> stores :
        List.of(Optional.of(twins.stores("other", other)), Optional.<ReplicaStores>empty())) {
      assertThatThrownBy(() -> TwinShards.assemble(onDisk, stores))
          .hasMessageContaining("set its engine to sim again")
          .isInstanceOfSatisfying(EngineException.class, e -> assertThat(e.isDamage()).isFalse());
    }
    assertThat(other.names()).isEmpty();
    assertThat(onDisk).noneMatch(SnapshotAssembler::isSound);
  }

  // ---- old data stays readable: these bytes never change, whatever the code becomes -------------

  private static final String GOLDEN_STORE = "r.0000000000000007";

  /** Key and value of each row, after the first three writes of {@link #writeGolden}. */
  private static final String GOLDEN_ROWS =
      """
      00 01 = 0000000000000003
      00 02 = 0000000000000003
      01 61 = 01 01 b817 31
      01 67 = 02 02 01 0000000000200000
      01 68 = 02 03 01 0000000000300000
      02 0000000000200000 00 6630 = 00 02 76
      02 0000000000300000 00 6630 = 00 03 76
      03 0000000000200000 00 = 00 00 01 2c
      03 0000000000300000 00 = 00 00 01 2c
      04 80000000000005dc 61 = 00 00
      """;

  /** The snapshot after all its writes. Each chunk has its head, its rows and its checksum. */
  private static final String GOLDEN_CHUNKS =
      """
      030306d00fe807 00 07  02 000000000000004d 0c  03 0c 01 03 06 01 02  7d713a7c
      030306d00fe807 01 07  07 03 73696d 12 722e30303030303030303030303030303037 \
          03 06 04 06 dc01 04 b001  046baed9
      030306d00fe807 02 07  07 01  0162 05 0106801932  0167 02 0400 \
          0168 0b 0205010000000000300000  028c8dcb
      030306d00fe807 03 07  07 02  0b 0000000000300000006631 03 000576  b18c463a
      030306d00fe807 04 07  07 03  09 000000000020000000 02 0400 \
          09 000000000030000000 04 00000258  9f591a1e
      030306d00fe807 05 07  07 04  09 800000000000064062 02 0000  ce76bf50
      030306d00fe807 06 07  07 06  08 0000000000200001 0a 0000 0000000000200000  3c216ced
      """;

  @Test
  void goldenBytesOfRowsAndOfVersion3AreWritten() {
    SimEngine engine = new SimEngine(new Random(1));
    TestShard shard = new TestShard(new LayeredTable(goldenStores(engine)));
    writeGolden(
        shard,
        () -> {
          Delta delta = shard.capture(1000).delta().orElseThrow();
          delta.flush();
          shard.state.flushed(delta);
        });

    // The golden elements have revisions. New ones have the revision 0, in the same format.
    SortedMap<String, String> rows = goldenRows();
    rows.replaceAll((key, row) -> key.startsWith("02") ? "000076" : row);
    assertThat(engine.image()).isEqualTo(Map.of(GOLDEN_STORE, rows));
    // New snapshots have a fifth counter: the two keys with a TTL in database 0.
    String written =
        GOLDEN_CHUNKS
            .replace("000576  b18c463a", "000076  eca4bf91")
            .replace("04 06 dc01 04 b001  046baed9", "05 06 dc01 04 b001 04  77bee8a0");
    assertThat(TwinShards.chunks(shard.capture(1000).forDisk())).isEqualTo(chunks(written));
  }

  @Test
  void goldenBytesOfRowsAndOfVersion3AreRead() {
    SimEngine engine = new SimEngine(new Random(1));
    engine.restore(Map.of(GOLDEN_STORE, goldenRows()));
    ReplicaStores stores = goldenStores(engine);
    TestShard read = new TestShard(new LayeredTable(stores));
    TestShard expected = new TestShard();
    writeGolden(expected, () -> {});

    read.state.install(TwinShards.assemble(chunks(GOLDEN_CHUNKS), Optional.of(stores)));

    assertThat(StateMachines.digest(read.state)).isEqualTo(StateMachines.digest(expected.state));
    assertThat(read.state.bytes()).isEqualTo(expected.state.bytes());
    assertThat(read.state.nextDeadline()).isEqualTo(1500);
  }

  private static void writeGolden(TestShard shard, Runnable flush) {
    shard.at(1000).apply(set("a", "1", 500));
    shard.apply(put("g", 0, 1));
    shard.apply(put("h", 0, 1));
    flush.run();
    shard.apply(Operation.Delete.of(key("g")));
    shard.apply(put("h", 1, 2));
    shard.apply(set("b", "2", 600));
  }

  private static ReplicaStores goldenStores(SimEngine engine) {
    return new ReplicaStores("sim", engine, "r", () -> 7, FlushRules.SOUND);
  }

  private static SortedMap<String, String> goldenRows() {
    return new TreeMap<>(
        GOLDEN_ROWS
            .lines()
            .map(line -> line.replace(" ", "").split("=", 2))
            .collect(Collectors.toMap(row -> row[0], row -> row[1])));
  }

  private static List<Bytes> chunks(String lines) {
    return lines.lines().map(line -> Bytes.wrap(HEX.parseHex(line.replace(" ", "")))).toList();
  }

  private static Operation.Write put(String key, int from, int to) {
    List<Element> elements =
        IntStream.range(from, to).mapToObj(i -> new Element(bytes("f" + i), bytes("v"))).toList();
    return new Operation.Steps(
        List.of(),
        List.of(
            new Step.Alter(key(key), CollectionType.HASH, new ElementEdit.Put(elements, true))));
  }

  /** The keys of the only store that begin with these hexadecimal digits. */
  private List<String> rows(String prefix) {
    assertThat(twins.engine.names()).hasSize(1);
    return twins.engine.image().firstEntry().getValue().keySet().stream()
        .filter(row -> row.startsWith(prefix))
        .toList();
  }

  /** Changes the rows behind the table's back. */
  private void change(Predicate<SortedMap<String, String>> changes) {
    twins.engine.close();
    var image = twins.engine.image();
    assertThat(changes.test(image.firstEntry().getValue())).isTrue();
    twins.engine.restore(image);
  }

  private void failAt(SimEngine.Call failing) {
    twins.engine.setFaults((call, _) -> {
      if (call == failing) {
        throw EngineException.failure("the disk is full", null);
      }
    });
  }

  private static void assertDamage(ThrowingCallable call, String message) {
    assertThatThrownBy(call)
        .hasMessageContaining(message)
        .isInstanceOfSatisfying(EngineException.class, e -> assertThat(e.isDamage()).isTrue());
  }
}
