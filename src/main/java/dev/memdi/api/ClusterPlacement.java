package dev.memdi.api;

import java.util.List;
import java.util.Optional;

/**
 * On which nodes the replicas of each shard are and should be, and how full the nodes are.
 *
 * @param epoch the revision of the catalog that this is from; 0 if the reporting node has not
 *     cached the catalog yet
 * @param balancer what the balancer wrote last; empty if it has written nothing
 */
@Internal
public record ClusterPlacement(
    long epoch, List<Node> nodes, List<Shard> shards, Optional<Balancer> balancer) {
  public ClusterPlacement {
    nodes = List.copyOf(nodes);
    shards = List.copyOf(shards);
  }

  /**
   * A node that is in the cluster or is expected back.
   *
   * @param zone its failure domain; empty if that is unknown
   * @param state as in {@code in} or {@code draining}; empty if that is unknown
   * @param since when it got into this state, in milliseconds since 1970
   * @param reachable whether the reporting node can reach it
   * @param holds how many shards have it as a member
   * @param leads how many shards it leads
   * @param drained whether it was draining, and nothing more can move away; this includes its
   *     replicas of the cluster's catalog and of leaderless partitions, which {@code holds} does
   *     not count
   * @param holdsData false if it never gets a replica
   */
  public record Node(
      String name,
      String zone,
      String state,
      Optional<Long> since,
      boolean reachable,
      Space memory,
      Space disk,
      int holds,
      int leads,
      boolean drained,
      boolean holdsData) {}

  /** How many bytes are used, and how many there are, each if it is known. */
  public record Space(Optional<Long> used, Optional<Long> capacity) {
    public static final Space UNKNOWN = new Space(Optional.empty(), Optional.empty());
  }

  /**
   * A shard.
   *
   * @param seats the replica assignment: the nodes that should hold its replicas; empty if nothing
   *     was decided
   * @param members the nodes that hold them
   * @param why the reason of the last change of the assignment; empty if that is unknown
   * @param since when the assignment changed, in milliseconds since 1970
   * @param size empty if no leader reports it
   */
  public record Shard(
      int shard,
      List<String> seats,
      List<String> members,
      Optional<String> leader,
      String why,
      Optional<Long> since,
      Optional<NodeUsage.ShardSize> size) {
    public Shard {
      seats = List.copyOf(seats);
      members = List.copyOf(members);
    }
  }

  /**
   * The latest report of the balancer.
   *
   * @param node the node that it runs on
   * @param cause as in {@code moving} or {@code blocked}
   * @param detail a sentence for operators
   * @param obstacles what should move and can't, a sentence each
   */
  public record Balancer(String node, String cause, String detail, List<String> obstacles) {
    public Balancer {
      obstacles = List.copyOf(obstacles);
    }
  }
}
