package dev.memdi.leaderless.message;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Counts the writes that the partitions of a keyspace have sent to each node since its last
 * message. The queues to a silent node would otherwise fill the heap. Thread-safe.
 */
public final class UnansweredWrites {
  /** What one partition may send to a node before that answers. One message may exceed it. */
  private static final long WINDOW_BYTES = 1 << 20;

  private final Map<String, AtomicLongArray> byNode = new ConcurrentHashMap<>();
  private final int partitions;
  private final long maxBytes;

  /**
   * @param maxBytes the window of all partitions together, for one node
   */
  public UnansweredWrites(int partitions, long maxBytes) {
    this.partitions = partitions;
    this.maxBytes = maxBytes;
  }

  public void sent(String node, int partition, long bytes) {
    byNode.computeIfAbsent(node, _ -> new AtomicLongArray(partitions)).addAndGet(partition, bytes);
  }

  /** The node has answered. */
  public void clear(String node, int partition) {
    AtomicLongArray bytes = byNode.get(node);
    if (bytes != null && bytes.get(partition) != 0) {
      bytes.set(partition, 0);
    }
  }

  /** What the partition has sent to other nodes than these is lost. */
  public void retain(Set<String> nodes, int partition) {
    for (String node : byNode.keySet()) {
      if (!nodes.contains(node)) {
        clear(node, partition);
      }
    }
  }

  /** The bytes that the partition may still send to that node. */
  public long window(String node, int partition) {
    AtomicLongArray bytes = byNode.get(node);
    if (bytes == null) {
      return WINDOW_BYTES;
    }
    long all = 0;
    for (int i = 0; i < partitions; i++) {
      all += bytes.get(i);
    }
    return Math.min(WINDOW_BYTES - bytes.get(partition), maxBytes - all);
  }
}
