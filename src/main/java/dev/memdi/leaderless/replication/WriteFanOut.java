package dev.memdi.leaderless.replication;

import dev.memdi.api.Clock;
import dev.memdi.api.Key;
import dev.memdi.leaderless.core.MissedKeys;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.log.LocalReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Replicates local writes. After a pause, a write goes to all replicas at once. Under load, writes
 * go to as many replicas as clients wait for, and a moment later to the rest. These then get many
 * writes in one message, and only the last state of a hot key.
 */
public final class WriteFanOut {
  /** The delay before a write for which no client waits is sent. */
  private static final Duration SOON = Duration.ofMillis(1);

  /** The delay before the remaining replicas get a write. */
  private static final Duration LATER = Duration.ofMillis(5);

  /** How long a replica that has acknowledged late is not among the first receivers. */
  private static final long AVOIDED_NANOS = 10_000_000_000L;

  /** How long writes wait for a node whose window is full. */
  private static final long MAX_STALL_NANOS = 1_000_000_000;

  private final LocalReplica replica;
  private final PartitionNodes nodes;

  private final Clock clock;
  private final Map<String, Map<Key, DotSet>> unsent = new TreeMap<>(); // by node
  private final Set<Key> tooLarge = new HashSet<>(); // unsent, and waiting for the transport
  private final Set<String> unacknowledged = new TreeSet<>(); // nodes that lack awaitedDots
  private final Map<String, Long> lateAt = new TreeMap<>();
  private final Map<String, Long> stalledAt = new TreeMap<>();
  private DotSet awaitedDots = DotSet.NONE; // a sample write, to time acks
  private long awaitedSince;
  private long sentRestAt;
  private boolean hasOnlyCopy; // some unsent writes have gone to no other replica
  private boolean hasDropped; // some writes were left to anti-entropy

  public WriteFanOut(LocalReplica replica, PartitionNodes nodes, Clock clock) {
    this.replica = replica;
    this.nodes = nodes;
    this.clock = clock;
    this.sentRestAt = clock.nanos() - SOON.toNanos();
  }

  /**
   * Sends writes.
   *
   * @param awaited how many other replicas have to have them before clients are answered
   * @return the nodes that have got writes, and with them this replica's status
   */
  public List<String> send(Map<Key, DotSet> written, int awaited) {
    boolean isQuiet = !isBehind() && clock.nanos() - sentRestAt >= SOON.toNanos();
    hasOnlyCopy = awaited == 0 && (hasOnlyCopy || !written.isEmpty());
    if (!written.isEmpty()) {
      tooLarge.removeIf(written::containsKey);
      for (String node : nodes.others()) {
        Map<Key, DotSet> waiting = unsent.computeIfAbsent(node, _ -> new LinkedHashMap<>());
        written.forEach((key, dots) -> waiting.merge(key, dots, DotSet::union));
      }
    }
    if (isQuiet && isBehind()) {
      return sendRest();
    }
    if (awaited == 0 || !isBehind()) {
      return List.of();
    }
    List<String> first = fastestFirst();
    int asked = awaited + (nodes.isSick(replica.name()) ? 1 : 0); // its own fsync may be late
    if (asked >= first.size()) {
      return sendRest();
    }
    List<String> now = first.subList(0, asked);
    if (unacknowledged.isEmpty() && !written.isEmpty()) {
      unacknowledged.addAll(now);
      awaitedDots = written.values().iterator().next();
      awaitedSince = clock.nanos();
    }
    return now.stream().filter(this::send).toList();
  }

  /** Sends writes that the sequencer has accepted, now or when a node takes them. */
  public void sendDecided(Put decided) {
    for (String node : nodes.others()) {
      if (nodes.takes(node, decided.bytes())) {
        nodes.send(node, replica.replicate(decided));
      } else {
        Map<Key, DotSet> waiting = unsent.computeIfAbsent(node, _ -> new LinkedHashMap<>());
        decided.items().forEach(item -> waiting.merge(item.key(), item.brings(), DotSet::union));
      }
    }
  }

  /** The replicas that should answer soon come first. */
  private List<String> fastestFirst() {
    long now = clock.nanos();
    lateAt.values().removeIf(at -> now - at >= AVOIDED_NANOS);
    List<String> fastestFirst = nodes.fastestFirst(replica.others().readQuorum().others());
    if (!lateAt.isEmpty()) {
      fastestFirst.sort(Comparator.comparing(lateAt::containsKey));
    }
    fastestFirst.sort(Comparator.comparing(nodes::isSick));
    return fastestFirst;
  }

  /** Notes the version vector that a replica has acknowledged. */
  public void onAck(String node, DotSet taken) {
    stalledAt.remove(node);
    if (unacknowledged.contains(node) && taken.containsAll(awaitedDots)) {
      unacknowledged.remove(node);
    }
  }

  /** Sends all unsent writes, and notes the replicas whose acknowledgement is late. */
  public List<String> sendRest() {
    long now = clock.nanos();
    sentRestAt = now;
    hasOnlyCopy = false;
    if (now - awaitedSince >= LATER.toNanos()) {
      unacknowledged.forEach(node -> lateAt.put(node, now));
      unacknowledged.clear();
    }
    return new ArrayList<>(unsent.keySet()).stream().filter(this::send).toList();
  }

  /** Whether some replicas have not been sent everything yet. */
  public boolean isBehind() {
    return !unsent.isEmpty();
  }

  /** The delay until {@link #sendRest} is due. */
  public Duration restAfter() {
    return hasOnlyCopy ? SOON : LATER;
  }

  /** Sends all writes to all replicas, whatever their windows, since this node stops. */
  public void sendAll(Map<Key, DotSet> written) {
    var _ = send(written, 0);
    List.copyOf(unsent.keySet()).forEach(node -> send(node, Long.MAX_VALUE, Long.MAX_VALUE));
    if (hasDropped) {
      replica.state().keysOf(replica.others().heldOnlyHere()).ifPresent(this::sendToAll);
    }
  }

  private void sendToAll(MissedKeys keys) {
    while (!keys.isOver()) {
      Put put = keys.next(AntiEntropy.KEYS_AT_ONCE);
      nodes.others().forEach(node -> nodes.send(node, replica.replicate(put)));
    }
  }

  /** Returns whether the node has got a message. Anti-entropy repairs one that stays silent. */
  private boolean send(String node) {
    long window = nodes.window(node);
    if (window > 0) {
      stalledAt.remove(node);
      return send(node, window, nodes.largestWrite(node));
    }
    long now = clock.nanos();
    if (now - stalledAt.computeIfAbsent(node, _ -> now) > MAX_STALL_NANOS) {
      hasDropped |= unsent.remove(node) != null;
      tooLarge.clear();
    }
    return false;
  }

  private boolean send(String node, long maxBytes, long largest) {
    Map<Key, DotSet> writes = unsent.remove(node);
    if (writes == null) {
      return false;
    }
    Map<Key, DotSet> rest = new LinkedHashMap<>();
    List<Put> puts = replica.state().statesOf(writes, maxBytes, largest, tooLarge, rest::put);
    puts.forEach(put -> nodes.send(node, replica.replicate(put)));
    if (!rest.isEmpty()) {
      unsent.put(node, rest);
    }
    return !puts.isEmpty();
  }
}
