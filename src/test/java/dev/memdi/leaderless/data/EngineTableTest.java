package dev.memdi.leaderless.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.CollectionType;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.engine.EngineException;
import dev.memdi.engine.SimEngine;
import dev.memdi.leaderless.core.FullSync;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.core.Replaced;
import dev.memdi.leaderless.core.version.CounterEntry;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.Header;
import dev.memdi.leaderless.core.version.KeyTable;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Timing;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.table.layered.Delta;
import dev.memdi.table.layered.DeltaDecoder;
import dev.memdi.table.layered.DeltaEncoder;
import dev.memdi.table.layered.FlushRules;
import dev.memdi.table.layered.ReplicaStores;
import dev.memdi.testing.TestProfile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A partition's table in a storage engine, beside one in the heap. */
class EngineTableTest implements Clock {
  private static final long NOW = 1_000;
  private static final Key HASH = Key.utf8("hash");
  private static final List<Key> KEYS =
      List.of(
          Key.utf8("a"),
          Key.utf8("ab"),
          Key.utf8("b"),
          Key.utf8("c".repeat(200)),
          new Key(Bytes.wrap(new byte[] {0})),
          new Key(Bytes.wrap(new byte[] {-1, -1})));

  private final SplittableRandom random = new SplittableRandom(1);
  private final SimEngine engine = new SimEngine(random.split());
  private final ReplicaStores stores =
      new ReplicaStores("sim", engine, "p", random::nextLong, FlushRules.SOUND);
  private final long[] differences = new long[2]; // of keys, and of bytes
  private final VersionTable inHeap = table(1, Optional.empty());
  private final VersionTable inEngine = table(-1, Optional.of(stores));
  private long index;
  private int reads;

  private VersionTable table(int sign, Optional<ReplicaStores> where) {
    return new VersionTable(
        (keys, bytes, _) -> {
          differences[0] += sign * keys;
          differences[1] += sign * bytes;
        },
        new PublishedKeys(),
        where);
  }

  @Override
  public long nanos() {
    return 0;
  }

  @Override
  public long epochMillis() {
    return NOW;
  }

  private void flush() {
    Delta delta = inEngine.capture(++index);
    delta.flush();
    inEngine.engineRows().flushed(delta);
  }

  private CollectionType type() {
    return random.nextBoolean() ? CollectionType.HASH : CollectionType.SET;
  }

  private Version version(boolean ofElement) {
    Dot dot = new Dot(random.nextLong(), 1 + random.nextInt(1_000));
    long stamp = random.nextLong(Version.stampAt(2 * NOW));
    long deadline =
        ofElement || random.nextBoolean() ? Version.NO_DEADLINE : 1 + random.nextLong(2 * NOW);
    Version counter =
        CounterEntry.added(List.of(), dot, stamp, new Timing(deadline, 1), 5).getFirst();
    return switch (random.nextInt(ofElement ? 4 : 8)) {
      case 0, 1 -> new Version(dot, stamp, deadline, Bytes.utf8("v" + random.nextInt()));
      case 2 -> counter;
      case 3 -> counter.cancelledBy(dot);
      case 4 -> new Version(dot, stamp, NOW / 2, Bytes.EMPTY).tombstone();
      default -> new Version(dot, stamp, deadline, new Header(type(), 0));
    };
  }

  private Consumer<KeyTable> change() {
    Key key = KEYS.get(random.nextInt(KEYS.size()));
    int kind = random.nextInt(12);
    if (kind == 0) {
      int one = 1 + random.nextInt(3);
      return table ->
          table.removeElements(
              new Key(TableKeys.elements(key)),
              (_, versions) -> versions.get().getFirst().dot().count() % one == 0);
    }
    Key element = TableKeys.element(key, type(), Bytes.utf8("x".repeat(random.nextInt(4))));
    Key row = kind == 1 ? TableKeys.secret(7) : kind < 6 ? TableKeys.of(key) : element;
    List<Version> versions =
        IntStream.range(0, random.nextInt(3))
            .mapToObj(_ -> version(TableKeys.isElement(row)))
            .toList();
    return table -> table.put(row, versions);
  }

  private static List<String> rows(KeyTable.View view, Optional<Key> after) {
    List<String> rows = new ArrayList<>();
    view.scan(after, (key, versions) -> rows.add(key + " " + versions));
    return rows;
  }

  private Result read(KeyTable table, Operation.Read read) {
    return new KeyReader(table, this, 1 << 20, 1 << 20, false, _ -> null).read(read);
  }

  private void assertAgree() {
    Key key = KEYS.get(random.nextInt(KEYS.size()));
    for (Key after : List.of(TableKeys.of(key), TableKeys.element(key, type(), Bytes.utf8("x")))) {
      assertThat(rows(inEngine.contents(), Optional.of(after)))
          .isEqualTo(rows(inHeap.contents(), Optional.of(after)));
    }
    CollectionType type = type();
    List<Operation.Read> all =
        List.of(
            new Operation.Count(Bytes.EMPTY),
            new Operation.Get(key),
            new Operation.Names(Bytes.EMPTY, Optional.empty(), 100),
            new Operation.Elements(key, type, new ElementQuery.Size()),
            new Operation.Elements(key, type, new ElementQuery.All(true)),
            new Operation.Elements(key, type, new ElementQuery.Page(Optional.of(Bytes.EMPTY), 2)),
            new Operation.Elements(key, type, new ElementQuery.Sample(index, 2, true)));
    for (Operation.Read read : all) {
      assertThat(read(inEngine, read)).as("%s", read).isEqualTo(read(inHeap, read));
    }
    assertThat(inEngine.nextDeadline()).isEqualTo(inHeap.nextDeadline());
    assertThat(differences).containsOnly(0);
  }

  /** A change whose read has failed must have had no effect. */
  @Test
  void bothTablesAgreeWithFlushesAndFailedReadsAtRandom() {
    int failed = 0;
    for (int i = 0; i < TestProfile.count(700, 2_000); i++) {
      Consumer<KeyTable> change = change();
      engine.setFaults((_, _) -> {
        if (random.nextInt(10) == 0) {
          throw EngineException.failure("a failed read", null);
        }
      });
      try {
        change.accept(inEngine);
        change.accept(inHeap);
      } catch (EngineException _) {
        failed++;
      }
      engine.setFaults(SimEngine.Faults.NONE);
      if (random.nextInt(8) == 0) {
        flush();
      } else if (random.nextInt(50) == 0) {
        Delta delta = inEngine.capture(++index);
        inEngine.clear();
        inEngine.restore(reopened(delta));
      }
      assertAgree();
    }
    assertThat(failed).isGreaterThan(50);
  }

  private void fillHash(int fields) {
    Version value = new Version(new Dot(1, 1), 1, Version.NO_DEADLINE, Bytes.utf8("v"));
    for (int i = 0; i < fields; i++) {
      inEngine.put(
          TableKeys.element(HASH, CollectionType.HASH, Bytes.utf8("f" + i)), List.of(value));
    }
    Header header = new Header(CollectionType.HASH, 0);
    inEngine.put(HASH, List.of(new Version(new Dot(1, 2), 1, Version.NO_DEADLINE, header)));
  }

  @Test
  void largeCollectionIsCountedWithoutAScanAndDeletedWithoutHeap() {
    fillHash(3_000);
    flush();
    engine.setFaults((_, _) -> reads++);

    fillHash(1);
    assertThat(
            read(
                inEngine,
                new Operation.Elements(HASH, CollectionType.HASH, new ElementQuery.Size())))
        .isEqualTo(new Result.Counted(3_000));
    assertThat(reads).isLessThan(10);

    inEngine.removeElements(new Key(TableKeys.elements(HASH)), (_, _) -> true);
    assertThat(inEngine.engineRows().deltaBytes()).isLessThan(1_000);
    flush();
    assertThat(engine.image().values()).singleElement().matches(rows -> rows.size() < 5);
  }

  /** After a failure, an async partition saves its state as it is. */
  @Test
  void failedReadLeavesNoElementDeletedWithoutTheContextOfItsDeletion() {
    Key gone = TableKeys.element(HASH, CollectionType.HASH, Bytes.utf8("gone"));
    Key stays = TableKeys.element(HASH, CollectionType.HASH, Bytes.utf8("stays"));
    PartitionState sender = new PartitionState(1, () -> 1 << 20, inHeap, LeaderlessRules.SOUND);
    Map<Key, DotSet> writes = new TreeMap<>();
    for (Key row : List.of(gone, stays)) {
      writes.put(
          row,
          DotSet.of(
              sender.set(row, Replaced.of(DotSet.NONE), 1, Version.NO_DEADLINE, Bytes.EMPTY)));
    }
    Put both = sender.statesOf(writes).getFirst();
    Dot dot = sender.deleteElements(HASH, Set.of(stays), _ -> {}).orElseThrow();
    Put deletion =
        sender.statesOf(Map.of(TableKeys.deletion(HASH, dot), DotSet.of(dot))).getFirst();

    boolean merged = false;
    for (int failing = 1; !merged; failing++) {
      inEngine.clear();
      PartitionState receiver = new PartitionState(2, () -> 0, inEngine, LeaderlessRules.SOUND);
      receiver.merge(both);
      flush();
      int[] left = {failing};
      engine.setFaults((_, _) -> {
        if (--left[0] == 0) {
          throw EngineException.failure("a failed read", null);
        }
      });
      merged = catchThrowableOfType(EngineException.class, () -> receiver.merge(deletion)) == null;
      engine.setFaults(SimEngine.Faults.NONE);

      assertThat(inEngine.get(gone).isEmpty())
          .as("read %d", failing)
          .isEqualTo(receiver.seen(gone).contains(dot))
          .isEqualTo(merged);
      assertThat(inEngine.get(stays)).hasSize(1);
    }
  }

  /** The receiver of a full sync would delete all that is missing. */
  @Test
  void fullSyncOfAStoreThatHasLostRowsIsDamage() {
    fillHash(10);
    flush();
    Delta delta = inEngine.capture(++index);
    inEngine.clear();
    engine.close();
    var image = engine.image();
    image.values().forEach(rows -> rows.remove(rows.tailMap("02").firstKey()));
    engine.restore(image);
    inEngine.restore(reopened(delta));

    FullSync sync = new PartitionState(1, () -> 0, inEngine, LeaderlessRules.SOUND).fullSync();

    assertThatThrownBy(() -> sync.next(100))
        .isInstanceOfSatisfying(EngineException.class, e -> assertThat(e.isDamage()).isTrue());
  }

  private Delta reopened(Delta delta) {
    DeltaEncoder encoder = new DeltaEncoder(delta, 1_000);
    DeltaDecoder decoder = new DeltaDecoder(Optional.of(stores));
    for (int i = 0; i < encoder.count(); i++) {
      ByteWriter out = new ByteWriter();
      encoder.encode(i, out);
      decoder.add(new ByteReader(out.toBytes()));
    }
    return decoder.open();
  }
}
