package dev.memdi.admin;

import dev.memdi.api.ClusterView;
import dev.memdi.api.Finding;
import dev.memdi.api.Status;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Decides whether all shards and partitions keep a sound majority if a node stops. */
final class StopSafety {
  /** A busy voter always lacks a few entries. One that lags longer would make all writes wait. */
  static final Duration TOLERATED_LAG = Duration.ofSeconds(1);

  private StopSafety() {}

  /**
   * Voters are compared by name, since a replica may have another identity than its node's process.
   *
   * @param earlier a voter counts only if it has what was committed then
   */
  static Optional<String> obstacle(
      Status.Node stopping, ClusterView view, ClusterReport now, Optional<ClusterReport> earlier) {
    String self = stopping.id().name();
    for (Status.Replica replica : stopping.replicas()) {
      int shard = replica.shard();
      long committed = earlier.map(report -> report.shard(shard).commitIndex()).orElse(0L);
      List<String> voters = Status.Peer.voters(replica.peers());
      List<String> missing =
          voters.stream()
              .filter(name -> !name.equals(self))
              .filter(name -> view.isSick(name) || !has(name, shard, committed, now))
              .map(name -> view.isSick(name) ? withSickness(name, view) : name)
              .toList();
      if (voters.contains(self) && voters.size() - 1 - missing.size() <= voters.size() / 2) {
        return Optional.of(
            "without %s, shard %d has no majority: %s"
                .formatted(
                    self,
                    shard,
                    missing.isEmpty()
                        ? "it has fewer than three replicas"
                        : "wait for %s to %s"
                            .formatted(
                                String.join(" and ", missing),
                                committed > 0 ? "catch up" : "be ready")));
      }
    }
    return Optional.empty();
  }

  private static boolean has(String name, int shard, long index, ClusterReport report) {
    return report.nodes().stream()
        .filter(node -> node.id().name().equals(name) && node.ready())
        .anyMatch(node ->
            ClusterReport.replica(node, shard).map(Status.Replica::lastIndex).orElse(0L) >= index);
  }

  /** Why a leaderless keyspace would need a sick node without this one. */
  static Optional<String> ofQuorums(String self, ClusterView view, List<LeaderlessReport> all) {
    List<String> sick =
        view.sick().keySet().stream()
            .filter(it -> !it.equals(self))
            .map(it -> withSickness(it, view))
            .toList();
    return all.stream()
        .flatMap(each -> each.findings(name -> !name.equals(self) && !view.isSick(name)).stream())
        .filter(finding -> !sick.isEmpty() && finding.kind() == Finding.Kind.NO_QUORUM)
        .findFirst()
        .map(it ->
            "without %s, %s: wait for %s".formatted(self, it.text(), String.join(" and ", sick)));
  }

  private static String withSickness(String name, ClusterView view) {
    return "%s (sick: %s)".formatted(name, Objects.requireNonNull(view.sick().get(name)).text());
  }
}
