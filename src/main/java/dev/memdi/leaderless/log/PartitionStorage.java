package dev.memdi.leaderless.log;

import dev.memdi.durable.DurableLog;
import dev.memdi.durable.LogHealth;
import dev.memdi.leaderless.data.VersionTable;
import dev.memdi.table.layered.ReplicaStores;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The settings of a partition's log.
 *
 * @param name that of its log, unique among all logs of these plugins
 * @param isSync whether a replica acknowledges a write only when it is on disk
 * @param logBytes the size of the log at which a snapshot replaces it
 */
public record PartitionStorage(
    String name,
    DurableLog.Plugins plugins,
    boolean isSync,
    LongSupplier logBytes,
    LogHealth health,
    Optional<InEngine> engine) {
  /**
   * The table of a partition in a storage engine.
   *
   * @param deltaBytes the size of the delta or of the log at which a snapshot is due
   */
  public record InEngine(
      VersionTable table,
      ReplicaStores stores,
      LongSupplier deltaBytes,
      BooleanSupplier isDiskFull) {}

  /** For a log whose health is not reported. */
  public PartitionStorage(
      String name, DurableLog.Plugins plugins, boolean isSync, LongSupplier logBytes) {
    this(name, plugins, isSync, logBytes, new LogHealth(() -> 0), Optional.empty());
  }

  /** The name of a partition's log on a node. */
  public static String logName(String node, String keyspace, int partition) {
    return "memdi/%s/leaderless/%s/%d".formatted(node, keyspace, partition);
  }
}
