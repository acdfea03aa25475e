package dev.memdi.placement.core;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.Reach;
import dev.memdi.placement.core.PrimaryRecord.Reason;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Decides which node is the primary. The primary stays as long as it can serve, since each change
 * makes clients reconnect. Safety does not depend on the plan.
 */
public final class PrimaryPlan {
  /** How long a suspicion must last if the last change was for one too, and is recent. */
  static final long PATIENCE_MILLIS = 3_000;

  static final long RECENT_MILLIS = 60_000;

  /** If a primary is gone for this long, the catalog is taken to have no leader. */
  static final long ABANDONED_MILLIS = 6_000;

  /**
   * The links of a node count only after it has answered for this long. A node that starts or
   * returns reaches one node before another, and may stall while it catches up. A relay bridges
   * that.
   */
  public static final long RETURN_MILLIS = 20_000;

  private final NodeId self;
  private final Set<NodeId> crashed = new TreeSet<>();
  private final Map<NodeId, Long> answersSince = new TreeMap<>();
  private ClusterView view = ClusterView.EMPTY;
  private SortedSet<String> draining = Collections.emptySortedSet();
  private SortedSet<String> withFirstShard = Collections.emptySortedSet();
  private PrimaryRecord current = PrimaryRecord.NONE;
  private long now;
  private long changedAt;
  private Optional<Long> unfitSince = Optional.empty();
  private Optional<Long> goneSince = Optional.empty();

  public PrimaryPlan(NodeId self) {
    this.self = self;
  }

  public void viewChanged(ClusterView changed) {
    view = changed;
    crashed.removeIf(id -> view.node(id).isEmpty());
  }

  /** That process has certainly ended. */
  public void crashed(NodeId node) {
    view.node(node).ifPresent(_ -> crashed.add(node));
  }

  /** The names of the nodes that an operator drains or removes. */
  public void drainingChanged(SortedSet<String> names) {
    draining = names;
  }

  /** The nodes of the shard that coordinates transactions. They are the better successors. */
  public void firstShardIsOn(SortedSet<String> names) {
    withFirstShard = names;
  }

  /** The newest record that this node knows. */
  public PrimaryRecord current() {
    return current;
  }

  /** Takes a record from the catalog or from another node. Returns whether it is newer. */
  public boolean learn(PrimaryRecord record, long millis) {
    if (record.age() <= current.age()) {
      return false;
    }
    if (!record.node().equals(current.node())) {
      changedAt = millis;
      unfitSince = Optional.empty();
      goneSince = Optional.empty();
    }
    current = record;
    return true;
  }

  /** Sets the time of a monotonic clock. Call it after each change, and before each decision. */
  public void advanceTo(long millis) {
    now = millis;
    answersSince.keySet().removeIf(id -> view.node(id).filter(this::answers).isEmpty());
    view.nodes().stream()
        .filter(this::answers)
        .forEach(node -> answersSince.putIfAbsent(node.id(), now));
    unfitSince = unfitness().map(_ -> unfitSince.orElse(now));
    goneSince = isGone() ? Optional.of(goneSince.orElse(now)) : Optional.empty();
  }

  /** Whether no decision can change by the passing of time alone. */
  public boolean isSettled() {
    return Stream.concat(unfitSince.stream(), goneSince.stream())
            .allMatch(since -> now - since > ABANDONED_MILLIS)
        && view.reach().broken().stream().noneMatch(this::isExcused);
  }

  /** The names of the nodes that a broken link makes unfit as the primary or as a leader. */
  public List<String> avoided() {
    return view.reach().broken().stream()
        .filter(link -> !isExcused(link))
        .flatMap(link -> Stream.of(link.one().name(), link.other().name()))
        .toList();
  }

  /** All nodes look recent to one that has just started, which must still agree with the others. */
  private boolean isExcused(Reach.BrokenLink link) {
    List<NodeId> ends = List.of(link.one(), link.other());
    long recent =
        ends.stream()
            .map(answersSince::get)
            .filter(since -> since != null && now - since < RETURN_MILLIS)
            .count();
    return recent == 1 || (recent == 2 && ends.contains(self));
  }

  /**
   * The record that the catalog should have.
   *
   * @param gathers whether the settings and the size of the cluster ask for gathered leaders
   * @param named the node that clients are sent to now, which is preferred as a successor
   */
  public PrimaryRecord next(boolean gathers, String named) {
    return unfitness()
        .filter(why -> !isTooSoon(why))
        .flatMap(why -> best(candidates(), named).map(node -> record(node, gathers, why)))
        .or(() -> primary().map(node -> record(node, gathers, current.why())))
        .orElse(current);
  }

  /**
   * The record that makes another node the primary on request. Empty if there is none that is as
   * fit as the best node, since it would be replaced at once.
   *
   * @param from the node that is to hand over
   * @param wanted the name of its successor, or empty for any node
   */
  public Optional<PrimaryRecord> handOver(boolean gathers, String from, Optional<String> wanted) {
    Stream<ClusterView.Node> others =
        candidates()
            .filter(node -> !node.id().name().equals(from))
            .filter(node -> wanted.map(node.id().name()::equals).orElse(true))
            .filter(node -> isSound(node) && shortcoming(node).isEmpty());
    return best(others, "").map(node -> record(node, gathers, Reason.REQUEST));
  }

  /** Whether the primary is gone for so long that this node should name another one by itself. */
  public boolean isAbandoned() {
    return goneSince.filter(since -> now - since >= ABANDONED_MILLIS).isPresent();
  }

  private PrimaryRecord record(ClusterView.Node node, boolean gathers, Reason why) {
    return new PrimaryRecord(node.id().name(), gathers && node.holdsData(), why, current.age());
  }

  /** Of several processes with the primary's name, the one that answers. */
  private Optional<ClusterView.Node> primary() {
    return view.nodes().stream()
        .filter(node -> node.id().name().equals(current.node()))
        .max(Comparator.comparing(this::answers));
  }

  /** A node without links has only the slower verdict of the membership. */
  private boolean answers(ClusterView.Node node) {
    return node.id().equals(self)
        || (node.reachable()
            && !view.reach().silent().contains(node.id())
            && !crashed.contains(node.id()));
  }

  private Optional<Reason> unfitness() {
    Optional<ClusterView.Node> primary = primary();
    if (primary.isEmpty()) {
      return Optional.of(current.node().isEmpty() ? Reason.FIRST : Reason.STOP);
    }
    ClusterView.Node node = primary.get();
    if (crashed.contains(node.id())) {
      return Optional.of(Reason.CRASH);
    } else if (node.leaving()) {
      return Optional.of(Reason.STOP);
    } else if (draining.contains(current.node())) {
      return Optional.of(Reason.DRAIN);
    } else if (!answers(node)) {
      return isCutOff() ? Optional.empty() : Optional.of(Reason.SILENCE);
    }
    return shortcoming(node);
  }

  /** Such a node may still think that it leads the catalog, and would choose itself. */
  private boolean isCutOff() {
    return view.holders().nodes().size() > 2
        && view.reach().silent().size() == view.nodes().size() - 1;
  }

  /** Why another node would serve clients better. */
  private Optional<Reason> shortcoming(ClusterView.Node node) {
    return candidates()
        .max(fitness())
        .filter(other -> fitness().compare(other, node) > 0)
        .map(other -> {
          if (other.resp().isEmpty() != node.resp().isEmpty()) {
            return Reason.PORT;
          }
          return isSound(other) == isSound(node) ? Reason.LINK : Reason.SICK;
        });
  }

  private boolean isSound(ClusterView.Node node) {
    return !view.isSick(node.id().name());
  }

  /** Overload can make one node after the other look silent, and a change only adds load. */
  private boolean isTooSoon(Reason why) {
    return why.isSuspicion()
        && current.why().isSuspicion()
        && now - changedAt < RECENT_MILLIS
        && now - unfitSince.orElse(now) < PATIENCE_MILLIS;
  }

  /** A minority can't tell a silent primary from its own isolation. */
  private boolean isGone() {
    boolean isMajority = answersSince.size() > view.nodes().size() / 2;
    return primary()
        .map(node -> crashed.contains(node.id()) || (isMajority && !answers(node)))
        .orElse(!current.node().isEmpty());
  }

  private Stream<ClusterView.Node> candidates() {
    return view.nodes().stream()
        .filter(node -> answers(node) && !node.leaving() && !draining.contains(node.id().name()));
  }

  /** Only a difference in these is worth a change. */
  private Comparator<ClusterView.Node> fitness() {
    List<String> avoided = avoided();
    return Comparator.comparing((ClusterView.Node node) -> node.resp().isPresent())
        .thenComparing(this::isSound)
        .thenComparing(node -> !avoided.contains(node.id().name()));
  }

  /** A node that has just returned comes last, since it may still be catching up. */
  private Optional<ClusterView.Node> best(Stream<ClusterView.Node> nodes, String named) {
    return nodes.max(
        fitness()
            .thenComparing(node -> !view.reach().hasBrokenLink(node.id().name()))
            .thenComparing(ClusterView.Node::holdsData)
            .thenComparing(node -> node.id().name().equals(named))
            .thenComparing(node -> withFirstShard.contains(node.id().name()))
            .thenComparingLong(node -> now - answersSince.getOrDefault(node.id(), now))
            .thenComparing(ClusterView.Node::id, Comparator.reverseOrder()));
  }
}
