package dev.memdi.leaderless.replication;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.leaderless.core.Incarnations;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.PartitionPlan;
import dev.memdi.leaderless.core.RetiredWriters;
import dev.memdi.leaderless.core.replication.OtherReplicas;
import dev.memdi.leaderless.core.replication.PartitionAssignment;
import dev.memdi.leaderless.message.PartitionMessage;
import dev.memdi.leaderless.message.PartitionTransport;
import dev.memdi.leaderless.message.UnansweredWrites;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tracks which nodes have a replica and which are reachable, and sends messages to them. Without a
 * replica assignment, every node counts as a replica, even an unreachable one.
 */
public final class PartitionNodes {
  private static final long SILENT_NANOS = 3_000_000_000L;
  private static final long SLOW_NANOS = 20_000_000L;
  private static final long PROBE_NANOS = 3_000_000_000L;
  private static final long SMALL_WRITE = 64 << 10;

  /** Messages have space for so much more than the largest answer to a client. */
  private static final long BESIDE_ANSWER = 1 << 20;

  private final String self;
  private final PartitionPlan plan;
  private final PartitionTransport transport;
  private final UnansweredWrites unanswered;
  private final MessageSlices slices;
  private final RetiredWriters retired;
  private final VectorCompression compression;
  private final Map<String, String> addresses = new TreeMap<>();
  private final Set<String> holders = new TreeSet<>(); // the others, except those without data
  private final Set<String> wellKnown = new TreeSet<>(); // no node reports them as unreachable
  private final AbsentNodes absent;
  private final Map<String, Long> lastMessageAt = new TreeMap<>();
  private Set<String> reachable = new TreeSet<>();
  private Set<String> sick = Set.of();
  private long probedAt = Long.MIN_VALUE;
  private PartitionAssignment assignment = PartitionAssignment.UNKNOWN;
  private List<String> others = List.of();
  private Incarnations incarnations = new Incarnations(Map.of());

  /**
   * @param answerBytes the largest answer to a client
   * @param isOnDisk whether nodes keep their replicas when they stop
   */
  public PartitionNodes(
      NodeId self,
      PartitionPlan plan,
      PartitionTransport transport,
      UnansweredWrites unanswered,
      LeaderlessRules rules,
      long answerBytes,
      boolean isOnDisk) {
    this.self = self.name();
    this.plan = plan;
    this.transport = transport;
    this.unanswered = unanswered;
    unanswered.retain(Set.of(), plan.partition());
    this.absent = new AbsentNodes(isOnDisk, rules);
    long largest = rules.sentWhole(answerBytes + BESIDE_ANSWER);
    this.slices = new MessageSlices(self.name(), self.incarnation(), largest);
    this.retired = new RetiredWriters(rules);
    this.compression = new VectorCompression(self.name(), retired);
  }

  public void changed(ClusterView view) {
    absent.changed(view.holders());
    sick = view.sick().keySet();
    holders.clear();
    addresses.clear();
    Map<String, List<Long>> processes = new TreeMap<>();
    wellKnown.clear();
    for (ClusterView.Node node : view.nodes()) {
      String name = node.id().name();
      processes.computeIfAbsent(name, _ -> new ArrayList<>()).add(node.id().incarnation());
      if (!name.equals(self)) {
        addresses.put(name, node.address()); // also while it leaves: it waits for answers
        if (node.holdsData()) {
          holders.add(name);
        }
        if (view.reaches(node.id())) {
          wellKnown.add(name);
        }
      }
    }
    incarnations = new Incarnations(processes);
    retired.changed(incarnations);
    lastMessageAt.keySet().retainAll(addresses.keySet());
    findReplicas();
  }

  public AbsentNodes absent() {
    return absent;
  }

  public void assignmentChanged(PartitionAssignment now) {
    assignment = now;
    findReplicas();
  }

  private void findReplicas() {
    Set<String> replicas = new TreeSet<>(plan.hasAssignment() ? assignment.nodes() : holders);
    replicas.addAll(assignment.former());
    replicas.remove(self);
    others = List.copyOf(replicas);
  }

  /** Passes the present nodes on to the replica tracker. */
  public void update(OtherReplicas replicas) {
    replicas.changed(incarnations);
    boolean mayHoldWrites = plan.hasAssignment() && !reachable.containsAll(all()); // hints
    replicas.changed(others, reachable, replicaCount(), absent.haveNoData() && !mayHoldWrites);
  }

  /** All other nodes that hold data, whether they have a replica of this partition or not. */
  public Set<String> all() {
    return holders;
  }

  /** Whether that node is in the cluster, and holds no data. */
  public boolean isWithoutData(String node) {
    return addresses.containsKey(node) && !holders.contains(node);
  }

  /** The bytes of writes that a node may still get before it answers. */
  long window(String node) {
    return unanswered.window(node, plan.partition());
  }

  /** The largest write that a node may get now. Large messages travel one at a time. */
  long largestWrite(String node) {
    String address = addresses.get(node);
    return address != null && transport.isSending(address) ? SMALL_WRITE : Long.MAX_VALUE;
  }

  /** Whether a node may get a message with that many bytes of writes now. */
  boolean takes(String node, long bytes) {
    return window(node) > 0 && bytes <= largestWrite(node);
  }

  /** Notes that a node is reachable, whatever the cluster reports. Returns whether that is new. */
  public boolean onMessageFrom(String node, long now) {
    if (!addresses.containsKey(node)) {
      return false;
    }
    lastMessageAt.put(node, now);
    unanswered.clear(node, plan.partition());
    return !reachable.contains(node) && review(now);
  }

  /** Recomputes the reachable nodes. Returns whether they have changed. */
  public boolean review(long now) {
    Set<String> before = reachable;
    reachable = new TreeSet<>(wellKnown);
    lastMessageAt.forEach((node, at) -> {
      if (now - at < SILENT_NANOS) {
        reachable.add(node);
      }
    });
    slices.retain(reachable);
    unanswered.retain(reachable, plan.partition());
    return !reachable.equals(before);
  }

  /** The other nodes with a replica. */
  public List<String> others() {
    return others;
  }

  /** The number of reachable replicas that count in quorums. */
  public int countReachable() {
    if (!plan.hasAssignment() && holders.size() == addresses.size()) {
      return reachable.size() + 1;
    }
    return plan.hasAssignment()
        ? (int)
            assignment.nodes().stream()
                .filter(node -> node.equals(self) || reachable.contains(node))
                .count()
        : (int) holders.stream().filter(reachable::contains).count() + 1;
  }

  /**
   * The nodes that answer. The cluster calls a node unreachable if any other one can't reach it,
   * but this node may.
   */
  public Set<String> reachable() {
    return reachable;
  }

  /**
   * Whether all replicas are reachable and no large message is in flight, so no timer is needed.
   */
  public boolean areAtRest() {
    return wellKnown.containsAll(others) && slices.receivers().isEmpty();
  }

  /** Whether that node, which may be this one, is sick. It still counts in quorums. */
  public boolean isSick(String node) {
    return sick.contains(node);
  }

  /** Those of these nodes that are not sick, or all if each is. */
  public List<String> preferSound(List<String> nodes) {
    List<String> sound = nodes.stream().filter(node -> !isSick(node)).toList();
    return sound.isEmpty() ? nodes : sound;
  }

  /**
   * The node to ask, of some that have answered. One that others can't reach may have died a moment
   * ago.
   */
  public Optional<String> best(List<String> nodes) {
    return nodes.stream()
        .filter(wellKnown::contains)
        .findFirst()
        .or(() -> nodes.stream().findFirst());
  }

  /** Puts those last that are slow at the moment. Each partition begins with another one. */
  List<String> fastestFirst(List<String> replicas) {
    long latest = lastMessageAt.values().stream().reduce(Long.MIN_VALUE, Math::max);
    List<String> fastestFirst = new ArrayList<>(replicas);
    Collections.rotate(fastestFirst, plan.partition());
    fastestFirst.sort(
        Comparator.comparing(
            node -> latest - lastMessageAt.getOrDefault(node, latest) > SLOW_NANOS));
    return fastestFirst;
  }

  /** How many replicas there are, or will be when the cluster is whole. */
  public int replicaCount() {
    return plan.hasAssignment()
        ? Math.max(assignment.nodes().size(), 1)
        : Math.max(others.size() + 1 + absent.withData(), plan.expect());
  }

  /** Whether there would be fewer replicas if an operator removed the absent nodes. */
  public boolean countsAbsent() {
    return !plan.hasAssignment() && replicaCount() > Math.max(others.size() + 1, plan.expect());
  }

  /** Sends nothing to a node that can't be reached: what it misses is sent when it is back. */
  public void send(String node, PartitionMessage message) {
    String address = addresses.get(node);
    if (address != null && reachable.contains(node)) {
      if (message instanceof PartitionMessage.Replicate) {
        unanswered.sent(node, plan.partition(), message.sizeEstimate());
      }
      slices
          .toSend(node, compression.compress(node, message))
          .ifPresent(next -> transport.send(address, next));
    }
  }

  /**
   * A message as it was sent. A {@link PartitionMessage.Compressed} one can't be understood here.
   */
  public PartitionMessage expand(PartitionMessage message) {
    return compression.expand(message);
  }

  /** The entries that messages and contexts omit from version vectors. */
  public RetiredWriters retired() {
    return retired;
  }

  /** Resends lost slices, and returns the nodes that are getting a large message. */
  public Set<String> resendSlices() {
    Set<String> receivers = slices.receivers();
    receivers.forEach(node -> slices.again(node).ifPresent(slice -> send(node, slice)));
    return receivers;
  }

  /** A node has taken a slice, and gets the next one. */
  public void onSliceAck(PartitionMessage.SliceAck ack) {
    slices.answered(ack).ifPresent(slice -> send(ack.from(), slice));
  }

  /** Takes a slice. Returns its message if that is whole now. */
  public Optional<PartitionMessage> onSlice(PartitionMessage.Slice slice) {
    Optional<PartitionMessage> whole = slices.take(slice);
    send(slice.from(), slices.answer(slice));
    return whole;
  }

  /** Asks the others now and then, since this node may reach them after all. */
  public void probe(long now, PartitionMessage question) {
    if (probedAt == Long.MIN_VALUE || now - probedAt >= PROBE_NANOS) {
      probedAt = now;
      addresses.forEach((node, address) -> {
        if (!reachable.contains(node)) {
          transport.send(address, question);
        }
      });
    }
  }
}
