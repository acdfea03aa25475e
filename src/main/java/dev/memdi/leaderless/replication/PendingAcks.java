package dev.memdi.leaderless.replication;

import dev.memdi.leaderless.log.LocalReplica;
import java.util.Set;
import java.util.TreeSet;

/** The nodes that wait to hear what this replica has taken in, or has on disk. */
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

  /** Whether somebody waits for the disk. */
  public boolean waitForDisk() {
    return !onceStored.isEmpty();
  }

  /** More is on disk than before. While writes go on, that is never all. */
  public void stored() {
    now.addAll(onceStored);
  }

  /** These nodes have just heard it. */
  public void sentTo(Iterable<String> nodes) {
    nodes.forEach(now::remove);
  }

  /** Who should be told now. */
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
