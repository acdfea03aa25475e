package dev.memdi.node.shard;

import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Keyspace;
import dev.memdi.api.NodeId;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.catalog.entry.KeyspaceShards;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A node's answer to the question whether a keyspace with {@code shards = auto} is new. */
enum ShardVote {
  /** It has no trace of the configured shards, and bootstraps none until the catalog allows it. */
  NEW,
  /** It has had the configured shards, or may bootstrap them. */
  KEEP,
  /** It still reads its logs, or lacks the keyspace. */
  UNKNOWN,
  /** It has a record that the asking node's catalog lacks, and restores that if necessary. */
  VETO;

  Bytes toBytes() {
    return Bytes.utf8(name());
  }

  static ShardVote of(Bytes answer) {
    return Stream.of(values())
        .filter(vote -> vote.toBytes().equals(answer))
        .findFirst()
        .orElse(UNKNOWN);
  }

  /**
   * The record that the votes call for; empty if they must be collected again. A keyspace is new
   * only if the same nodes could otherwise bootstrap empty shards for it.
   *
   * @param next the next free shard number
   */
  static Optional<KeyspaceShards> decide(
      Keyspace configured, Map<NodeId, ShardVote> votes, ClusterView view, int expect, int next) {

    if (votes.containsValue(VETO)) {
      return Optional.empty();
    }
    if (votes.containsValue(KEEP)) {
      return Optional.of(KeyspaceShards.initial(configured));
    }
    List<ClusterView.Node> holders = view.holders().nodes();
    if (holders.size() < expect || holders.stream().anyMatch(node -> votes.get(node.id()) != NEW)) {
      return Optional.empty();
    }
    List<CreatedKeyspace.InitialVoter> voters =
        holders.stream()
            .limit(expect)
            .map(node -> new CreatedKeyspace.InitialVoter(node.id(), node.address()))
            .toList();
    return Optional.of(KeyspaceShards.ofOneShard(configured, next, voters));
  }
}
