package dev.memdi.store;

import dev.memdi.api.ClusterView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how much heap the data on a node takes, and which shards have room for more. A partition
 * of a leaderless keyspace counts as a shard. Thread-safe.
 *
 * <p>A shard is full if a node with a replica of it is full. What another node holds is the data
 * that it shares with this one, and what it reports of its other shards. So no message is needed
 * where all nodes hold all data, and a deletion makes room at once.
 *
 * <p>Nodes of earlier versions publish no limit, and can't read a log in which writes were refused
 * for lack of memory. While there is such a node, there is no limit.
 */
public final class DataMemory {
  /** The data of one shard on this node, and the nodes that have a replica of the shard. */
  public final class Share {
    private final AtomicLong bytes = new AtomicLong();
    private volatile boolean here;
    private volatile Predicate<String> holders = _ -> false;

    private Share() {}

    public void changed(long byBytes) {
      bytes.addAndGet(byBytes);
      used.addAndGet(byBytes);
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

  private record Limit(String node, long bytes) {}

  private final long limit;
  private final AtomicLong used = new AtomicLong();
  private final Map<Integer, Share> shares = new ConcurrentHashMap<>();
  private volatile List<Limit> limits = List.of();
  private volatile Map<String, Map<Integer, Long>> reported = Map.of();
  private volatile long smallest; // of all limits; negative while there is no limit

  /** Creates the account of a node whose data may take {@code limit} bytes. */
  public DataMemory(long limit) {
    this.limit = limit;
    this.smallest = limit;
  }

  public Share share(int shard) {
    return shares.computeIfAbsent(shard, _ -> new Share());
  }

  /** The shard was dropped. Its share still counts until its owner has given the bytes back. */
  public void forget(int shard) {
    shares.remove(shard);
  }

  public void viewChanged(ClusterView view) {
    boolean known = view.nodes().stream().allMatch(node -> node.memory().isPresent());
    limits =
        view.holders().nodes().stream()
            .map(node -> new Limit(node.id().name(), node.memory().orElse(Long.MAX_VALUE)))
            .toList();
    smallest = known ? limits.stream().mapToLong(Limit::bytes).reduce(limit, Math::min) : -1;
  }

  /** The bytes of each shard on this node, while the node is at its limit; otherwise empty. */
  public SortedMap<Integer, Long> sharesIfFull() {
    SortedMap<Integer, Long> bytes = new TreeMap<>();
    if (isFullHere()) {
      shares.forEach((shard, share) -> bytes.put(shard, share.bytes.get()));
    }
    return bytes;
  }

  /** Records the latest reports of the other nodes that are full: see {@link #sharesIfFull}. */
  public void reported(Map<String, Map<Integer, Long>> byNode) {
    reported = new TreeMap<>(byNode);
  }

  /** False if no shard is full. Cheap enough for each request. */
  public boolean mayBeFull() {
    long least = smallest;
    return least >= 0 && (used.get() >= least || !reported.isEmpty());
  }

  /** Whether this node is at its own limit. */
  public boolean isFullHere() {
    return smallest >= 0 && used.get() >= limit;
  }

  /** Whether the shard must refuse writes that add data. False if its replicas are unknown. */
  public boolean isFull(int shard) {
    Share share = shareIfAnyIsFull(shard);
    return share != null && ((share.here && isFullHere()) || !fullNodes(share).isEmpty());
  }

  /** The full nodes that have a replica of the shard, by name. */
  public List<String> fullNodes(int shard) {
    Share share = shareIfAnyIsFull(shard);
    return share == null ? List.of() : fullNodes(share);
  }

  private @Nullable Share shareIfAnyIsFull(int shard) {
    return mayBeFull() ? shares.get(shard) : null;
  }

  private List<String> fullNodes(Share share) {
    List<String> full = new ArrayList<>();
    for (Limit node : limits) {
      if (share.holders.test(node.node()) && isFull(node)) {
        full.add(node.node());
      }
    }
    return full;
  }

  private boolean isFull(Limit node) {
    Map<Integer, Long> ofNode = reported.getOrDefault(node.node(), Map.of());
    if (ofNode.isEmpty() && used.get() < node.bytes()) {
      return false;
    }
    long held = 0;
    for (Share share : shares.values()) {
      held += share.here && share.holders.test(node.node()) ? share.bytes.get() : 0;
    }
    for (Map.Entry<Integer, Long> shard : ofNode.entrySet()) {
      Share share = shares.get(shard.getKey());
      held += share != null && share.here ? 0 : shard.getValue();
    }
    return held >= node.bytes();
  }

  public long used() {
    return used.get();
  }

  /** The limit of this node, whatever the limits of the others. */
  public long limit() {
    return limit;
  }
}
