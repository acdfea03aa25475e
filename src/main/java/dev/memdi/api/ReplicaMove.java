package dev.memdi.api;

import java.util.List;
import java.util.Optional;

/**
 * A change of the nodes that hold a shard's replicas, which the shard has not carried out yet.
 *
 * @param from nodes that lose their replica
 * @param to nodes that get one
 * @param lag how many log entries the new replica still lacks; empty before it has any data
 * @param why the reason, as in {@code drain}; empty if that is unknown
 * @param percent how much of its data the new replica has; empty if that is unknown
 * @param copy the snapshot that the new replica gets now, if it gets one
 * @param waitsFor what has to happen next, as in {@code the snapshot}; empty if that is unknown
 */
@Internal
public record ReplicaMove(
    int shard,
    List<String> from,
    List<String> to,
    Optional<Long> lag,
    String why,
    Optional<Integer> percent,
    Optional<ReplicaCopy> copy,
    String waitsFor) {
  public ReplicaMove {
    from = List.copyOf(from);
    to = List.copyOf(to);
  }
}
