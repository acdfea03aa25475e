package dev.memdi.leaderless.replication;

import dev.memdi.leaderless.log.LocalReplica;
import java.util.Set;
import java.util.TreeSet;

/** The nodes that wait for this replica's acknowledgement, at once or after the next fsync. */
public final class PendingAcks {
  private final LocalReplica replica;
  private final Set<String> now = new TreeSet<>();
  private final Set<String> onceStored = new TreeSet<>();

  public PendingAcks(LocalReplica replica) {
    this.replica = replica;
  }

  /**
   * @param forDisk whether the node waits until this one has everything on disk
   */
  public void add(String node, boolean forDisk) {
    if (!replica.isSync()) {
      now.add(node);
    }
    if (replica.isSync() || (forDisk && replica.isOnDisk())) {
      onceStored.add(node);
    }
  }

  /** Whether a node waits for an fsync. */
  public boolean waitForDisk() {
    return !onceStored.isEmpty();
  }

  /** More is on disk than before. While writes continue, that is never all. */
  public void stored() {
    now.addAll(onceStored);
  }

  /** Notes that these nodes have just got the status with another message. */
  public void sentTo(Iterable<String> nodes) {
    nodes.forEach(now::remove);
  }

  /** Removes and returns the nodes to acknowledge now. */
  public Set<String> take() {
    if (!replica.hasUnsaved()) {
      now.addAll(onceStored);
      onceStored.clear();
    }
    Set<String> taken = new TreeSet<>(now);
    now.clear();
    return taken;
  }
}
