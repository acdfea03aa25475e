package dev.memdi.raft.core;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Member;
import dev.memdi.raft.core.log.Peer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The nodes that hold data, as a shard sees them: each under the identity of its replica. The
 * cluster knows a node by the identity of its process. See {@link ReplicaIdentity}.
 *
 * @param unwanted the replicas that an operator wants to remove
 * @param forgotten the nodes with a replica that is not a member, each under the identity that its
 *     next replica may take: every earlier one is to be discarded
 */
public record ReplicaView(ClusterView view, SortedSet<NodeId> unwanted, List<Peer> forgotten) {
  public ReplicaView {
    forgotten = List.copyOf(forgotten);
  }

  /**
   * Returns the view of a shard with that configuration. A node whose replica was removed is shown
   * under the removed identity, which is barred, until it reports that it is blank. Any other node
   * without a member is blank if replicas end with their processes. If they last longer, it may
   * hold a replica that was removed while the node was away, unless it reports that it is blank.
   *
   * @param lasting whether replicas outlive their processes
   * @param blank the identities under which nodes have reported that they hold no data
   */
  public static ReplicaView of(
      ClusterView processes,
      SortedSet<NodeId> unwanted,
      Configuration configuration,
      SortedSet<NodeId> blank,
      boolean lasting) {
    List<ClusterView.Node> nodes = new ArrayList<>();
    List<Peer> forgotten = new ArrayList<>();
    SortedSet<NodeId> unwantedReplicas = new TreeSet<>(unwanted);
    for (ClusterView.Node node : processes.holders().nodes()) {
      NodeId process = node.id();
      Optional<NodeId> removed = removedFrom(process, configuration, blank);
      removed.ifPresent(
          identity -> forgotten.add(new Peer(ReplicaIdentity.next(identity), node.address())));
      Optional<NodeId> replica =
          removed
              .or(() -> ofProcess(process, configuration, blank))
              .or(() -> lasting ? named(process.name(), configuration) : Optional.of(process));
      if (replica.isEmpty()) {
        forgotten.add(new Peer(process, node.address()));
      } else {
        nodes.add(node.seenAs(replica.get(), node.reachable()));
        if (unwanted.contains(process)) {
          unwantedReplicas.add(replica.get());
        }
      }
    }
    return new ReplicaView(
        new ClusterView(nodes).withSick(processes.sick()), unwantedReplicas, forgotten);
  }

  /** The identity of the node's replica if that was removed, and there is no later one. */
  private static Optional<NodeId> removedFrom(
      NodeId process, Configuration configuration, SortedSet<NodeId> blank) {
    return ReplicaIdentity.latest(process, configuration.barred().stream())
        .filter(removed ->
            ofProcess(process, configuration, blank)
                .filter(identity -> ReplicaIdentity.isLater(identity, removed))
                .isEmpty());
  }

  private static Optional<NodeId> ofProcess(
      NodeId process, Configuration configuration, SortedSet<NodeId> blank) {
    // in the set, the identities of a process follow each other
    Stream<NodeId> reported =
        blank.tailSet(process).stream().takeWhile(id -> ReplicaIdentity.isOf(process, id));
    return ReplicaIdentity.latest(
        process, Stream.concat(configuration.members().stream().map(Member::id), reported));
  }

  private static Optional<NodeId> named(String name, Configuration configuration) {
    return configuration.members().stream()
        .map(Member::id)
        .filter(id -> id.name().equals(name))
        .findFirst();
  }

  /** The member on the node with that identity of its current process. */
  public static Optional<NodeId> memberOn(NodeId process, Configuration configuration) {
    return ofProcess(process, configuration, Collections.emptySortedSet())
        .or(() -> named(process.name(), configuration));
  }
}
