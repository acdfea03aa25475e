package dev.memdi.api;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The state of a node and of the cluster, as a node reports it. */
@Internal
public final class Status {
  private Status() {}

  /** The role of a replica in its shard. */
  public enum Role {
    /**
     * The replica has no data: it waits for the shard to be created, or for the leader to add it.
     */
    UNBORN,
    LEARNER,
    FOLLOWER,
    CANDIDATE,
    LEADER
  }

  /** Whether a replica may have lost acknowledged writes. */
  public enum Recall {
    /** The replica has all writes that it acknowledged. */
    COMPLETE,
    /**
     * The replica's process ended without warning, so some writes may be missing. Its vote does not
     * count until it has caught up.
     */
    PARTIAL,
    /**
     * The replica's log was damaged and is in quarantine. What is readable of it is kept until the
     * replica has its data again, as a new member.
     */
    DAMAGED,
    /** So many voters may have lost writes that no leader can be elected without risking a loss. */
    MAJORITY_LOST
  }

  /** A replica of a shard, as its own node reports it. */
  public record Replica(
      int shard,
      Role role,
      Recall recall,
      long term,
      Optional<NodeId> votedFor,
      Optional<NodeId> leader,
      long commitIndex,
      long appliedIndex,
      long lastIndex,
      long keys,
      List<Peer> peers) {
    public Replica {
      peers = List.copyOf(peers);
    }
  }

  /**
   * A member of a shard. Only the leader knows {@code lag}, the number of entries that the member
   * does not have yet.
   */
  public record Peer(NodeId node, boolean voter, Optional<Long> lag) {
    /** The names of the voters' nodes. */
    public static List<String> voters(List<Peer> peers) {
      return peers.stream().filter(Peer::voter).map(peer -> peer.node().name()).toList();
    }
  }

  /** The memory in bytes that the data of a node takes, and its limit; both are 0 if unknown. */
  public record Memory(long used, long limit) {
    public static final Memory UNKNOWN = new Memory(0, 0);
  }

  /**
   * The reporting node. {@code ready} is true if it can serve requests, that is, if it has a
   * caught-up replica of its shards.
   */
  public record Node(
      NodeId id,
      String version,
      Duration uptime,
      boolean ready,
      String readiness,
      List<Replica> replicas,
      Memory memory) {
    public Node {
      replicas = List.copyOf(replicas);
    }

    /** A node whose memory is unknown. */
    public Node(
        NodeId id,
        String version,
        Duration uptime,
        boolean ready,
        String readiness,
        List<Replica> replicas) {
      this(id, version, uptime, ready, readiness, replicas, Memory.UNKNOWN);
    }
  }

  /**
   * A write that a replica removed from its log, since the log of a later leader did not have it.
   * If its client asked for {@code ack=leader}, it may have been told that the write succeeded.
   *
   * @param revision the revision that the write had, or would have had
   * @param incarnation the incarnation of the edge that sent the write
   * @param sequence the number that the edge gave it
   * @param removedAtMillis when it was removed, in milliseconds since 1970 by the wall clock of the
   *     replica's node
   * @param lost whether the write is certainly lost; otherwise it may have been executed at another
   *     revision
   */
  public record Loss(
      int shard,
      Key key,
      Revision revision,
      long incarnation,
      long sequence,
      long removedAtMillis,
      boolean lost,
      String why) {}

  /**
   * The removed writes that the replicas of one node have noted since its process started.
   *
   * @param lost how many writes they found to be lost
   * @param dropped how many writes are missing in {@code losses}, because there were too many
   */
  public record NodeLosses(NodeId node, long lost, long dropped, List<Loss> losses) {
    public NodeLosses {
      losses = List.copyOf(losses);
    }
  }

  /** The removed writes of all nodes that answered, and the nodes that did not. */
  public record Losses(List<NodeLosses> nodes, List<NodeId> silent) {
    public Losses {
      nodes = List.copyOf(nodes);
      silent = List.copyOf(silent);
    }
  }

  /**
   * A node of the cluster as the reporting node sees it; {@code http} is its HTTP address, if
   * known.
   */
  public record Member(
      NodeId id,
      String address,
      Optional<String> http,
      String state,
      boolean reachable,
      boolean holdsData) {}

  /** A shard as its leader reports it; {@code leader} is empty if there is none. */
  public record Shard(
      int shard, Optional<NodeId> leader, long term, long commitIndex, List<Peer> replicas) {
    public Shard {
      replicas = List.copyOf(replicas);
    }
  }

  public record Cluster(List<Member> nodes, List<Shard> shards) {
    public Cluster {
      nodes = List.copyOf(nodes);
      shards = List.copyOf(shards);
    }

    /**
     * The shard of that number, which may be unknown. 0 also names a cluster's only shard, which
     * has another number in a new or resharded cluster.
     */
    public Shard shard(int number) {
      return number == 0 && shards.size() == 1 ? shards.get(0) : exactShard(number);
    }

    /** Like {@link #shard}, but 0 has no special meaning. */
    public Shard exactShard(int number) {
      return shards.stream()
          .filter(shard -> shard.shard() == number)
          .findFirst()
          .orElseGet(() -> new Shard(number, Optional.empty(), 0, 0, List.of()));
    }
  }
}
