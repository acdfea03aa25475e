package dev.memdi.recovery.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Step;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.api.feature.Feature;
import dev.memdi.raft.LogPage;
import dev.memdi.raft.SnapshotExporter;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.LogPosition;
import dev.memdi.raft.core.log.Payload;
import dev.memdi.recovery.archive.feed.LogCursor;
import dev.memdi.recovery.archive.feed.RestorePoint;
import dev.memdi.recovery.archive.store.ArchiveStore;
import dev.memdi.store.ShardSnapshot;
import dev.memdi.store.StateMachine;
import dev.memdi.store.StoreRules;
import dev.memdi.table.MemoryTable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/** A keyspace of two shards without a cluster, and its archiver. A test calls each step. */
public final class ScriptedKeyspace {
  public static final long START = 1_700_000_000_000L; // 2023-11-14 22:13:20 UTC
  public static final long EVERY = 10_000;

  static final ArchivePolicy POLICY =
      new ArchivePolicy(Duration.ofMillis(EVERY), Duration.ofDays(7), 150, 1 << 20);

  private static final int SHARDS = 2;
  private static final StateMachine.OutcomeListener NOBODY =
      new StateMachine.OutcomeListener() {
        @Override
        public void answered(int burst, long sequence, Outcome outcome) {}

        @Override
        public void expired(long untilMillis) {}
      };

  private final ArchiveStore store;
  private final String name;
  private final List<List<Entry>> logs = List.of(new ArrayList<>(), new ArrayList<>());
  private final List<StateMachine> states =
      IntStream.range(0, SHARDS)
          .mapToObj(shard -> new StateMachine(shard, 0, StoreRules.SOUND, new MemoryTable()))
          .toList();
  private long writes;

  public KeyspaceArchiver archiver;
  public long now = START;
  public long term = 1;
  public String release = "unknown"; // that of classes outside a jar

  public ScriptedKeyspace(ArchiveStore store, String name) throws IOException {
    this.store = store;
    this.name = name;
    IntStream.range(0, SHARDS).forEach(shard -> append(shard, Payload.NO_OP));
    this.archiver = newArchiver();
  }

  public KeyspaceArchiver newArchiver() throws IOException {
    return new KeyspaceArchiver(archive().end(), POLICY, ArchiveRules.SOUND, now);
  }

  public KeyspaceArchive archive() throws IOException {
    return KeyspaceArchive.list(store, name, ArchiveRules.SOUND);
  }

  public void set(String key, String value) {
    append(key.hashCode() & 1, write(key, value));
  }

  /** Appends one entry to shard 0, with a pipeline of Redis commands. */
  public void pipeline(List<List<String>> commands) {
    BurstEncoder burst = new BurstEncoder(1);
    long floor = writes + 1;
    for (List<String> arguments : commands) {
      var call =
          new CommandCall(
              arguments.stream().map(Bytes::utf8).toList(),
              arguments.getFirst().equals("COPY") ? List.of(1, 2) : List.of(1),
              0,
              now,
              0,
              Feature.REDELIVERY.level());
      burst.add(++writes, new Operation.Steps(List.of(), List.of(new Step.Call(call, true))));
    }
    append(0, new Payload.Commands(List.of(burst.build(floor))));
  }

  /** Changes a shard's state otherwise than its log does, as another release might. */
  public void diverge(String key) {
    int shard = key.hashCode() & 1;
    Entry entry = new Entry(term, logs.get(shard).size() + 1L, now, write(key, "in the log"));
    logs.get(shard).add(entry);
    states.get(shard).apply(entry.first(), now, write(key, "in the table").bursts(), NOBODY);
  }

  private Payload.Commands write(String key, String value) {
    BurstEncoder burst = new BurstEncoder(1);
    burst.add(++writes, Operation.Set.of(Key.utf8(key), Bytes.utf8(value)));
    return new Payload.Commands(List.of(burst.build(writes)));
  }

  public void append(int shard, Payload payload) {
    Entry entry = new Entry(term, states.get(shard).appliedIndex() + 1, now, payload);
    logs.get(shard).add(entry);
    List<Burst> bursts =
        payload instanceof Payload.Commands commands ? commands.bursts() : List.of();
    states.get(shard).apply(entry.first(), now, bursts, NOBODY);
  }

  public RestorePoint present() {
    var ends =
        logs.stream()
            .map(log -> new LogPosition(7, log.getLast().last(), log.getLast().term()))
            .toList();
    return new RestorePoint(
        "c1", release, now, new LogCursor(0, ends), Collections.nCopies(SHARDS, now));
  }

  /** The archiver gets all entries. */
  public void follow() {
    archiver
        .cursor()
        .ifPresent(after -> {
          List<LogPage> pages = new ArrayList<>();
          for (List<Entry> log : logs) {
            pages.add(
                new LogPage(
                    LogPage.Status.COMPLETE,
                    log.stream().filter(it -> it.last() > after.index(pages.size())).toList()));
          }
          assertThat(archiver.received(after, pages, now)).isTrue();
        });
  }

  public void loseLog() {
    var gaps = Collections.nCopies(SHARDS, LogPage.of(LogPage.Status.GAP));
    assertThat(archiver.received(archiver.cursor().orElseThrow(), gaps, now)).isFalse();
  }

  public void upload() throws IOException {
    while (!archiver.uploads().isEmpty()) {
      store.createOnce(
          ObjectNames.segment(name, archiver.nextToStore()), archiver.uploads().removeFirst());
      archiver.segmentStored();
    }
  }

  /** Archives a point, and lets the time until the next one pass. Returns its time. */
  public long point() throws IOException {
    archiver.opened(present(), OptionalLong.empty(), now);
    follow();
    upload();
    return pass();
  }

  /** Like {@link #point}, with a base of several parts. */
  public long base() throws IOException {
    archiver.opened(present(), OptionalLong.of(0xabc), now);
    follow();
    upload();
    var partForEachChunk = new ArchivePolicy(POLICY.every(), POLICY.keep(), 1, 0);
    var writer =
        new BaseWriter(store, name, archiver.baseToStore().orElseThrow(), SHARDS, partForEachChunk);
    for (StateMachine state : states) {
      ShardSnapshot snapshot = state.capture(32);
      LogPosition position = present().cursor().positions().get(snapshot.shard());
      for (int number = 0, count = snapshot.chunkCount(); number < count; number++) {
        writer.add(
            new SnapshotExporter.Chunk(
                position, now, number, count, 32L * count, snapshot.chunk(number)));
      }
    }
    archiver.baseStored(writer.storedBytes());
    return pass();
  }

  private long pass() {
    now += EVERY;
    return now - EVERY;
  }
}
