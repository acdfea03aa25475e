package dev.memdi.leaderless.replication;

import dev.memdi.api.Clock;
import dev.memdi.api.Key;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.log.LocalReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Sends this node's writes to the other replicas: the first one at once to all. Those that follow
 * soon go to as many as clients wait for, and a moment later to the rest. These get many writes in
 * one message then, and only the last state of a key that is written often.
 */
public final class WriteFanOut {
  /** How long no other node may have a write for which nobody waits. */
  private static final Duration SOON = Duration.ofMillis(1);

  /** How long some replicas may lack what others have. */
  private static final Duration LATER = Duration.ofMillis(5);

  /** How long a replica is sent its writes with the rest if it has answered after that. */
  private static final long AVOIDED_NANOS = 10_000_000_000L;

  private final LocalReplica replica;
  private final PartitionNodes nodes;

  private final Clock clock;
  private final Map<String, Map<Key, DotSet>> unsent = new TreeMap<>(); // by node
  private final Set<String> asked = new TreeSet<>(); // without an answer
  private final Map<String, Long> lateAt = new TreeMap<>();
  private DotSet question = DotSet.NONE; // what they were sent
  private long askedAt;
  private long sentRestAt;
  private boolean isAlone; // with some of the unsent writes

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
   * @return the nodes that have heard of everything
   */
  public List<String> send(Map<Key, DotSet> written, int awaited) {
    boolean isQuiet = !isBehind() && clock.nanos() - sentRestAt >= SOON.toNanos();
    isAlone = awaited == 0 && (isAlone || !written.isEmpty());
    if (!written.isEmpty()) {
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
    if (awaited >= first.size()) {
      return sendRest();
    }
    List<String> now = first.subList(0, awaited);
    if (asked.isEmpty() && !written.isEmpty()) {
      asked.addAll(now);
      question = written.values().iterator().next();
      askedAt = clock.nanos();
    }
    return now.stream().filter(this::send).toList();
  }

  /** The replicas that should answer soon come first. */
  private List<String> fastestFirst() {
    long now = clock.nanos();
    lateAt.values().removeIf(at -> now - at >= AVOIDED_NANOS);
    List<String> fastestFirst = nodes.fastestFirst(replica.others().readQuorum().others());
    if (!lateAt.isEmpty()) {
      fastestFirst.sort(Comparator.comparing(lateAt::containsKey));
    }
    return fastestFirst;
  }

  /** A replica has told what it has taken in. */
  public void onAck(String node, DotSet taken) {
    if (asked.contains(node) && taken.containsAll(question)) {
      asked.remove(node);
    }
  }

  /** Sends the rest. Clients may still wait for those that were sent their writes before. */
  public List<String> sendRest() {
    long now = clock.nanos();
    sentRestAt = now;
    isAlone = false;
    if (now - askedAt >= LATER.toNanos()) {
      asked.forEach(node -> lateAt.put(node, now));
      asked.clear();
    }
    return new ArrayList<>(unsent.keySet()).stream().filter(this::send).toList();
  }

  /** Whether some replicas have not been sent everything yet. */
  public boolean isBehind() {
    return !unsent.isEmpty();
  }

  /** When to send the rest. */
  public Duration restAfter() {
    return isAlone ? SOON : LATER;
  }

  private boolean send(String node) {
    Map<Key, DotSet> writes = unsent.remove(node);
    if (writes == null) {
      return false;
    }
    for (Put put : replica.state().statesOf(writes)) {
      nodes.send(node, replica.replicate(put));
    }
    return true;
  }
}
