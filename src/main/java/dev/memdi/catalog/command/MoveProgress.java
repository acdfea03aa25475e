package dev.memdi.catalog.command;

import dev.memdi.api.NodeUsage;
import dev.memdi.api.ReplicaCopy;
import dev.memdi.api.ReplicaMove;
import dev.memdi.api.Revision;
import dev.memdi.api.Status;
import java.util.List;
import java.util.Optional;

/** Describes how far a move is, and what it waits for, from what the shard's leader reports. */
record MoveProgress(Status.Cluster cluster, List<NodeUsage> usage) {

  ReplicaMove of(Status.Shard shard, List<String> from, List<String> to, String why) {
    Optional<Status.Peer> learner =
        shard.replicas().stream()
            .filter(replica -> !replica.voter() && to.contains(replica.node().name()))
            .findFirst();
    Optional<Long> lag = learner.flatMap(Status.Peer::lag);
    Optional<ReplicaCopy> copy = learner.flatMap(peer -> copy(shard, peer.node().name()));
    return new ReplicaMove(
        shard.shard(),
        from,
        to,
        lag,
        why,
        percent(shard, to, learner, copy),
        copy,
        waitsFor(shard, from, to, learner, copy));
  }

  private Optional<ReplicaCopy> copy(Status.Shard shard, String to) {
    return usage.stream()
        .filter(node -> shard.leader().equals(Optional.of(node.node())))
        .flatMap(node -> node.copies().stream())
        .filter(copy -> copy.shard() == shard.shard() && copy.to().equals(to))
        .findFirst();
  }

  private static Optional<Integer> percent(
      Status.Shard shard,
      List<String> to,
      Optional<Status.Peer> learner,
      Optional<ReplicaCopy> copy) {
    if (to.isEmpty()) {
      return Optional.of(100);
    }
    if (learner.isEmpty()) {
      return Optional.of(0);
    }
    long entries = Math.max(1, shard.commitIndex());
    boolean isCounted = !Revision.followsSkip(entries); // or the index is no number of entries
    Optional<Long> lag = learner.get().lag().filter(it -> isCounted || it == 0);
    return copy.map(ReplicaCopy::percent)
        .or(() -> lag.map(it -> (int) Math.clamp(100.0 * (entries - it) / entries, 0, 100)));
  }

  private String waitsFor(
      Status.Shard shard,
      List<String> from,
      List<String> to,
      Optional<Status.Peer> learner,
      Optional<ReplicaCopy> copy) {
    if (shard.leader().isEmpty()) {
      return "a leader of the shard";
    }
    if (to.isEmpty()) {
      return String.join(", ", from) + " to be removed";
    }
    String receiver = learner.map(peer -> peer.node().name()).orElse(to.getFirst());
    if (!NodeHoldings.isReachable(receiver, cluster)) {
      return "an answer from " + receiver;
    }
    if (learner.isEmpty()) {
      return receiver + " to be added";
    }
    if (copy.isPresent()) {
      return "the snapshot";
    }
    long lag = learner.get().lag().orElse(0L);
    return lag > 0 ? lag + " log entries" : receiver + " to become a voter";
  }
}
