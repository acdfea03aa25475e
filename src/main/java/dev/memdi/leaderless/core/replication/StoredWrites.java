package dev.memdi.leaderless.core.replication;

import dev.memdi.api.Durability;
import dev.memdi.leaderless.core.version.DotSet;

/** The writes that a replica has on disk. A replica in memory has none. */
public final class StoredWrites {
  private final Durability durability;
  private DotSet onDisk = DotSet.NONE;
  private boolean awaited;

  /**
   * @param durability with {@code SYNC}, the replica acknowledges only what is on disk
   */
  public StoredWrites(Durability durability) {
    this.durability = durability;
  }

  /** Sets the writes that are on disk. */
  public void set(DotSet writes) {
    onDisk = writes;
  }

  DotSet onDisk() {
    return onDisk;
  }

  /** Whether clients of this node wait until other replicas have their writes on disk. */
  public void await(boolean wait) {
    awaited = wait;
  }

  public boolean isAwaited() {
    return awaited;
  }

  /** The part of its version vector that the replica acknowledges. */
  DotSet acknowledged(DotSet vector) {
    return durability == Durability.SYNC ? onDisk : vector;
  }

  /** Whether this replica keeps these writes as long as its keyspace can keep any. */
  boolean keeps(DotSet writes) {
    return durability == Durability.MEMORY || onDisk.containsAll(writes);
  }

  /** The writes that another replica keeps in the same way. */
  DotSet keptBy(ReplicaStatus other) {
    return durability == Durability.MEMORY ? other.versionVector() : other.onDisk();
  }

  /** Whether clients still wait for another replica's fsync. */
  boolean mayComeFrom(ReplicaStatus other, DotSet vector) {
    return awaited && !other.onDisk().containsAll(vector);
  }
}
