package dev.memdi.store.capacity;

import dev.memdi.api.ClusterView;
import dev.memdi.api.FillPolicy;
import dev.memdi.api.FillPolicy.Neighbour;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.WriteBounds.Room;
import dev.memdi.api.feature.Feature;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.api.resharding.SpaceReport;
import dev.memdi.store.search.IndexMemory;
import dev.memdi.table.layered.ReplicaStores;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how much heap the data on a node takes, and which shards have free memory for more. A
 * partition of a leaderless keyspace counts as a shard. Thread-safe.
 *
 * <p>A shard is full if a node with a replica of it is full. What another node holds is the data
 * that it shares with this one, and what it reports of its other shards. So no message is needed
 * where all nodes hold all data, and a deletion frees memory at once.
 *
 * <p>A replica in a storage engine counts with its delta and its search indexes. The node's disk
 * limits it. The heap does so only through large indexes, and then before any other shard. Each
 * node has its own engines, so its reports say which limit applies to a shard.
 *
 * <p>A keyspace with large indexes is full a little earlier: see {@link FillPolicy}.
 *
 * <p>The shards that a resharding loads or has retired count only as far as they exceed a
 * <i>loan</i> from the heap's reserve. So a copy neither evicts keys nor makes the node refuse
 * writes.
 */
public final class DataMemory implements IndexMemory.NodeHeap {
  /** The data of one shard on this node, and the nodes that have a replica of the shard. */
  public final class Share implements IndexMemory.ShardHeap {
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong indexBytes = new AtomicLong(); // a part of the bytes
    private volatile boolean here;
    private volatile boolean isStandby;
    private volatile boolean isRetired;
    private volatile boolean isLogged;
    private volatile Predicate<String> holders = _ -> false;
    private volatile @Nullable ReplicaStores stores;
    private volatile @Nullable ShardGeneration keyspace; // known once it has had an index
    private volatile BooleanSupplier evicts = () -> false;

    private Share() {}

    public synchronized void changed(long byBytes) {
      bytes.addAndGet(byBytes);
      count(isStandby ? 0 : byBytes, isStandby ? byBytes : 0);
    }

    /** Standby shards count together, as far as they exceed the loan. */
    private long servingBytes() {
      return isStandby ? 0 : bytes.get();
    }

    private void count(long ofServing, long ofStandby) {
      long beyond = ofStandby == 0 ? 0 : standby.addAndGet(ofStandby) - lendable;
      long byBytes = ofServing + Math.max(0, beyond) - Math.max(0, beyond - ofStandby);
      long now = used.addAndGet(byBytes);
      if ((now >= limit && now - byBytes < limit)
          || (now < FillPolicy.RELIEVED * limit && now - byBytes >= FillPolicy.RELIEVED * limit)
          || (isNearlyFull(now) && !isNearlyFull(now - byBytes) && actsEarly())
          || borrowingHasChanged()) {
        listener.run();
      }
    }

    @Override
    public void belongsTo(ShardGeneration generation) {
      keyspace = generation;
    }

    /** Like {@link #changed}, for the shard's search indexes. */
    @Override
    public void indexChanged(long byBytes) {
      indexBytes.addAndGet(byBytes);
      indexes.addAndGet(byBytes);
      if (isInEngine()) {
        indexesOfEngines.addAndGet(byBytes);
      }
      changed(byBytes);
    }

    public long indexBytes() {
      return indexBytes.get();
    }

    /** Whether the shard is the copy of a resharding, or was replaced by one. */
    public synchronized void standsBy(boolean now) {
      if (now != isStandby) {
        isStandby = now;
        long moved = now ? bytes.get() : -bytes.get();
        count(-moved, moved);
      }
    }

    /** Whether the shard's writes go to the journal. */
    public void logged(boolean now) {
      isLogged = now;
    }

    public void retired(boolean now) {
      isRetired = now;
    }

    @Override
    public boolean isStandby() {
      return isStandby;
    }

    /** The part of a node's limit from which it takes no more data; infinite if there is none. */
    private double maxFill(boolean inEngine) {
      ShardGeneration own = keyspace;
      boolean yields = !inEngine && own != null && !evicts.getAsBoolean() && hasLargeIndexes(own);
      boolean isLarge = yields || (inEngine && indexBytes() != 0 && enginesHaveLargeIndexes());
      Neighbour spared = yields && own != null ? neighbour(own) : Neighbour.NONE;
      return FillPolicy.shardIsFullAt(inEngine, isStandby, isLarge, spared);
    }

    /** Names the test whether the shard's keyspace can free memory by eviction. */
    public void relievedBy(BooleanSupplier eviction) {
      evicts = eviction;
    }

    /** The replica on this node keeps its data in these stores. */
    public void storedIn(ReplicaStores engine) {
      indexesOfEngines.addAndGet(isInEngine() ? 0 : indexBytes());
      stores = engine;
    }

    @Override
    public boolean isInEngine() {
      return stores != null;
    }

    /** The size of the replica's stores. */
    public long diskBytes() {
      ReplicaStores engine = stores;
      return engine == null ? 0 : engine.diskBytes();
    }

    /**
     * @param here whether this node stores the shard's writes
     * @param holders whether the node of that name has a replica
     */
    public void heldBy(boolean here, Predicate<String> holders) {
      this.here = here;
      this.holders = holders;
    }
  }

  private record Limit(String node, long bytes, boolean isReachable) {}

  private final long limit;
  private final AtomicLong used = new AtomicLong();
  private final AtomicLong standby = new AtomicLong();
  private final AtomicLong reserved = new AtomicLong();
  private final AtomicInteger unsizedIndexes = new AtomicInteger();
  private final AtomicLong indexes = new AtomicLong();
  private final AtomicLong indexesOfEngines = new AtomicLong();
  private final Map<Integer, Share> shares = new ConcurrentHashMap<>();
  private final KeySamples samples = new KeySamples();
  private volatile List<Limit> limits = List.of();
  private volatile Map<String, SpaceReport> reported = Map.of();
  private volatile boolean diskFullHere;
  private volatile boolean logFullHere;
  private volatile boolean sharesFullLogs; // whether all nodes can read such reports and refusals
  private final AtomicLong logAllowance = new AtomicLong();
  private volatile boolean othersAreFull;
  private volatile long lendable;
  private volatile LongSupplier loanLimit = () -> 0;
  private volatile BooleanSupplier isHeapFull = () -> false;
  private volatile long lastBorrowed;
  private volatile long borrowedByOthers;
  private volatile Runnable listener = () -> {};
  private volatile long smallest; // of all limits

  /** Creates the account of a node whose data may take {@code limit} bytes. */
  public DataMemory(long limit) {
    this.limit = limit;
    this.smallest = limit;
  }

  /**
   * Lets standby shards borrow up to that many bytes. Call it before any shard has data.
   *
   * @param allowed the part that a copy may have at the moment
   * @param isFull whether the real heap is full
   */
  public void lend(long bytes, LongSupplier allowed, BooleanSupplier isFull) {
    isHeapFull = isFull;
    lendable = bytes;
    loanLimit = allowed;
  }

  /** The bytes of standby shards that are not a part of {@link #used}. */
  public long loan() {
    return Math.min(standby.get(), lendable);
  }

  /** Whether no copy has a part of the loan. */
  public boolean lendsOnlyToRetiredShards() {
    return loan() > 0 && shares.values().stream().allMatch(it -> it.isRetired || !it.isStandby);
  }

  /** The size that all tables together may reach through a copy; 0 if this node lends nothing. */
  public long ceiling() {
    long allowed = loanLimit.getAsLong();
    return allowed == 0 ? 0 : used.get() + loan() - standby.get() + allowed;
  }

  /** What the loan takes beyond the limit. It is rounded up, since each change is reported. */
  private long borrowedHere() {
    long loan = loan();
    long step = Math.max(1, limit / 16);
    return loan <= 0
        ? 0
        : Math.ceilDiv(Math.clamp(used.get() + loan - limit, 0, loan), step) * step;
  }

  private boolean borrowingHasChanged() {
    long now = borrowedHere();
    if (now == lastBorrowed) {
      return false;
    }
    lastBorrowed = now;
    return true;
  }

  /** The most that the loan of any node takes beyond that node's limit. */
  public long borrowed() {
    return Math.max(borrowedHere(), borrowedByOthers);
  }

  /** Whether a copy must stop at once, without waiting for the driver to cancel it. */
  private boolean exceedsLoan() {
    long loan = loan();
    return loan > 0
        && used.get() + loan >= FillPolicy.MAX_BY_RESHARDING * limit
        && standby.get() > loanLimit.getAsLong();
  }

  /** Whether the real heap has no memory for more data beside a recalled loan. */
  private boolean awaitsLoan() {
    return exceedsLoan() && isHeapFull.getAsBoolean();
  }

  @Override
  public Share share(int shard) {
    return shares.computeIfAbsent(shard, _ -> new Share());
  }

  /** The stores of the shard's replica on this node; empty for a table in memory. */
  public Optional<ReplicaStores> stores(int shard) {
    return Optional.ofNullable(shares.get(shard)).map(share -> share.stores);
  }

  /** The shard was dropped. Its share still counts until its owner has given the bytes back. */
  public void forget(int shard) {
    shares.remove(shard);
    samples.forget(shard);
  }

  /** The heap that this node's replica of a shard takes; in a storage engine, without the delta. */
  public long tableBytes(int shard) {
    Share share = shares.get(shard);
    return share == null
        ? 0
        : Math.max(0, share.isInEngine() ? share.indexBytes() : share.bytes.get());
  }

  public KeySamples samples() {
    return samples;
  }

  public void viewChanged(ClusterView view) {
    limits =
        view.holders().nodes().stream()
            .map(node -> new Limit(node.id().name(), node.memory(), node.reachable()))
            .toList();
    smallest = limits.stream().mapToLong(Limit::bytes).reduce(limit, Math::min);
    sharesFullLogs = Feature.NODE_HEALTH.isIn(view);
  }

  /** Records whether the engines' disk has only its reserve left. One thread at a time calls it. */
  public void diskIsFull(boolean isFull) {
    if (isFull != diskFullHere) {
      diskFullHere = isFull;
      listener.run();
    }
  }

  /**
   * Records whether the journal has only its reserve left. One thread at a time calls it.
   *
   * @param allowance what this node's leaders may log for clients in a shortage, also of others
   */
  public void logIsFull(boolean isFull, long allowance) {
    if (shares.keySet().stream().noneMatch(this::lacksLog)) {
      logAllowance.set(allowance);
    }
    if (isFull != logFullHere) {
      logFullHere = isFull;
      listener.run();
    }
  }

  /** Whether this node's journal or engines have only their reserve left. */
  public boolean isDiskTight() {
    return logFullHere || diskFullHere;
  }

  /** Takes that many bytes from the allowance; false if it is used up. */
  public boolean takeLogAllowance(long bytes) {
    return logAllowance.addAndGet(-bytes) > 0;
  }

  /**
   * Whether the shard's majority needs a journal that has only its reserve left. Fewer full nodes
   * limit nothing: their logs fail, and the others carry on.
   */
  public boolean lacksLog(int shard) {
    Share share = sharesFullLogs && (logFullHere || othersAreFull) ? shares.get(shard) : null;
    if (share == null || !share.isLogged) {
      return false;
    }
    List<Limit> holders =
        limits.stream().filter(it -> it.isReachable && share.holders.test(it.node)).toList();
    long full =
        holders.stream()
            .filter(it -> reported.getOrDefault(it.node, SpaceReport.NONE).logIsFull())
            .count();
    return 2 * (full + (logFullHere ? 1 : 0)) >= Math.max(1, holders.size());
  }

  /** Runs {@code changed} on any thread when the heap or the disk gets full or free. */
  public void onShortage(Runnable changed) {
    listener = changed;
  }

  /** This node's report for the others. */
  public SpaceReport shortage() {
    boolean awaitsLoan = awaitsLoan();
    boolean heapIsFull = awaitsLoan || isFullHere() || (isNearlyFull(used.get()) && actsEarly());
    boolean diskIsFull = diskFullHere;
    boolean logIsFull = logFullHere && sharesFullLogs;
    long borrowed = borrowedHere();
    if (!heapIsFull && !diskIsFull && !logIsFull && borrowed == 0) {
      return SpaceReport.NONE;
    }
    Map<Integer, Long> bytes = new TreeMap<>();
    Set<Integer> inEngine = new TreeSet<>();
    shares.forEach((shard, share) -> {
      bytes.put(shard, share.servingBytes());
      if (share.isInEngine()) {
        inEngine.add(shard);
      }
    });
    long excess = heapIsFull ? Math.max(0, standby.get() - lendable) : 0;
    var loan = new SpaceReport.Loan(borrowed, excess, awaitsLoan ? limit : 0);
    return new SpaceReport(heapIsFull ? bytes : Map.of(), inEngine, diskIsFull, loan, logIsFull);
  }

  /** Records the latest {@linkplain #shortage reports} of the other nodes that are full. */
  public void reported(Map<String, SpaceReport> byNode) {
    reported = new TreeMap<>(byNode);
    borrowedByOthers =
        byNode.values().stream().mapToLong(it -> it.loan().borrowed()).max().orElse(0);
    othersAreFull = !byNode.entrySet().stream().allMatch(it -> isEarly(it.getKey(), it.getValue()));
  }

  /** Whether a node has sent that report only for the sake of eviction, or of its loan. */
  private boolean isEarly(String node, SpaceReport report) {
    SpaceReport.Loan loan = report.loan();
    long held = report.heap().values().stream().reduce(loan.excess() + loan.blocked(), Long::sum);
    return !report.diskIsFull()
        && !report.logIsFull()
        && limits.stream()
            .anyMatch(it ->
                it.node().equals(node)
                    && (held >= FillPolicy.NEARLY_FULL * it.bytes() || loan.borrowed() > 0)
                    && held < it.bytes());
  }

  /** Whether some shard evicts or is refused before the node is full. */
  private boolean actsEarly() {
    return hasLargeIndexes()
        || shares.values().stream().anyMatch(share -> share.evicts.getAsBoolean());
  }

  private boolean enginesHaveLargeIndexes() {
    return indexesOfEngines.get() > FillPolicy.SMALL_INDEXES * limit;
  }

  private boolean hasLargeIndexes() {
    return indexes.get() > FillPolicy.SMALL_INDEXES * limit;
  }

  private boolean hasLargeIndexes(ShardGeneration keyspace) {
    long bytes = 0;
    for (int shard = keyspace.first(); shard < keyspace.end(); shard++) {
      Share share = shares.get(shard);
      bytes += share == null ? 0 : share.indexBytes();
    }
    return bytes > FillPolicy.SMALL_INDEXES * limit;
  }

  @Override
  public Neighbour neighbour(ShardGeneration own) {
    Neighbour found = Neighbour.NONE;
    for (Share share : sharesOfOthers(own)) {
      if (!share.isInEngine() && found != Neighbour.CACHE) {
        found = share.evicts.getAsBoolean() ? Neighbour.CACHE : Neighbour.KEYSPACE;
      }
    }
    return found == Neighbour.CACHE && !hasLargeIndexes(own) ? Neighbour.KEYSPACE : found;
  }

  @Override
  public double firstRefusalOfOthers(ShardGeneration own) {
    return sharesOfOthers(own).stream()
        .mapToDouble(share -> share.maxFill(share.isInEngine()))
        .reduce(Double.POSITIVE_INFINITY, Math::min);
  }

  private List<Share> sharesOfOthers(ShardGeneration own) {
    List<Share> others = new ArrayList<>();
    shares.forEach((shard, share) -> {
      boolean isOwn = shard >= own.first() && shard < own.end();
      boolean isCatalog = shard >= Keyspaces.SYSTEM_SHARD && shard < Keyspaces.FIRST_LEADERLESS;
      if (!isOwn && !isCatalog && share.here && !share.isStandby) {
        others.add(share);
      }
    });
    return others;
  }

  @Override
  public void reserve(long byBytes) {
    reserved.addAndGet(byBytes);
  }

  @Override
  public void unsizedIndexesChanged(int by) {
    unsizedIndexes.addAndGet(by);
  }

  /** Whether an index is being rebuilt that has not yet reserved what it will need. */
  public boolean hasUnsizedIndexes() {
    return unsizedIndexes.get() > 0;
  }

  /** Whether a replay of that many bytes and the rebuild of indexes could fill this node. */
  public boolean mayFillByRecovery(long bytes) {
    return used.get() + bytes > FillPolicy.NEARLY_EMPTY * limit;
  }

  private boolean isNearlyFull(long bytes) {
    return bytes >= FillPolicy.NEARLY_FULL * limit;
  }

  /** The highest use of what the shard may fill, among the nodes that have it; 0 if it is low. */
  double fill(int shard) {
    Share share = shares.get(shard);
    if (share == null || (reported.isEmpty() && used.get() < FillPolicy.NEARLY_FULL * smallest)) {
      return 0;
    }
    double fill = share.here ? (double) used.get() / limit / share.maxFill(share.isInEngine()) : 0;
    for (Limit node : limits) {
      SpaceReport report = reported.getOrDefault(node.node(), SpaceReport.NONE);
      if (share.holders.test(node.node())) {
        double maxFill = share.maxFill(isInEngine(shard, share, report));
        fill = Math.max(fill, heldBy(node, report, true) / node.bytes() / maxFill);
      }
    }
    return fill;
  }

  /** The shards in the heap of each other node that has this shard, and is at least that full. */
  Set<Integer> onFullNodesWith(int shard, double fill) {
    Set<Integer> shards = new TreeSet<>();
    for (Limit node : limits) {
      SpaceReport report = reported.getOrDefault(node.node(), SpaceReport.NONE);
      IntPredicate holds =
          any -> report.heap().getOrDefault(any, 0L) > 0 && !report.inEngine().contains(any);
      if (holds.test(shard) && heldBy(node, report, true) >= fill * node.bytes()) {
        report.heap().keySet().stream().filter(holds::test).forEach(shards::add);
      }
    }
    return shards;
  }

  /** False if no shard is full. Cheap enough for each request. */
  public boolean mayBeFull() {
    long min = smallest;
    boolean limitsIndexed =
        hasLargeIndexes() && (used.get() >= FillPolicy.NEARLY_FULL * min || !reported.isEmpty());
    return used.get() + reserved.get() >= min
        || limitsIndexed
        || diskFullHere
        || logFullHere
        || othersAreFull
        || exceedsLoan();
  }

  /**
   * Whether the largest command could take the shard's data far beyond the limit. By default it may
   * use two thirds of that.
   */
  public boolean hasLittleCapacity(int shard) {
    long min = smallest;
    return used.get() + loan() > min - min / 3 && stores(shard).isEmpty();
  }

  /** What this node's data lack of the smallest limit. */
  public long freeBytes() {
    return Math.max(0, smallest - used.get() - loan());
  }

  /** Whether this node is at its own limit. */
  public boolean isFullHere() {
    return used.get() >= limit;
  }

  public boolean isDiskFullHere() {
    return diskFullHere;
  }

  /** Whether the shard may take writes that add data. It may if its replicas are unknown. */
  public Room room(int shard) {
    Room room = roomWithoutEviction(shard);
    Share share = room == Room.FULL ? shares.get(shard) : null;
    return share != null && !share.isStandby && share.evicts.getAsBoolean() ? Room.FREE : room;
  }

  /** Like {@link #room}, but a full shard counts as full even if it can evict keys. */
  public Room roomWithoutEviction(int shard) {
    if (!mayBeFull()) {
      return Room.FREE;
    }
    if (lacks(Room.DISK_FULL, shard)) {
      return Room.DISK_FULL;
    }
    return lacks(Room.FULL, shard) ? Room.FULL : Room.FREE;
  }

  private boolean lacks(Room lack, int shard) {
    return lacksHere(lack, shard) || !nodesThatLack(lack, shard).isEmpty();
  }

  /** Whether this node's own disk ({@code DISK_FULL}) or heap ({@code FULL}) limits the shard. */
  public boolean lacksHere(Room lack, int shard) {
    Share share = shares.get(shard);
    if (share == null || !share.here) {
      return false;
    } else if (lack == Room.DISK_FULL) {
      return (share.isInEngine() && diskFullHere) || (logFullHere && lacksLog(shard));
    }
    long needed = used.get() + (share.isStandby ? 0 : reserved.get());
    double maxFill = share.maxFill(share.isInEngine());
    return lack == Room.FULL
        && (needed >= maxFill * limit
            || (Double.isFinite(maxFill) && (share.isStandby ? exceedsLoan() : awaitsLoan())));
  }

  /** The names of the nodes whose disk or heap limits the shard. This node may be missing. */
  public List<String> nodesThatLack(Room lack, int shard) {
    Share share = mayBeFull() ? shares.get(shard) : null;
    if (share == null) {
      return List.of();
    }
    List<String> full = new ArrayList<>();
    for (Limit node : limits) {
      SpaceReport report = reported.getOrDefault(node.node(), SpaceReport.NONE);
      boolean inEngine = isInEngine(shard, share, report);
      if (share.holders.test(node.node())
          && (lack == Room.DISK_FULL
              ? (inEngine && report.diskIsFull()) || (report.logIsFull() && lacksLog(shard))
              : lack == Room.FULL && isHeapFull(node, report, share.maxFill(inEngine)))) {
        full.add(node.node());
      }
    }
    return full;
  }

  private static boolean isInEngine(int shard, Share share, SpaceReport report) {
    return report.equals(SpaceReport.NONE) ? share.isInEngine() : report.inEngine().contains(shard);
  }

  private boolean isHeapFull(Limit node, SpaceReport report, double maxFill) {
    double max = maxFill * node.bytes();
    if (!report.heapIsFull() && used.get() < max) {
      return false;
    }
    return heldBy(node, report, false) >= max;
  }

  /**
   * Estimates the bytes in a node's heap. With {@code evicting}, the shards that this node can't
   * see are assumed to have shrunk like the others. Otherwise a leader would also evict their part.
   */
  private double heldBy(Limit node, SpaceReport report, boolean evicting) {
    long held = 0;
    for (Map.Entry<Integer, Share> shard : shares.entrySet()) {
      Share share = shard.getValue();
      boolean counts = report.heapIsFull() ? isAlike(shard.getKey(), report) : share.here;
      held += counts && share.holders.test(node.node()) ? share.servingBytes() : 0;
    }
    long unseen = report.loan().excess() + (evicting ? 0 : report.loan().blocked());
    long heldThen = 0;
    for (Map.Entry<Integer, Long> shard : report.heap().entrySet()) {
      Share share = shares.get(shard.getKey());
      if (share != null && share.isStandby) {
        continue; // the report is from the other side of a switch, and would count the keys twice
      }
      unseen += isAlike(shard.getKey(), report) ? 0 : shard.getValue();
      heldThen += isAlike(shard.getKey(), report) ? shard.getValue() : 0;
    }
    return held + unseen * (evicting && held < heldThen ? (double) held / heldThen : 1);
  }

  /** Whether the shard takes the same heap here as on the reporting node. Deltas differ. */
  private boolean isAlike(int shard, SpaceReport report) {
    Share share = shares.get(shard);
    return share != null && share.here && !share.isInEngine() && !report.inEngine().contains(shard);
  }

  /** The bytes of all deltas, which the engines have still to write. */
  @Override
  public long deltaBytes() {
    return shares.values().stream()
        .filter(Share::isInEngine)
        .mapToLong(it -> it.bytes.get() - it.indexBytes())
        .sum();
  }

  @Override
  public long used() {
    return used.get();
  }

  /** The limit of this node, whatever the limits of the others. */
  @Override
  public long limit() {
    return limit;
  }
}
