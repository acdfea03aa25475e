package dev.memdi.node.partition;

import dev.memdi.api.KeyspaceSize;
import dev.memdi.api.LeaderlessKeyspace;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Adds up what this node's partitions of a leaderless keyspace hold. Thread-safe. */
final class PartitionSizes {
  private final LongAdder keys = new LongAdder();
  private final LongAdder withTtl = new LongAdder();
  private final LongAdder bytes = new LongAdder();
  private final Set<Integer> elsewhere = ConcurrentHashMap.newKeySet();

  void changed(long moreKeys, long moreBytes) {
    keys.add(moreKeys);
    bytes.add(moreBytes);
  }

  void ttlsChanged(long more) {
    withTtl.add(more);
  }

  long withTtl() {
    return inAll(withTtl);
  }

  /** Whether this node has no replica of a partition. */
  void isElsewhere(int partition, boolean now) {
    if (now) {
      elsewhere.add(partition);
    } else {
      elsewhere.remove(partition);
    }
  }

  KeyspaceSize sum() {
    return new KeyspaceSize(inAll(keys), inAll(bytes));
  }

  /**
   * All partitions. Those that are elsewhere are taken to be like the others. If all are, what the
   * node has is not multiplied: it may not know yet what belongs here, or still gives it away.
   */
  private long inAll(LongAdder figure) {
    int assigned = LeaderlessKeyspace.PARTITIONS - elsewhere.size();
    int here = assigned == 0 ? LeaderlessKeyspace.PARTITIONS : assigned;
    return figure.sum() * LeaderlessKeyspace.PARTITIONS / here;
  }
}
