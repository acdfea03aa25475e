package dev.memdi.routing;

import dev.memdi.api.ClusterView;
import dev.memdi.raft.LeaderChange;
import dev.memdi.raft.core.log.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds the leader of a session's shard. The replica on the same node knows best. If there is none,
 * or it knows of no leader for long, the other nodes are tried in turn. A replica that does not
 * lead rejects what it receives, and names the leader if it knows it.
 */
final class LeaderSearch {
  /**
   * How long the session waits for the local replica to learn of a leader. That covers an election,
   * during which no other node knows more. The wait is bounded because a replica that was removed
   * from its shard sees new terms, but never their leaders.
   */
  private static final long TRUSTS_ITS_REPLICA_NANOS = Duration.ofSeconds(1).toNanos();

  /** A search restarts after this idle time, which exceeds a session's longest retry backoff. */
  private static final long SEARCH_ENDS_NANOS = Duration.ofSeconds(4).toNanos();

  private final Peer self;
  private ClusterView view = ClusterView.EMPTY;
  private Optional<Peer> leader = Optional.empty();
  private Optional<Peer> leaderOfReplica = Optional.empty();
  private long leaderlessSince; // of the local replica, or since another node was tried instead
  private long term;
  private boolean hasReplica; // on this node
  private int nextToTry;
  private Set<String> assigned = Set.of();
  private int asked; // in this search, since a leader was last named

  LeaderSearch(Peer self) {
    this.self = self;
  }

  void viewChanged(ClusterView changed) {
    view = changed;
  }

  /** The names of the nodes that should hold the shard's replicas; empty if that is unknown. */
  void assignedTo(Set<String> names) {
    assigned = names;
  }

  Optional<Peer> leader() {
    return leader;
  }

  /** The leader that the replica on this node follows, which is certain. */
  Optional<Peer> leaderOfReplica() {
    return leaderOfReplica;
  }

  /** Whether the replica on this node follows a leader on another one. */
  boolean followsAnotherNode() {
    return hasReplica && leaderOfReplica.filter(peer -> !peer.equals(self)).isPresent();
  }

  /** Whether there is a replica on this node. */
  boolean hasReplica() {
    return hasReplica;
  }

  /** The local replica reports a change; returns false if that is older than its last report. */
  boolean replicaReported(LeaderChange change, long now) {
    boolean losesLeader = leaderOfReplica.isPresent() || !hasReplica;
    if (hasReplica && change.isOfReplica() && change.term() < term) {
      return false;
    }
    hasReplica = change.isOfReplica();
    term = change.term();
    leader = change.leader();
    leaderOfReplica = change.leader();
    if (losesLeader) {
      leaderlessSince = now;
    }
    return true;
  }

  /** Handles a rejection by a non-leader. Returns whether it names a new leader. */
  boolean rejected(Optional<Peer> named) {
    if (named.isEmpty()) {
      leader = leaderOfReplica;
      return false;
    }
    boolean news = !named.equals(leader);
    leader = named;
    asked = 0;
    return news;
  }

  /**
   * Called when time has passed without an answer.
   *
   * @param overdue whether the replica that was asked should have answered by now
   */
  void retarget(boolean overdue, long now) {
    if (!overdue && leader.isPresent()) {
      return;
    }
    if (leaderOfReplica.isPresent()) {
      leader = leaderOfReplica; // the current one was named by a rejection, perhaps long ago
    } else if (!hasReplica || now - leaderlessSince > TRUSTS_ITS_REPLICA_NANOS) {
      leader = Optional.of(nextToAsk(now));
      // wait before trying the next node, since each receives all pending requests
      leaderlessSince = now;
    }
  }

  /**
   * The assigned nodes come first, since a node without a replica does not even reject a request.
   * The others follow, since the replicas may not have moved yet.
   */
  private Peer nextToAsk(long now) {
    if (now - leaderlessSince > SEARCH_ENDS_NANOS) {
      asked = 0;
    }
    String silent = leader.map(Peer::address).orElse("");
    List<ClusterView.Node> holders =
        others(node ->
            assigned.contains(node.id().name())
                && view.reaches(node.id())
                && !node.address().equals(silent));
    return asked++ < holders.size()
        ? peer(holders.get(Math.floorMod(nextToTry++, holders.size())))
        : someNode();
  }

  /** Another reachable node at each call, or this node if it sees no other. */
  Peer someNode() {
    List<ClusterView.Node> others = others(node -> view.reaches(node.id()));
    if (others.isEmpty()) {
      others = others(node -> true);
    }
    return others.isEmpty() ? self : peer(others.get(Math.floorMod(nextToTry++, others.size())));
  }

  private List<ClusterView.Node> others(Predicate<ClusterView.Node> which) {
    return view.nodes().stream()
        .filter(node -> !node.id().equals(self.id()))
        .filter(which)
        .toList();
  }

  /** All nodes, the most probable leader first. */
  List<Peer> possibleLeaders() {
    LinkedHashSet<Peer> peers = new LinkedHashSet<>();
    leader.ifPresent(peers::add);
    peers.add(self);
    view.nodes().forEach(node -> peers.add(peer(node)));
    return List.copyOf(peers);
  }

  /** The replicas to ask for changes, in that order. A sick follower may get none for long. */
  List<Peer> watchOrder() {
    boolean isBehind = followsAnotherNode() && view.isSick(self.id().name());
    return watchOrder(self, hasReplica && !isBehind, leader, view);
  }

  /**
   * The order in which replicas are asked for changes: the local one, the leader, then all other
   * reachable nodes. Nodes are compared by address, since a replica with a log keeps the
   * incarnation of its first start.
   */
  static List<Peer> watchOrder(
      Peer self, boolean hasReplica, Optional<Peer> leader, ClusterView view) {
    Map<String, Peer> there = new LinkedHashMap<>();
    view.nodes().stream()
        .filter(node -> view.reaches(node.id()))
        .forEach(node -> there.put(node.address(), peer(node)));
    there.remove(self.address());
    List<Peer> order = new ArrayList<>(hasReplica ? List.of(self) : List.of());
    leader.map(Peer::address).map(there::remove).ifPresent(order::add);
    order.addAll(there.values());
    return order;
  }

  private static Peer peer(ClusterView.Node node) {
    return new Peer(node.id(), node.address());
  }
}
