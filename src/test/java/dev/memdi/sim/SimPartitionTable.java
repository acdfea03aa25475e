package dev.memdi.sim;

import dev.memdi.api.Finding;
import dev.memdi.durable.LogHealth;
import dev.memdi.engine.SimEngine;
import dev.memdi.leaderless.PartitionParts;
import dev.memdi.leaderless.data.PartitionHistory;
import dev.memdi.leaderless.data.PublishedKeys;
import dev.memdi.leaderless.data.VersionTable;
import dev.memdi.leaderless.data.WatchedTable;
import dev.memdi.leaderless.log.PartitionStorage;
import dev.memdi.leaderless.message.PartitionCommand;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.table.layered.ReplicaStores;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.Behavior;

/** The table of a partition in one simulated process, and what it reports. */
final class SimPartitionTable {
  /** A few writes fill a delta, so that writes often wait for a flush. */
  static final long DELTA_BYTES = 1 << 10;

  private final LeaderlessDisks disks;
  private final Optional<ReplicaStores> stores;
  private final VersionTable table;
  private final PartitionHistory history;
  private final LogHealth health;
  private long keys;
  private long heap;
  private long maxHeap;

  SimPartitionTable(SimNode machine, LeaderlessDisks disks, PublishedKeys published) {
    this.disks = disks;
    this.health = new LogHealth(machine.world()::nanos);
    this.stores =
        disks
            .engine()
            .map(rules ->
                new ReplicaStores("sim", engine(machine), "p", machine.random()::nextLong, rules));
    SimClock clock = new SimClock(machine);
    this.history = new PartitionHistory(1, () -> 1 << 20, clock);
    this.table =
        new WatchedTable(
            (moreKeys, _, moreHeap) -> {
              keys += moreKeys;
              heap += moreHeap;
              if (moreKeys != 0 || moreHeap != 0) {
                noteHeap();
              }
            },
            published,
            stores,
            history,
            clock,
            false);
  }

  static SimEngine engine(SimNode machine) {
    return machine.disks().at(Path.of("/data")).engine();
  }

  private void noteHeap() {
    maxHeap = Math.max(maxHeap, table.isInEngine() ? table.engineRows().deltaBytes() : heap);
  }

  VersionTable table() {
    return table;
  }

  Behavior<PartitionCommand> partition(PartitionParts parts) {
    return disks.partition(
        parts,
        health,
        stores.map(present ->
            new PartitionStorage.InEngine(table, present, () -> DELTA_BYTES, () -> false)));
  }

  PartitionHistory history() {
    return history;
  }

  long keys() {
    return keys;
  }

  /** The largest size that the rows in the heap have had. */
  long maxHeap() {
    return maxHeap;
  }

  /** The text of a recent failure of the log or of the engine; empty if there was none. */
  String failure() {
    return health.failure(List.of()).map(Finding::text).orElse("");
  }
}
