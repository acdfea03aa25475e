package dev.memdi.leaderless.core.replication;

import dev.memdi.leaderless.core.version.DotSet;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What a replica says of itself.
 *
 * @param writer under which it counts its own writes
 * @param versionVector the writes that it has taken in, and keeps as its keyspace demands
 * @param openHash see {@code PartitionState.openHash}
 * @param complete see {@link OtherReplicas#isComplete}
 * @param replicaCount how many replicas there are, as it knows
 * @param epoch that of the seats that it knows
 * @param settled see {@link AssignmentMoves}
 * @param onDisk the writes that a loss of power leaves
 * @param forDisk whether its clients wait until others have their writes on disk
 * @param others the writers of the other replicas that it has heard of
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

  /** With other clocks. */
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
   * Whether it was said by somebody who had not heard of that writer. So it may have taken in more
   * since, for which it did not count on this writer.
   */
  boolean isFromBefore(long writer) {
    return !others.isEmpty() && !others.contains(writer);
  }
}
