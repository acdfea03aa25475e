package dev.memdi.leaderless.core.replication;

import dev.memdi.leaderless.core.version.DotSet;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The status that a replica reports in most messages.
 *
 * @param writer the ID in its dots
 * @param versionVector the writes that it has stored as durably as its keyspace demands
 * @param openHash see {@code PartitionState.openHash}
 * @param complete see {@link OtherReplicas#isComplete}
 * @param replicaCount how many replicas there are, as it knows
 * @param epoch that of the replica assignment that it knows
 * @param settled see {@link AssignmentMoves}
 * @param onDisk the writes that a loss of power leaves
 * @param forDisk whether its clients wait until others have their writes on disk
 * @param others the writers of the other replicas that it knows
 */
public record ReplicaStatus(
    long writer,
    DotSet versionVector,
    int openHash,
    boolean complete,
    int replicaCount,
    long epoch,
    boolean settled,
    DotSet onDisk,
    boolean forDisk,
    List<Long> others) {
  public ReplicaStatus {
    others = List.copyOf(others);
  }

  /** Returns this status with both version vectors changed. */
  public ReplicaStatus with(UnaryOperator<DotSet> change) {
    return new ReplicaStatus(
        writer,
        change.apply(versionVector),
        openHash,
        complete,
        replicaCount,
        epoch,
        settled,
        change.apply(onDisk),
        forDisk,
        others);
  }

  /** Whether only the writes that it has are others. */
  boolean isOfSameReplica(@Nullable ReplicaStatus before) {
    return before != null
        && before.writer == writer
        && before.complete == complete
        && before.replicaCount == replicaCount
        && before.epoch == epoch;
  }

  /**
   * Whether the sender did not know that writer yet. It may since have acknowledged writes in
   * quorums that did not count that writer.
   */
  boolean isFromBefore(long writer) {
    return !others.isEmpty() && !others.contains(writer);
  }
}
