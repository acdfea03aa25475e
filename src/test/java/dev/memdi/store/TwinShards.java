package dev.memdi.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.engine.SimEngine;
import dev.memdi.table.layered.Delta;
import dev.memdi.table.layered.FlushRules;
import dev.memdi.table.layered.LayeredTable;
import dev.memdi.table.layered.ReplicaStores;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * One shard in memory and one in a storage engine, which get the same log and must agree. The
 * second one is also interrupted, at another point in each entry: see {@link LoopBudget}.
 */
final class TwinShards {
  /**
   * @param skipTo the entry takes the indices up to this one, if that is above its own
   */
  private record Entry(long index, long stamp, Burst burst, long skipTo, List<Outcome> outcomes) {}

  final TestShard memory = new TestShard();
  final SimEngine engine;
  private final RandomGenerator random;
  private final FlushRules rules;
  private final List<Entry> log = new ArrayList<>();
  ReplicaStores stores;
  TestShard layered;
  long stamp;

  TwinShards(RandomGenerator random, FlushRules rules) {
    this.random = random;
    this.rules = rules;
    this.engine = new SimEngine(random);
    this.stores = stores("sim", engine);
    this.layered = new TestShard(new LayeredTable(stores));
  }

  ReplicaStores stores(String name, SimEngine in) {
    return new ReplicaStores(name, in, "r", random::nextLong, rules);
  }

  Outcome apply(Operation.Write write) {
    return apply(WriteBounds.WIDEST, write);
  }

  Outcome apply(WriteBounds bounds, Operation.Write write) {
    append(TestShard.bounded(bounds, log.size() + 1, write), 0);
    catchUp();
    return log.getLast().outcomes.getFirst();
  }

  /** The shard in the engine falls behind. */
  void applyInMemory(Operation.Write write) {
    append(TestShard.bounded(WriteBounds.WIDEST, log.size() + 1, write), 0);
  }

  void expire() {
    append(BurstEncoder.expire(stamp), 0);
    catchUp();
  }

  /** Applies an entry without effect that takes the indices up to that one. */
  void skipTo(long index) {
    append(BurstEncoder.forget(1), index);
    catchUp();
  }

  private void append(Burst burst, long skipTo) {
    long index = memory.state.appliedIndex() + 1;
    List<Outcome> outcomes = new ArrayList<>();
    Entry entry = new Entry(index, stamp, burst, skipTo, outcomes);
    outcomes.addAll(apply(entry, memory, Long.MAX_VALUE));
    log.add(entry);
  }

  private void catchUp() {
    for (Entry entry : log) {
      if (entry.index > layered.state.appliedIndex()) {
        long work = entry.index % (entry.index % 3 == 0 ? 101 : 17);
        assertThat(apply(entry, layered, work)).as("at %d", entry.index).isEqualTo(entry.outcomes);
      }
    }
  }

  private static List<Outcome> apply(Entry entry, TestShard shard, long work) {
    List<Outcome> outcomes = shard.at(entry.stamp).entryWithin(work, entry.index, entry.burst);
    if (entry.skipTo > entry.index) {
      shard.state.skipTo(entry.skipTo);
    }
    return outcomes;
  }

  /** A snapshot for the disk of the shard in the engine. */
  ShardSnapshot capture(int chunkBytes) {
    ShardSnapshot snapshot = layered.capture(chunkBytes);
    snapshot.release();
    return snapshot.forDisk();
  }

  /** Saves a snapshot, flushes its delta and drops it. Returns what is on disk. */
  List<Bytes> flush() {
    ShardSnapshot snapshot = capture(1000);
    Delta delta = snapshot.delta().orElseThrow();
    delta.flush();
    layered.state.flushed(delta);
    return chunks(snapshot);
  }

  /** Crashes, loads a snapshot if there are chunks, and replays the log. */
  void restart(List<Bytes> onDisk) {
    engine.close();
    stores = stores("sim", engine);
    layered = new TestShard(new LayeredTable(stores));
    if (!onDisk.isEmpty()) {
      layered.state.install(assemble(onDisk, Optional.of(stores)));
    }
    catchUp();
  }

  void assertSameSizes() {
    assertThat(sizes(layered.state)).isEqualTo(sizes(memory.state));
  }

  void assertSameState() {
    assertSameSizes();
    assertThat(StateMachines.digest(layered.state)).isEqualTo(StateMachines.digest(memory.state));
  }

  private static List<Object> sizes(StateMachine state) {
    return List.of(
        state.appliedIndex(),
        state.keys(),
        state.bytes(),
        state.nextDeadline(),
        state.ttls().toList());
  }

  static List<Bytes> chunks(ShardSnapshot snapshot) {
    return IntStream.range(0, snapshot.chunkCount()).mapToObj(snapshot::chunk).toList();
  }

  static ShardSnapshot assemble(List<Bytes> chunks, Optional<ReplicaStores> stores) {
    SnapshotAssembler assembler = new SnapshotAssembler(TestShard.SHARD, stores);
    chunks.forEach(assembler::add);
    return assembler.snapshot();
  }
}
