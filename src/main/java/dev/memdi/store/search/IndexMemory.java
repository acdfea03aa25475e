package dev.memdi.store.search;

import dev.memdi.api.Bytes;
import dev.memdi.search.StoredIndex;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Counts a node's search indexes as a part of its data, and finds those that don't fit.
 * Thread-safe.
 */
public final class IndexMemory {
  /** A node that was full before its restart must still be able to rebuild its indexes. */
  private static final double MAX_FILL = 1.1;

  /** Refusals come too late if the indexer is far behind, and new documents are unlike the old. */
  private static final double MAX_FILL_BY_WRITES = 1.4;

  /** An index below this part of the limit is not the reason why the memory is full. */
  private static final double NEGLIGIBLE = 0.01;

  /** An oversized index is built again when other data or its keys have shrunk to this part. */
  private static final double RETRY_AT = 0.9;

  /** With fewer documents, fixed costs distort the size of one. */
  private static final int MIN_SAMPLE = 1000;

  /** The memory for the data of a node. */
  public interface NodeHeap {
    long used();

    long limit();

    /** The part that storage engines free by themselves. */
    long deltaBytes();

    ShardHeap share(int shard);
  }

  /** One shard's part of a {@link NodeHeap}. */
  public interface ShardHeap {
    void indexChanged(long byBytes);

    boolean isInEngine();
  }

  private record GroupId(String keyspace, Bytes name, long identity, long version) {}

  /** The parts of one index in this node's shards. One is useless alone, so they fail together. */
  private static final class Group {
    final List<Account> accounts = new CopyOnWriteArrayList<>();
    volatile long retryBelow = Long.MAX_VALUE;
  }

  private final NodeHeap memory;
  private final Map<GroupId, Group> groups = new HashMap<>();

  public IndexMemory(NodeHeap memory) {
    this.memory = memory;
  }

  /** {@code wake} is called on any thread when the index has become oversized. */
  synchronized Account open(IndexHost host, StoredIndex index, Runnable wake) {
    GroupId id = new GroupId(host.keyspace(), index.name(), index.identity(), index.version());
    Group group = groups.computeIfAbsent(id, _ -> new Group());
    Account account = new Account(group, memory.share(host.shard()), wake);
    group.accounts.add(account);
    return account;
  }

  private synchronized void remove(Account account) {
    account.group.accounts.remove(account);
    groups.values().removeIf(group -> group.accounts.isEmpty());
  }

  /** How many keys under an index's prefixes the store has created and removed so far. */
  record Turnover(long created, long removed) {
    static final Turnover NONE = new Turnover(0, 0);
  }

  /**
   * Counts one replica's index with the size that it will have when it has caught up. Otherwise a
   * leader would evict too many keys, or accept too many, while the indexer is behind.
   */
  final class Account {
    private final Group group;
    private final ShardHeap share;
    private final Runnable wake;
    private Turnover latest = Turnover.NONE;
    private Turnover settled = Turnover.NONE; // when the index last caught up with a view
    private long settledKeys;
    private long keys;
    private long bytes;
    private boolean isBuilding;
    private long retryAtKeys = Long.MIN_VALUE; // deletes in an engine free no heap

    private volatile long counted;

    private Account(Group group, ShardHeap share, Runnable wake) {
      this.group = group;
      this.share = share;
      this.wake = wake;
    }

    synchronized void expect(Turnover ofStore) {
      latest = ofStore;
      if (latest.created - latest.removed < retryAtKeys) {
        retryAtKeys = Long.MIN_VALUE;
        group.retryBelow = Long.MAX_VALUE;
      }
      count();
    }

    /** {@code reached} is that of the view that the index equals; null if there is no such view. */
    synchronized void measured(
        long indexBytes, long indexKeys, boolean building, @Nullable Turnover reached) {
      isBuilding = building;
      bytes = indexBytes;
      keys = indexKeys;
      if (reached != null) {
        settled = reached;
        settledKeys = indexKeys;
      }
      count();
    }

    private void count() {
      long grown = keys < MIN_SAMPLE ? keys : settledKeys + latest.created - settled.created;
      long least = isBuilding ? keys : 0; // a build may never have had the removed keys
      long expected = Math.max(least, Math.max(keys, grown) - (latest.removed - settled.removed));
      long now = keys == 0 ? bytes : (long) ((double) bytes * expected / keys);
      share.indexChanged(now - counted);
      counted = now;
    }

    /**
     * The index has grown. Refusals and eviction bound its growth by writes, except in a storage
     * engine. Nothing else bounds a build.
     */
    synchronized void grew() {
      double maxFill = isBuilding || share.isInEngine() ? MAX_FILL : MAX_FILL_BY_WRITES;
      if (memory.used() > maxFill * memory.limit()) {
        long own = group.accounts.stream().mapToLong(account -> account.counted).sum();
        if (own > NEGLIGIBLE * memory.limit() && !isOversized()) {
          double others = (double) (memory.used() - own - memory.deltaBytes());
          group.retryBelow = (long) (RETRY_AT * others);
          retryAtKeys = latest.created - latest.removed - (long) ((1 - RETRY_AT) * keys);
          group.accounts.forEach(account -> account.wake.run());
        }
      }
    }

    boolean isOversized() {
      long below = group.retryBelow;
      if (below != Long.MAX_VALUE && memory.used() - memory.deltaBytes() < below) {
        group.retryBelow = Long.MAX_VALUE;
      }
      return group.retryBelow != Long.MAX_VALUE;
    }

    void close() {
      measured(0, 0, false, null);
      remove(this);
    }
  }
}
