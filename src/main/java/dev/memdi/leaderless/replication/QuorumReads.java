package dev.memdi.leaderless.replication;

import dev.memdi.api.Clock;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.core.replication.OtherReplicas;
import dev.memdi.leaderless.core.replication.ReplicaStatus;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.KeyTable;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.data.ElementCells;
import dev.memdi.leaderless.log.LocalReplica;
import dev.memdi.leaderless.message.PartitionMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads keys from a quorum, and merges the responses into this replica. It then sends the merged
 * state to the replicas that had an older one (read repair).
 */
public final class QuorumReads {
  /** The delay after which a read asks all replicas. At first it asks only as many as it needs. */
  public static final Duration LATE = Duration.ofMillis(20);

  /** A read of larger values needs a reservation of client memory. */
  public static final long UNRESERVED_BYTES = 64 << 10;

  /** A read of up to this size needs none, however many are in flight. */
  public static final long SMALL_BYTES = 4 << 10;

  /** A message may have been lost, or a replica was not complete yet. */
  private static final long ASKS_AGAIN_NANOS = 500_000_000;

  /** How long a late replica is asked only as a last resort. */
  private static final long AVOIDED_NANOS = 1_000_000_000;

  /** How many keys a write reads at once, of those that it is to delete. */
  private static final int TARGETS_AT_ONCE = 1_000;

  private static final class Reading {
    private final Consistency wanted;
    private final List<Key> keys;
    private final long deadline;
    private final Consumer<Optional<Refusal>> whenRead;
    private final Map<String, Put> answers = new TreeMap<>();
    private boolean differ;
    private List<String> asked = List.of();
    private long askedAt;
    private final Map<String, Long> askedAfter = new TreeMap<>(); // the latest read at that time

    private Reading(
        Consistency wanted, List<Key> keys, long deadline, Consumer<Optional<Refusal>> whenRead) {
      this.wanted = wanted;
      this.keys = keys;
      this.deadline = deadline;
      this.whenRead = whenRead;
    }
  }

  /** When a replica's latest response of a kind has arrived, and the number of its read. */
  private record LatestResponse(long number, long at) {}

  private final LocalReplica replica;
  private final PartitionNodes nodes;
  private final OtherReplicas others;
  private final PartitionState state;
  private final KeyTable table;
  private final LeaderlessRules rules;
  private final Clock clock;

  private final Map<Long, Reading> readings = new TreeMap<>();
  private final AwaitedWrites awaited;
  private final Map<String, Long> lateAt = new TreeMap<>();
  private final Map<String, LatestResponse> largeResponses = new TreeMap<>();
  private final Map<String, LatestResponse> responses = new TreeMap<>();
  private final Map<String, ReplicaStatus> statuses = new TreeMap<>();
  private Map<String, Put> answered = Map.of();
  private long last;

  public QuorumReads(LocalReplica replica, PartitionNodes nodes, Clock clock) {
    this.replica = replica;
    this.nodes = nodes;
    this.others = replica.others();
    this.state = replica.state();
    this.last = state.writer(); // responses to an earlier incarnation may still arrive
    this.awaited = new AwaitedWrites(state);
    this.table = state.table();
    this.rules = state.rules();
    this.clock = clock;
  }

  public int size() {
    return readings.size();
  }

  public boolean isEmpty() {
    return readings.isEmpty() && awaited.isEmpty();
  }

  /** How many replicas have to answer, this one included. */
  public int needed(Consistency read) {
    return switch (read) {
      case LINEARIZABLE, LOCAL, ONE -> 1;
      case QUORUM -> others.quorum();
      case ALL -> others.replicaCount();
    };
  }

  /**
   * Asks the other replicas for these keys.
   *
   * @param whenRead called when this replica has what enough others had, or with what went wrong
   */
  public void begin(
      Consistency wanted, List<Key> keys, long deadline, Consumer<Optional<Refusal>> whenRead) {
    if (needed(wanted) == 1) {
      whenRead.accept(Optional.empty());
      return;
    }
    long now = clock.nanos();
    Reading reading = new Reading(wanted, keys, deadline, whenRead);
    readings.put(++last, reading);
    List<String> first = fastestFirst(now);
    int needed = needed(wanted) - 1;
    ask(last, reading, first.size() < needed ? nodes.others() : first.subList(0, needed), now);
  }

  /**
   * Gets what a quorum has of the keys that a write is to delete. Without that, the write would
   * leave values that were acknowledged before.
   */
  public void getTargets(List<Key> targets, long deadline, Consumer<Optional<Refusal>> whenRead) {
    getTargets(targets, TARGETS_AT_ONCE, deadline, whenRead);
  }

  private void getTargets(
      List<Key> targets, int atOnce, long deadline, Consumer<Optional<Refusal>> whenRead) {
    if (targets.isEmpty()) {
      whenRead.accept(Optional.empty());
      return;
    }
    List<Key> first = targets.subList(0, Math.min(atOnce, targets.size()));
    Runnable proceed =
        () -> getTargets(targets.subList(first.size(), targets.size()), atOnce, deadline, whenRead);
    begin(
        Consistency.QUORUM,
        first,
        deadline,
        failure -> {
          boolean isTooLarge = failure.filter(Refusal.Invalid.class::isInstance).isPresent();
          if (isTooLarge && first.size() > 1) {
            getTargets(targets, first.size() / 2, deadline, whenRead);
          } else if (failure.isPresent() && !isTooLarge) {
            whenRead.accept(failure);
          } else { // siblings that no message can hold must stay deletable
            getElements(first, deadline, proceed, whenRead);
          }
        });
  }

  /** The rest of a hash or a set is in flight. */
  private void getElements(
      List<Key> rows, long deadline, Runnable whenHere, Consumer<Optional<Refusal>> whenLate) {
    boolean isCollection =
        rows.stream().anyMatch(row -> table.get(row).stream().anyMatch(Version::isHeader));
    DotSet rest = isCollection ? vectors() : DotSet.NONE;
    awaited.await(
        rest,
        now -> now - deadline >= 0,
        () -> {
          if (state.versionVector().containsAll(rest)) {
            whenHere.run();
          } else {
            whenLate.accept(
                Optional.of(new Refusal.Unavailable("the node does not have all elements yet")));
          }
        });
  }

  /** The replicas that should answer soon. Each partition begins with another one. */
  private List<String> fastestFirst(long now) {
    List<String> fastestFirst = new ArrayList<>(others.complete());
    fastestFirst.removeIf(
        node -> now - lateAt.getOrDefault(node, now - AVOIDED_NANOS) < AVOIDED_NANOS);
    Collections.rotate(fastestFirst, replica.plan().partition());
    fastestFirst.sort(Comparator.comparing(nodes::isSick));
    return fastestFirst;
  }

  private void ask(long number, Reading reading, List<String> from, long now) {
    reading.asked = from;
    reading.askedAt = now;
    for (String node : from) {
      if (!reading.answers.containsKey(node) && !isQueuedAt(node, reading, now)) {
        reading.askedAfter.put(node, last);
        nodes.send(node, new PartitionMessage.ReadRequest(replica.name(), number, reading.keys));
      }
    }
  }

  /**
   * Whether the replica's responses to earlier requests still arrive. Small ones come in order, and
   * so do large ones. Asking again would only lengthen their queue, until it holds little else.
   */
  private boolean isQueuedAt(String node, Reading reading, long now) {
    Long after = reading.askedAfter.get(node);
    return after != null
        && (isEarlier(responses.get(node), after, now)
            || isEarlier(largeResponses.get(node), after, now));
  }

  private static boolean isEarlier(@Nullable LatestResponse latest, long number, long now) {
    return latest != null && latest.number <= number && now - latest.at < ASKS_AGAIN_NANOS;
  }

  /** Another replica asks what this one has. */
  public void onRequest(PartitionMessage.ReadRequest read) {
    Put states = state.statesOf(withElements(read.keys()));
    if (states.items().isEmpty()) { // they are too large
      states = state.statesOf(read.keys());
    }
    nodes.send(
        read.from(),
        new PartitionMessage.ReadResponse(
            replica.name(), others.ownStatus(), read.number(), states));
  }

  /** A hash or set without elements is invisible, so the response has one element of each. */
  private List<Key> withElements(List<Key> rows) {
    List<Key> all = new ArrayList<>(rows);
    for (Key row : rows) {
      for (Version version : table.get(row)) {
        version
            .header()
            .map(header ->
                ElementCells.rows(table.contents(), TableKeys.owner(row), header.type(), 1))
            .ifPresent(all::addAll);
      }
    }
    return all;
  }

  /** Whether the status differs from that in the replica's previous response. */
  public boolean isNews(PartitionMessage.ReadResponse response) {
    return !response.status().equals(statuses.put(response.from(), response.status()));
  }

  /**
   * Counts a response that has already been merged.
   *
   * @param differs whether the merge changed this replica
   */
  public void onResponse(PartitionMessage.ReadResponse response, boolean differs) {
    responses.put(response.from(), new LatestResponse(response.number(), clock.nanos()));
    if (response.sizeEstimate() > UNRESERVED_BYTES) {
      largeResponses.put(response.from(), new LatestResponse(response.number(), clock.nanos()));
    }
    Reading reading = readings.get(response.number());
    if (reading == null
        || !rules.countsInReadQuorum(response.status().complete())
        || !others.counts(response.from(), response.status())) {
      return;
    }
    if (response.put().items().size() < reading.keys.size()) {
      readings.remove(response.number());
      reading.whenRead.accept(
          Optional.of(
              RefusalKind.OTHER.with("the values are too large for one quorum read: read fewer")));
      return;
    }
    reading.answers.put(response.from(), response.put());
    reading.differ |= differs;
    if (others.countWithThis(reading.answers.keySet()) >= needed(reading.wanted)) {
      readings.remove(response.number());
      if (reading.differ) {
        reading.answers.forEach(this::readRepair);
      }
      boolean isBehind = reading.keys.stream().anyMatch(this::isPartlyDeleted);
      DotSet rest = isBehind ? rules.awaited(vectors(reading.answers)) : DotSet.NONE;
      awaited.await(rest, now -> now - reading.deadline >= 0, () -> end(reading, rest));
    }
  }

  /** Whether a key is deleted, but not yet all of its elements: then it would still show. */
  private boolean isPartlyDeleted(Key row) {
    return !TableKeys.isElement(row)
        && table.get(row).stream().allMatch(Version::isCancelled)
        && ElementCells.any(table.contents(), TableKeys.owner(row)).isPresent();
  }

  private void end(Reading reading, DotSet rest) {
    answered = reading.answers;
    reading.whenRead.accept(
        state.versionVector().containsAll(rest)
            ? Optional.empty()
            : Optional.of(new Refusal.Unavailable("the node has not heard of all deletions yet")));
    answered = Map.of();
  }

  /** The union of the version vectors in the responses to the read that has just ended. */
  public DotSet vectors() {
    return vectors(answered);
  }

  private static DotSet vectors(Map<String, Put> answers) {
    return answers.values().stream().map(Put::versionVector).reduce(DotSet.NONE, DotSet::union);
  }

  private void readRepair(String node, Put answer) {
    List<Key> differ =
        answer.items().stream()
            .filter(item -> !state.get(item.key()).hasSameVersions(item.state()))
            .map(Put.Item::key)
            .toList();
    if (!differ.isEmpty()) {
      Put repair = state.statesOf(differ);
      if (nodes.takes(node, repair.bytes())) { // or else anti-entropy sends it
        nodes.send(node, replica.replicate(repair));
      }
    }
  }

  private long patience(Reading reading) {
    return reading.asked.size() < nodes.others().size() ? LATE.toNanos() : ASKS_AGAIN_NANOS;
  }

  /** Asks again, and fails what has waited for too long. */
  public void review(long now) {
    awaited.review(now);
    List<Reading> late = new ArrayList<>();
    Iterator<Map.Entry<Long, Reading>> each = readings.entrySet().iterator();
    while (each.hasNext()) {
      Map.Entry<Long, Reading> next = each.next();
      Reading reading = next.getValue();
      if (now - reading.deadline >= 0) {
        each.remove();
        late.add(reading);
      } else if (now - reading.askedAt >= patience(reading)) {
        reading.asked.stream()
            .filter(node -> !reading.answers.containsKey(node))
            .forEach(node -> lateAt.put(node, now));
        ask(next.getKey(), reading, nodes.others(), now);
      }
    }
    for (Reading reading : late) {
      String why =
          "%d of %d replicas have answered in time, and the read needs %d: read=one needs one"
              .formatted(
                  others.countWithThis(reading.answers.keySet()),
                  others.replicaCount(),
                  needed(reading.wanted));
      reading.whenRead.accept(Optional.of(new Refusal.Unavailable(why)));
    }
  }
}
