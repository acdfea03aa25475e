package dev.memdi.admin;

import dev.memdi.api.ClusterView;
import dev.memdi.api.EngineUsage;
import dev.memdi.api.Finding;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.api.Status;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Combines the reports of all nodes into one state of each shard. Nodes report at different
 * moments, so a deposed leader may still report that it leads: the highest term counts.
 */
final class ClusterReport {
  /** A replica's report, and the node that it came from. */
  record Found(NodeId node, Status.Replica replica) {}

  private static final Comparator<Found> BY_TERM =
      Comparator.comparingLong(found -> found.replica().term());

  private final List<Integer> shards;
  private final ClusterView view;
  private final SortedMap<NodeId, Status.Node> reports;
  private final SortedMap<NodeId, List<Finding>> findings = new TreeMap<>();
  private final SortedMap<NodeId, EngineUsage> engines = new TreeMap<>();

  /**
   * @param configured the number of shards in the configuration; those that were created at run
   *     time are in the reports
   */
  ClusterReport(int configured, ClusterView view, Map<NodeId, Status.Node> reports) {
    this.view = view;
    this.reports = new TreeMap<>(reports);
    this.shards =
        IntStream.concat(
                IntStream.range(0, configured),
                reports.values().stream()
                    .flatMap(node -> node.replicas().stream())
                    .mapToInt(Status.Replica::shard)
                    .filter(shard -> shard >= Keyspaces.FIRST_CREATED)
                    .sorted()
                    .distinct())
            .boxed()
            .toList();
  }

  private ClusterReport(ClusterReport whole, List<Integer> shards) {
    this.view = whole.view;
    this.reports = whole.reports;
    this.shards = shards;
    findings.putAll(whole.findings);
    engines.putAll(whole.engines);
  }

  /** Returns a report that lists only some of the shards. */
  ClusterReport only(Predicate<Integer> listed) {
    return new ClusterReport(this, shards.stream().filter(listed).toList());
  }

  /** Combines the answers to a status query, including the findings of the nodes. */
  static ClusterReport of(int configured, ClusterView view, Collection<Administrator.Report> all) {
    SortedMap<NodeId, Status.Node> nodes = new TreeMap<>();
    all.forEach(report -> nodes.put(report.node().id(), report.node()));
    ClusterReport combined = new ClusterReport(configured, view, nodes);
    all.forEach(report -> combined.findings.put(report.node().id(), report.findings()));
    all.forEach(report -> report.engine().ifPresent(it -> combined.engines.put(report.from(), it)));
    return combined;
  }

  /** The usage of each node that has a storage engine. */
  List<EngineUsage> engines() {
    return List.copyOf(engines.values());
  }

  /** The problems and warnings of each node that has reported. */
  SortedMap<NodeId, List<Finding>> findings() {
    return Collections.unmodifiableSortedMap(findings);
  }

  List<Status.Node> nodes() {
    return List.copyOf(reports.values());
  }

  /** The numbers of all shards. */
  List<Integer> shards() {
    return shards;
  }

  /**
   * The shard as its leader reports it or, without a leader, as the replica with the highest term
   * does.
   */
  Status.Shard shard(int shard) {
    Optional<Found> leader = leader(shard);
    Optional<Found> best = leader.or(() -> replicas(shard).stream().max(BY_TERM));
    return new Status.Shard(
        shard,
        leader.map(Found::node),
        best.map(found -> found.replica().term()).orElse(0L),
        best.map(found -> found.replica().commitIndex()).orElse(0L),
        best.map(found -> found.replica().peers()).orElse(List.of()));
  }

  List<Status.Shard> allShards() {
    return shards.stream().map(this::shard).toList();
  }

  Optional<Found> leader(int shard) {
    return replicas(shard).stream()
        .filter(found -> found.replica().role() == Status.Role.LEADER)
        .max(BY_TERM);
  }

  /** The shards that may still have that incarnation as a member. */
  List<Integer> shardsWith(NodeId node) {
    return shards.stream().filter(shard -> !isWithout(shard, node)).toList();
  }

  /**
   * The first member of any shard with that node name, whether the node is in the cluster or not.
   */
  Optional<NodeId> memberOn(String name) {
    return allShards().stream()
        .flatMap(shard -> shard.replicas().stream())
        .map(Status.Peer::node)
        .filter(id -> id.name().equals(name))
        .findFirst();
  }

  /**
   * Whether the incarnation's removal from the shard is certain: the leader reports it, and so does
   * a majority of the voters, so that the next leader will know it as well.
   */
  private boolean isWithout(int shard, NodeId node) {
    Optional<Found> leader = leader(shard);
    if (leader.isEmpty()) {
      return isUninitialised(shard);
    }
    if (has(leader.get().replica(), node)) {
      return false;
    }
    int voters = 0;
    int aware = 0;
    for (Status.Peer peer : leader.get().replica().peers()) {
      if (peer.voter()) {
        voters++;
        aware += replica(shard, peer.node()).filter(r -> !has(r, node)).isPresent() ? 1 : 0;
      }
    }
    return aware > voters / 2;
  }

  /** Whether every node of the cluster reports that it knows nothing of the shard. */
  boolean isUninitialised(int shard) {
    return view.nodes().stream()
        .allMatch(node ->
            replica(shard, node.id())
                .filter(r -> r.role() == Status.Role.UNBORN && r.peers().isEmpty())
                .isPresent());
  }

  /**
   * Whether {@code node} has all shards that were created at run time. Also false if a node that is
   * there has not reported.
   */
  boolean showsAllCreatedShards(Status.Node node) {
    return covers(view)
        && shards.stream()
            .filter(shard -> shard >= Keyspaces.FIRST_CREATED)
            .allMatch(shard -> replica(node, shard).isPresent());
  }

  /**
   * Whether all reachable nodes of that view have reported. The view may be newer than the query.
   */
  boolean covers(ClusterView nodes) {
    return nodes.nodes().stream()
        .filter(ClusterView.Node::reachable)
        .allMatch(node -> hasReported(node.id()));
  }

  /** Whether a node of that name reports a replica of the shard that has data. */
  boolean holds(int shard, NodeId node) {
    return reports.values().stream()
        .filter(report -> isSame(report.id(), node))
        .flatMap(report -> replica(report, shard).stream())
        .anyMatch(replica -> replica.role() != Status.Role.UNBORN);
  }

  boolean hasReported(NodeId node) {
    return reports.containsKey(node);
  }

  /** Whether each shard of the keyspace has a leader, and all nodes that have reported know it. */
  boolean isServing(Keyspace keyspace) {
    return !isUnknownSomewhere(keyspace)
        && IntStream.range(keyspace.first(), keyspace.end())
            .allMatch(shard -> leader(shard).isPresent());
  }

  /** Whether some node that has replicas reports none of this keyspace. */
  boolean isUnknownSomewhere(Keyspace keyspace) {
    return reports.values().stream()
        .map(Status.Node::replicas)
        .anyMatch(replicas ->
            !replicas.isEmpty()
                && replicas.stream().noneMatch(replica -> keyspace.holds(replica.shard())));
  }

  /**
   * Whether a node is among a replica's peers. Compares names, since a replica with a log keeps the
   * incarnation in which it was bootstrapped.
   */
  static boolean has(Status.Replica replica, NodeId node) {
    return replica.peers().stream().anyMatch(peer -> isSame(peer.node(), node));
  }

  static boolean isSame(NodeId one, NodeId other) {
    return one.name().equals(other.name());
  }

  Optional<Status.Replica> replica(int shard, NodeId node) {
    return reports.entrySet().stream()
        .filter(report -> isSame(report.getKey(), node))
        .findFirst()
        .flatMap(report -> replica(report.getValue(), shard));
  }

  static Optional<Status.Replica> replica(Status.Node report, int shard) {
    return report.replicas().stream().filter(r -> r.shard() == shard).findFirst();
  }

  private List<Found> replicas(int shard) {
    List<Found> found = new ArrayList<>();
    reports.forEach((node, report) ->
        replica(report, shard).ifPresent(replica -> found.add(new Found(node, replica))));
    return found;
  }
}
