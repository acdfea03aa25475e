package dev.memdi.catalog.command;

import dev.memdi.api.Key;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.ReplicaMove;
import dev.memdi.api.Seats;
import dev.memdi.api.Status;
import dev.memdi.catalog.command.CatalogClient.Plan;
import dev.memdi.catalog.entry.AssignmentEntries;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.NodeEntries;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Decides how an operator's command to move a replica changes the catalog. The leader of the shard
 * then adds the new replica, and removes the old one last.
 */
final class ReplicaMoves {
  private ReplicaMoves() {}

  /** The moves that have not ended yet. */
  static List<ReplicaMove> open(ClusterCatalog catalog, Status.Cluster cluster) {
    return open(catalog, cluster, List.of());
  }

  /**
   * The moves that have not ended yet.
   *
   * @param usage the progress of their snapshots
   */
  static List<ReplicaMove> open(
      ClusterCatalog catalog, Status.Cluster cluster, List<NodeUsage> usage) {
    MoveProgress progress = new MoveProgress(cluster, usage);
    List<ReplicaMove> moves = new ArrayList<>();
    for (Map.Entry<Integer, CatalogEntry> entry : catalog.shards().entrySet()) {
      Status.Shard shard = cluster.exactShard(entry.getKey());
      SortedSet<String> voters = voters(shard);
      SortedSet<String> wanted = AssignmentEntries.assignment(entry.getValue()).nodes();
      if (!voters.isEmpty() && !voters.equals(wanted)) {
        moves.add(
            progress.of(
                shard,
                without(voters, wanted),
                without(wanted, voters),
                AssignmentEntries.why(entry.getValue())));
      }
    }
    return moves;
  }

  static Plan move(
      ClusterCatalog catalog,
      Status.Cluster cluster,
      int number,
      String from,
      String to,
      long epochMillis) {
    if (cluster.shards().stream().noneMatch(shard -> shard.shard() == number)) {
      return Plan.notFound("there is no shard " + number);
    }
    Optional<Status.Member> receiver =
        cluster.nodes().stream().filter(node -> node.id().name().equals(to)).findFirst();
    if (receiver.isEmpty()) {
      return Plan.notFound("there is no node " + to);
    }
    if (!receiver.get().holdsData()) {
      return Plan.impossible(to + " gets no replicas, because its memdi.node.holds-data is off");
    }
    SortedSet<String> voters = voters(cluster.exactShard(number));
    Optional<ReplicaMove> open =
        open(catalog, cluster).stream().filter(move -> move.shard() == number).findFirst();
    if (voters.isEmpty()) {
      return Plan.impossible("shard %d has no leader that answers".formatted(number));
    }
    if (open.isPresent()) {
      return Plan.impossible(
          "shard %d is still %s".formatted(number, what(open.get().from(), open.get().to())));
    }
    if (!voters.contains(from)) {
      return Plan.impossible(
          "%s has no replica of shard %d: they are on %s".formatted(from, number, text(voters)));
    }
    if (voters.contains(to)) {
      return Plan.impossible("%s has a replica of shard %d already".formatted(to, number));
    }
    if (!receiver.get().reachable()) {
      return Plan.impossible(to + " does not answer");
    }
    if (!catalog.nodes().containsKey(to)) { // the balancer would take the replica back
      return Plan.impossible(to + " has only just joined: try again in a few seconds");
    }
    if (NodeEntries.isDraining(catalog.node(to))) {
      return Plan.impossible(to + " gets no replicas, because it is being drained");
    }
    SortedSet<String> assigned = new TreeSet<>(voters);
    assigned.remove(from);
    assigned.add(to);
    return plan(
        catalog,
        number,
        assigned,
        voters,
        epochMillis,
        "shard %d moves from %s to %s".formatted(number, from, to));
  }

  static Plan cancel(ClusterCatalog catalog, Status.Cluster cluster, int number, long epochMillis) {
    CatalogEntry entry = catalog.entry(ClusterCatalog.keyOfShard(number));
    SortedSet<String> before = AssignmentEntries.before(entry);
    if (before.isEmpty()
        || open(catalog, cluster).stream().noneMatch(move -> move.shard() == number)) {
      return Plan.notFound("shard %d is not moving".formatted(number));
    }
    return plan(
        catalog,
        number,
        before,
        AssignmentEntries.assignment(entry).nodes(),
        epochMillis,
        "shard %d stays on %s".formatted(number, text(before)));
  }

  private static Plan plan(
      ClusterCatalog catalog,
      int number,
      SortedSet<String> assigned,
      SortedSet<String> before,
      long epochMillis,
      String message) {
    Key key = ClusterCatalog.keyOfShard(number);
    CatalogEntry entry = catalog.entry(key);
    String lead = entry.field("lead");
    Seats chosen = new Seats(assigned, assigned.contains(lead) ? lead : newcomer(assigned, before));
    return Plan.accepted(
        message,
        catalog.setIfUnchanged(
            key,
            AssignmentEntries.with(
                entry, chosen, before, AssignmentEntries.OPERATOR, epochMillis)));
  }

  /** The successor of a leader that leaves: the new node, so that leaders stay evenly spread. */
  private static String newcomer(SortedSet<String> assigned, SortedSet<String> before) {
    return assigned.stream()
        .filter(node -> !before.contains(node))
        .findFirst()
        .orElse(assigned.first());
  }

  private static SortedSet<String> voters(Status.Shard shard) {
    return new TreeSet<>(Status.Peer.voters(shard.replicas()));
  }

  private static List<String> without(SortedSet<String> names, SortedSet<String> others) {
    return names.stream().filter(name -> !others.contains(name)).toList();
  }

  /** A missing replica is only added, and one too many only removed. */
  private static String what(List<String> from, List<String> to) {
    if (from.isEmpty()) {
      return "getting a replica on " + text(to);
    }
    return to.isEmpty()
        ? "removing its replica on " + text(from)
        : "moving from %s to %s".formatted(text(from), text(to));
  }

  private static String text(Iterable<String> names) {
    return String.join(", ", names);
  }
}
