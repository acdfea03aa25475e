package dev.memdi.leaderless.core.replication;

import dev.memdi.api.Durability;
import dev.memdi.leaderless.core.version.DotSet;

/** What a replica has on disk. In memory, that is nothing. */
public final class StoredWrites {
  private final Durability durability;
  private DotSet onDisk = DotSet.NONE;
  private boolean awaited;

  /**
   * @param durability with {@code SYNC}, the replica has taken in only what is on disk
   */
  public StoredWrites(Durability durability) {
    this.durability = durability;
  }

  /** These are on disk now, and no others. */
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

  boolean isAwaited() {
    return awaited;
  }

  /** What the replica has taken in, of what it knows. */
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

  /** Whether another replica may still tell what clients wait for. */
  boolean mayComeFrom(ReplicaStatus other, DotSet vector) {
    return awaited && !other.onDisk().containsAll(vector);
  }
}
