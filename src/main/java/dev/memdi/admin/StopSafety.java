package dev.memdi.admin;

import dev.memdi.api.Status;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Decides whether all shards keep a majority if a node stops. */
final class StopSafety {
  private StopSafety() {}

  /**
   * Voters are compared by name, since a replica may have another identity than its node's process.
   *
   * @param answering the reports of the nodes that answer
   */
  static Optional<String> obstacle(Status.Node stopping, List<Status.Node> answering) {
    String self = stopping.id().name();
    Set<String> ready =
        answering.stream()
            .filter(Status.Node::ready)
            .map(node -> node.id().name())
            .collect(Collectors.toSet());
    for (Status.Replica replica : stopping.replicas()) {
      List<String> voters =
          replica.peers().stream().filter(Status.Peer::voter).map(it -> it.node().name()).toList();
      List<String> missing =
          voters.stream().filter(name -> !name.equals(self) && !ready.contains(name)).toList();
      if (voters.contains(self) && voters.size() - 1 - missing.size() <= voters.size() / 2) {
        return Optional.of(
            "without %s, shard %d has no majority: %s"
                .formatted(
                    self,
                    replica.shard(),
                    missing.isEmpty()
                        ? "it has fewer than three replicas"
                        : "wait for %s to be ready".formatted(String.join(" and ", missing))));
      }
    }
    return Optional.empty();
  }
}
