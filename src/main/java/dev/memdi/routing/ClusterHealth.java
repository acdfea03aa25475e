package dev.memdi.routing;

import dev.memdi.api.Finding;
import dev.memdi.api.NodeId;
import dev.memdi.api.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Whether a cluster is well, for people.
 *
 * @param summary one sentence
 * @param problems everything that is wrong, the worst first; empty if the cluster is well
 * @param warnings what an operator should know, although the cluster may be well
 */
public record ClusterHealth(String summary, List<String> problems, List<String> warnings) {
  /** A copy that lacks more entries of the log does not count: a busy one lacks a few. */
  private static final long FAR_BEHIND = 100_000;

  public ClusterHealth {
    problems = List.copyOf(problems);
    warnings = List.copyOf(warnings);
  }

  public boolean isWell() {
    return problems.isEmpty();
  }

  /**
   * Judges what the nodes report.
   *
   * @param replicas how many copies each shard should have
   */
  public static ClusterHealth of(Status.Cluster cluster, int replicas) {
    return of(cluster, _ -> true, Map.of(), replicas);
  }

  /**
   * The same, if it is known which nodes have just reported. The membership takes a crashed node
   * for reachable for many seconds.
   */
  static ClusterHealth of(
      Status.Cluster cluster,
      Predicate<NodeId> reported,
      Map<NodeId, List<Finding>> findings,
      int replicas) {
    List<String> problems = new ArrayList<>();
    leaderless(cluster).ifPresent(problems::add);
    problems.addAll(lines(findings, true));
    TreeSet<String> answering = new TreeSet<>();
    for (Status.Member node : cluster.nodes()) {
      if (node.reachable() && reported.test(node.id())) {
        answering.add(node.id().name());
      } else if (!node.state().equals("leaving")) {
        problems.add("%s does not answer".formatted(node.id().name()));
      }
    }
    if (answering.size() < replicas) {
      problems.add(
          "%d of the %d nodes that are needed for %d copies %s there"
              .formatted(
                  answering.size(), replicas, replicas, answering.size() == 1 ? "is" : "are"));
    }
    problems.addAll(missingCopies(cluster, answering, replicas));
    return new ClusterHealth(
        summary(cluster, problems, replicas), problems, lines(findings, false));
  }

  /** Nodes with the same finding share a line. */
  private static List<String> lines(Map<NodeId, List<Finding>> findings, boolean problems) {
    Map<Finding, List<String>> nodes = new LinkedHashMap<>();
    findings.forEach((node, own) ->
        own.forEach(
            finding -> nodes.computeIfAbsent(finding, _ -> new ArrayList<>()).add(node.name())));
    return nodes.entrySet().stream()
        .filter(entry -> entry.getKey().kind().isProblem() == problems)
        .sorted(Comparator.comparing(entry -> entry.getKey().kind().effect()))
        .map(entry -> String.join(", ", entry.getValue()) + ": " + entry.getKey().text())
        .toList();
  }

  private static String summary(Status.Cluster cluster, List<String> problems, int replicas) {
    if (problems.isEmpty()) {
      return "All is well: %s, %s; every shard has a leader and %s."
          .formatted(
              counted(cluster.nodes().size(), "node"),
              counted(cluster.shards().size(), "shard"),
              replicas == 1 ? "1 copy" : replicas + " copies");
    }
    String first = problems.getFirst();
    return problems.size() == 1
        ? "Not well: %s.".formatted(first)
        : "Not well: %s, and %s.".formatted(first, counted(problems.size() - 1, "more problem"));
  }

  private static String counted(int number, String what) {
    return number + " " + what + (number == 1 ? "" : "s");
  }

  private static Optional<String> leaderless(Status.Cluster cluster) {
    List<String> without =
        cluster.shards().stream()
            .filter(shard -> shard.leader().isEmpty())
            .map(shard -> Integer.toString(shard.shard()))
            .toList();
    return without.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "%d of %d shards %s no leader, and can't be read or written (%s)"
                .formatted(
                    without.size(),
                    cluster.shards().size(),
                    without.size() == 1 ? "has" : "have",
                    named(without)));
  }

  private static String named(List<String> shards) {
    return (shards.size() == 1 ? "shard " : "shards ")
        + shards.stream().limit(10).collect(Collectors.joining(", "))
        + (shards.size() > 10 ? ", …" : "");
  }

  /** Shards that miss the same number of copies share a line. */
  private static List<String> missingCopies(
      Status.Cluster cluster, TreeSet<String> answering, int replicas) {
    TreeMap<Integer, List<String>> byCopies = new TreeMap<>();
    for (Status.Shard shard : cluster.shards()) {
      int copies = (int) shard.replicas().stream().filter(peer -> counts(peer, answering)).count();
      if (shard.leader().isPresent() && copies < replicas) {
        byCopies
            .computeIfAbsent(copies, _ -> new ArrayList<>())
            .add(Integer.toString(shard.shard()));
      }
    }
    return byCopies.entrySet().stream()
        .map(entry ->
            "%d of %d shards %s %d of %d copies (%s)"
                .formatted(
                    entry.getValue().size(),
                    cluster.shards().size(),
                    entry.getValue().size() == 1 ? "has" : "have",
                    entry.getKey(),
                    replicas,
                    named(entry.getValue())))
        .toList();
  }

  private static boolean counts(Status.Peer peer, TreeSet<String> answering) {
    return peer.voter()
        && answering.contains(peer.node().name())
        && peer.lag().orElse(0L) <= FAR_BEHIND;
  }
}
