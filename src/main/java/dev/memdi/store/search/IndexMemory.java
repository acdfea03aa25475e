package dev.memdi.store.search;

import dev.memdi.api.Bytes;
import dev.memdi.api.FillPolicy;
import dev.memdi.api.FillPolicy.Growth;
import dev.memdi.api.FillPolicy.Neighbour;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.search.StoredIndex;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Counts a node's search indexes as a part of its data, and fails those that don't fit by the
 * {@link FillPolicy}. Thread-safe: one lock guards all accounts.
 */
public final class IndexMemory {
  /** With fewer documents, fixed costs distort the size of one. */
  private static final int MIN_SAMPLE = 1000;

  private static final Comparator<Group> LARGEST_FIRST =
      Comparator.comparingLong(Group::documentBytes).reversed();

  /** The memory for the data of a node. */
  public interface NodeHeap {
    long used();

    long limit();

    /** The part that storage engines free by themselves. */
    long deltaBytes();

    /** Counts memory that builds will soon need, so that no write takes it. Nothing is evicted. */
    void reserve(long byBytes);

    /** Counts the rebuilds that don't know yet how much to reserve. */
    void unsizedIndexesChanged(int by);

    Neighbour neighbour(ShardGeneration own);

    /** The lowest fill at which another keyspace is refused; infinite if there is none. */
    double firstRefusalOfOthers(ShardGeneration own);

    ShardHeap share(int shard);
  }

  /** One shard's part of a {@link NodeHeap}. */
  public interface ShardHeap {
    void belongsTo(ShardGeneration keyspace);

    void indexChanged(long byBytes);

    boolean isInEngine();

    /** Whether a resharding loads the shard, or has retired it. */
    boolean isStandby();
  }

  /** Remembers which indexes have not fitted, beyond the life of their replicas. */
  public interface Oversized {
    /** Whether the index has failed here or on another node. */
    boolean contains(long index);

    /** Records this node's own result. */
    void set(long index, boolean isOversized);

    /** This node has no replica of the index any more, so its result is of no use to others. */
    void withdraw(long index);
  }

  private record GroupId(
      ShardGeneration generation, Bytes name, long identity, List<Bytes> arguments) {
    /** Stays the same through a restart, a resharding and {@code FT.ALTER}. */
    long index() {
      return identity * 31 + name.hashCode();
    }
  }

  /** The parts of one index in this node's shards. One is useless alone, so they fail together. */
  private static final class Group {
    final GroupId id;
    final ParsedIndex parsed;
    final List<Account> accounts = new ArrayList<>();
    StoredIndex stored;
    long wanted;
    long reserved; // all that is wanted, or nothing
    volatile long retryBelow = Long.MAX_VALUE;

    Group(GroupId id, StoredIndex stored) {
      this.id = id;
      this.stored = stored;
      this.parsed = ParsedIndex.of(stored);
    }

    boolean hasFailed() {
      return retryBelow != Long.MAX_VALUE;
    }

    boolean isBuilding() {
      return accounts.stream().anyMatch(account -> account.isBuilding);
    }

    /** What its failure frees. */
    long documentBytes() {
      return accounts.stream().mapToLong(account -> account.ofDocuments).sum();
    }

    /** Each shard counts its own indexer, and an equal part of the definition. */
    void countDefinition() {
      long part = parsed.sharedBytes(stored) / Math.max(1, accounts.size());
      long inShard = parsed.bytesInShard();
      accounts.forEach(account -> account.countDefinition(part + inShard));
    }

    /** {@code others} is the node's memory that remains in use without it. */
    void fail(long others) {
      retryBelow = (long) (FillPolicy.RETRY_AT * others);
      accounts.stream()
          .max(Comparator.comparingLong(account -> account.keys))
          .ifPresent(Account::retryAfterDeletes);
      accounts.forEach(account -> account.wake.run());
    }
  }

  private final NodeHeap memory;
  private final Oversized oversized;
  private final Map<GroupId, Group> groups = new LinkedHashMap<>();

  /** By how much a keyspace's indexes have grown since the node got too full for the others. */
  private final Map<ShardGeneration, Long> excess = new LinkedHashMap<>();

  private long reserved;

  public IndexMemory(NodeHeap memory, Oversized oversized) {
    this.memory = memory;
    this.oversized = oversized;
  }

  /**
   * Throws {@link dev.memdi.search.SearchException} for an invalid definition.
   *
   * @param wake is called on any thread when the index has become oversized
   */
  synchronized Account open(IndexHost host, StoredIndex index, Origin origin, Runnable wake) {
    GroupId id = new GroupId(host.generation(), index.name(), index.identity(), index.arguments());
    Group group = groups.computeIfAbsent(id, _ -> new Group(id, index));
    Account account = new Account(group, memory.share(host.shard()), wake);
    account.share.belongsTo(host.generation());
    account.origin = origin;
    account.setUnsized(origin == Origin.EXISTING);
    group.accounts.add(account);
    group.countDefinition();
    return account;
  }

  /**
   * Fails indexes of the keyspace that has grown until the rest fits, the largest first. A build
   * fails only other builds, and never an index that serves.
   */
  private void makeRoom(Group grown, boolean byBuild, double allowed) {
    long remaining = memory.used();
    long ofIndexes = 0;
    List<Group> candidates = new ArrayList<>();
    for (Group group : groups.values()) {
      if (group.hasFailed()) {
        remaining -= group.documentBytes();
        continue;
      }
      ofIndexes += group.documentBytes();
      if (group.id.generation.equals(grown.id.generation)
          && (!byBuild || group.equals(grown) || group.isBuilding())) {
        candidates.add(group);
      }
    }
    candidates.sort(LARGEST_FIRST);
    boolean isUrgent =
        memory.used() > allowed + FillPolicy.MAX_OVERSHOOT * memory.limit()
            && ofIndexes > FillPolicy.NEGLIGIBLE * memory.limit();
    List<Group> failing = new ArrayList<>();
    for (Group group : candidates) {
      long own = group.documentBytes();
      boolean helps =
          own > 0 && remaining > allowed && ofIndexes > FillPolicy.NEGLIGIBLE * memory.limit();
      if (helps || (isUrgent && group.equals(grown))) {
        failing.add(group);
        remaining -= own;
        ofIndexes -= own;
      }
    }
    long others = remaining - memory.deltaBytes();
    for (Group group : failing) {
      oversized.set(group.id.index(), true);
      group.fail(others);
    }
  }

  /** The real heap is full, whatever was counted: sheds the largest indexes, to free that much. */
  public synchronized void shedLargest(long bytes) {
    long ofIndexes = groups.values().stream().mapToLong(Group::documentBytes).sum();
    long freed = 0;
    for (Group group : groups.values().stream().sorted(LARGEST_FIRST).toList()) {
      if (freed < bytes && ofIndexes - freed > FillPolicy.NEGLIGIBLE * memory.limit()) {
        freed += group.documentBytes();
        group.accounts.forEach(Account::shed);
      }
    }
  }

  /** Where a definition comes from. Only one that existed before has been seen to fit. */
  enum Origin {
    CREATED,
    ALTERED,
    EXISTING
  }

  /**
   * How many keys under an index's prefixes the store has created and removed so far.
   *
   * @param replayed the changes that are older than the replica, from its log or a copy
   */
  record Turnover(long created, long removed, long replayed) {
    static final Turnover NONE = new Turnover(0, 0, 0);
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
    private final AtomicBoolean isShed = new AtomicBoolean();
    private Origin origin = Origin.EXISTING; // also after its first build
    private boolean hasCaughtUp; // perhaps with a view from the middle of a replay
    private boolean hasFitted;
    private boolean isUnsized;
    private Growth growth = Growth.REBUILD;
    private long wanted;
    private long retryAtKeys = Long.MIN_VALUE; // deletes in an engine free no heap
    private long ofDocuments;
    private long ofDefinition;

    private Account(Group group, ShardHeap share, Runnable wake) {
      this.group = group;
      this.share = share;
      this.wake = wake;
    }

    ParsedIndex parsed() {
      return group.parsed;
    }

    /** Returns an equal definition that the shards share. Its arguments must be the account's. */
    StoredIndex share(StoredIndex index) {
      synchronized (IndexMemory.this) {
        if (!index.equals(group.stored)) {
          group.stored =
              new StoredIndex(
                  index.name(),
                  index.identity(),
                  index.version(),
                  index.aliases(),
                  group.id.arguments);
          group.countDefinition();
        }
        return group.stored;
      }
    }

    void expect(Turnover ofStore) {
      synchronized (IndexMemory.this) {
        setUnsized(isUnsized || ofStore.replayed != latest.replayed);
        latest = ofStore;
        if (latest.created - latest.removed < retryAtKeys) {
          retryAtKeys = Long.MIN_VALUE;
          group.retryBelow = Long.MAX_VALUE;
        }
        countDocuments(presentGrowth());
      }
    }

    /** {@code reached} is that of the view that the index equals; null if there is no such view. */
    void measured(long indexBytes, long indexKeys, boolean building, @Nullable Turnover reached) {
      synchronized (IndexMemory.this) {
        growth = presentGrowth();
        isBuilding = building;
        bytes = indexBytes;
        keys = indexKeys;
        if (reached != null) {
          origin = Origin.EXISTING;
          hasCaughtUp = true;
          settled = reached;
          settledKeys = indexKeys;
        }
        countDocuments(growth);
      }
    }

    /** The indexer has closed its documents. */
    void emptied() {
      synchronized (IndexMemory.this) {
        hasCaughtUp = false;
        hasFitted = false;
        measured(0, 0, false, null);
        reserve(0);
        setUnsized(false);
      }
    }

    private Growth presentGrowth() {
      if (origin != Origin.EXISTING) {
        return origin == Origin.ALTERED ? Growth.ALTERATION : Growth.TRIAL;
      } else if (hasCaughtUp && latest.replayed == settled.replayed) {
        return Growth.WRITES;
      }
      return oversized.contains(group.id.index()) || exceedsLimit() ? Growth.TRIAL : Growth.REBUILD;
    }

    private void countExcess(long byBytes) {
      if (!isNearlyFull()) {
        excess.clear();
      } else if (memory.used() <= FillPolicy.sparesUpTo(growth, neighbour()) * memory.limit()) {
        excess.remove(group.id.generation);
      } else {
        excess.merge(
            group.id.generation, Math.max(0, byBytes), (sum, _) -> Math.max(0, sum + byBytes));
      }
    }

    private Neighbour neighbour() {
      return memory.neighbour(group.id.generation);
    }

    /** The index has all documents that the replica had when it started, and has not failed. */
    void fits() {
      synchronized (IndexMemory.this) {
        hasFitted = true;
        long index = group.id.index();
        if (oversized.contains(index)
            && group.accounts.stream().allMatch(account -> account.hasFitted)
            && groups.values().stream().noneMatch(it -> it.hasFailed() && it.id.index() == index)) {
          oversized.set(index, false);
        }
      }
    }

    void dropped() {
      oversized.set(group.id.index(), false);
    }

    /** The documents that the index will have when it has caught up, if it has caught up before. */
    long expectedKeys() {
      synchronized (IndexMemory.this) {
        return settledKeys
            + (latest.created - settled.created)
            - (latest.removed - settled.removed);
      }
    }

    /** Reserves what the index lacks of that size, or nothing if that does not fit. */
    void reserve(long finalBytes) {
      synchronized (IndexMemory.this) {
        long before = wanted;
        // the index of a copy takes the loan, so it must not stop the writes of clients
        wanted = share.isStandby() ? 0 : Math.max(0, finalBytes - ofDocuments);
        group.wanted += wanted - before;
        long needed = memory.used() + reserved - group.reserved + group.wanted;
        boolean reserves =
            group.wanted > 0
                && needed <= FillPolicy.reservesUpTo(growth, neighbour()) * memory.limit();
        long change =
            (reserves ? FillPolicy.reservation(growth, group.wanted) : 0) - group.reserved;
        group.reserved += change;
        reserved += change;
        memory.reserve(change);
      }
    }

    /** The reservation covers a view with that turnover. Null if writes must wait no longer. */
    void sized(@Nullable Turnover covered) {
      synchronized (IndexMemory.this) {
        setUnsized(isUnsized && covered != null && covered.replayed != latest.replayed);
      }
    }

    private void setUnsized(boolean now) {
      if (isUnsized != now) {
        isUnsized = now;
        memory.unsizedIndexesChanged(now ? 1 : -1);
      }
    }

    private void shed() {
      isShed.set(true);
      wake.run();
    }

    /** Whether the index must be closed for a while, since the real heap is full. */
    boolean takeShed() {
      return isShed.getAndSet(false);
    }

    private void countDocuments(Growth cause) {
      long grown = keys < MIN_SAMPLE ? keys : settledKeys + latest.created - settled.created;
      long least = isBuilding ? keys : 0; // a build may never have had the removed keys
      long expected = Math.max(least, Math.max(keys, grown) - (latest.removed - settled.removed));
      long now = keys == 0 ? bytes : (long) ((double) bytes * expected / keys);
      long byBytes = now - ofDocuments;
      share.indexChanged(byBytes);
      ofDocuments = now;
      countExcess(cause == Growth.REBUILD ? Math.min(0, byBytes) : byBytes);
    }

    private void countDefinition(long now) {
      share.indexChanged(now - ofDefinition);
      ofDefinition = now;
    }

    private void retryAfterDeletes() {
      retryAtKeys = latest.created - latest.removed - (long) ((1 - FillPolicy.RETRY_AT) * keys);
    }

    /** The index has grown, and may have to fail. */
    void grew(boolean byBuild) {
      if (!isNearlyFull()) {
        return;
      }
      synchronized (IndexMemory.this) {
        ShardGeneration own = group.id.generation;
        boolean isUnbounded = byBuild || share.isInEngine();
        double beyond = (double) excess.getOrDefault(own, 0L) / memory.limit();
        double maxFill =
            FillPolicy.indexFailsAbove(
                growth, neighbour(), isUnbounded, beyond, () -> memory.firstRefusalOfOthers(own));
        if (memory.used() > maxFill * memory.limit()) {
          makeRoom(group, byBuild || growth.isTrial(), maxFill * memory.limit());
        }
      }
    }

    /** As after a restart with less memory. One document must not decide this estimate. */
    private boolean exceedsLimit() {
      long built = group.documentBytes();
      return isBuilding
          && built + group.wanted > memory.limit()
          && built > FillPolicy.SMALL_INDEXES * memory.limit();
    }

    /** Whether the node lacks room for a second copy of an index, which would cause evictions. */
    boolean isNearlyFull() {
      return memory.used() > FillPolicy.NEARLY_FULL * memory.limit();
    }

    boolean isOversized() {
      if (group.hasFailed()) {
        synchronized (IndexMemory.this) {
          if (memory.used() - memory.deltaBytes() < group.retryBelow) {
            group.retryBelow = Long.MAX_VALUE;
          }
        }
      }
      return group.hasFailed();
    }

    void close() {
      synchronized (IndexMemory.this) {
        emptied();
        countDefinition(0);
        group.accounts.remove(this);
        group.countDefinition();
        if (group.accounts.isEmpty()) {
          groups.remove(group.id, group);
          oversized.withdraw(group.id.index());
        }
      }
    }
  }
}
