package dev.memdi.admin.json;

import dev.memdi.admin.json.RecordJson.NullIfEmpty;
import dev.memdi.admin.json.RecordJson.OmitIfEmpty;
import dev.memdi.api.Bytes;
import dev.memdi.api.EngineUsage;
import dev.memdi.api.NodeId;
import dev.memdi.api.Status;
import dev.memdi.api.jdk.Words;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * The responses with the {@link Status} of a node or of the cluster.
 *
 * <p>An incarnation is hexadecimal text, because many clients round large numbers. A shard's
 * keyspace is null if this node does not know it: during a rolling restart with new settings, other
 * nodes may know more keyspaces.
 */
public final class StatusJson {
  private StatusJson() {}

  /** The response of {@code GET /status}. */
  public record Node(
      String node,
      String incarnation,
      String version,
      long uptimeMillis,
      boolean ready,
      String readiness,
      List<Replica> shards,
      Status.Memory memory,
      @OmitIfEmpty Optional<EngineUsage> engine) {
    public static Node of(
        Status.Node node, Optional<EngineUsage> engine, IntFunction<String> keyspaceOf) {
      return new Node(
          node.id().name(),
          hex(node.id()),
          node.version(),
          node.uptime().toMillis(),
          node.ready(),
          node.readiness(),
          node.replicas().stream().map(replica -> Replica.of(replica, keyspaceOf)).toList(),
          node.memory(),
          engine);
    }
  }

  public record Replica(
      int shard,
      @NullIfEmpty String keyspace,
      String role,
      String recall,
      long term,
      Optional<Id> votedFor,
      Optional<Id> leader,
      long commitIndex,
      long appliedIndex,
      long lastIndex,
      long keys,
      List<Peer> peers) {
    static Replica of(Status.Replica replica, IntFunction<String> keyspaceOf) {
      return new Replica(
          replica.shard(),
          keyspaceOf.apply(replica.shard()),
          Words.of(replica.role()),
          Words.of(replica.recall()).replace('_', '-'),
          replica.term(),
          replica.votedFor().map(Id::of),
          replica.leader().map(Id::of),
          replica.commitIndex(),
          replica.appliedIndex(),
          replica.lastIndex(),
          replica.keys(),
          replica.peers().stream().map(Peer::of).toList());
    }
  }

  /** The response of {@code GET /cluster}. The warnings are those of the node that answers. */
  public record Cluster(
      List<Member> nodes,
      List<Shard> shards,
      @OmitIfEmpty Optional<String> primary,
      @OmitIfEmpty List<String> warnings) {
    public static Cluster of(
        Status.Cluster cluster,
        IntFunction<String> keyspaceOf,
        Optional<String> primary,
        List<String> warnings) {
      return new Cluster(
          cluster.nodes().stream().map(Member::of).toList(),
          cluster.shards().stream().map(shard -> Shard.of(shard, keyspaceOf)).toList(),
          primary,
          warnings);
    }
  }

  public record Member(
      String node,
      String incarnation,
      String address,
      Optional<String> http,
      String state,
      boolean reachable,
      @OmitIfEmpty Optional<Boolean> holdsData) {
    static Member of(Status.Member node) {
      NodeId id = node.id();
      return new Member(
          id.name(),
          hex(id),
          node.address(),
          node.http(),
          node.state(),
          node.reachable(),
          node.holdsData() ? Optional.empty() : Optional.of(false));
    }
  }

  /** The response of {@code GET /cluster/shards}. */
  public record Shard(
      int shard,
      @NullIfEmpty String keyspace,
      Optional<Id> leader,
      long term,
      long commitIndex,
      List<Peer> replicas) {
    public static Shard of(Status.Shard shard, IntFunction<String> keyspaceOf) {
      return new Shard(
          shard.shard(),
          keyspaceOf.apply(shard.shard()),
          shard.leader().map(Id::of),
          shard.term(),
          shard.commitIndex(),
          shard.replicas().stream().map(Peer::of).toList());
    }
  }

  public record Peer(String node, String incarnation, boolean voter, Optional<Long> lag) {
    static Peer of(Status.Peer peer) {
      return new Peer(peer.node().name(), hex(peer.node()), peer.voter(), peer.lag());
    }
  }

  /** The response of {@code GET /cluster/losses}. */
  public record Losses(List<NodeLosses> nodes, List<Id> silent) {
    public static Losses of(Status.Losses losses, IntFunction<String> keyspaceOf) {
      return new Losses(
          losses.nodes().stream().map(node -> NodeLosses.of(node, keyspaceOf)).toList(),
          losses.silent().stream().map(Id::of).toList());
    }
  }

  public record NodeLosses(
      String node, String incarnation, long lost, long dropped, List<Loss> writes) {
    static NodeLosses of(Status.NodeLosses node, IntFunction<String> keyspaceOf) {
      List<Loss> writes = node.losses().stream().map(loss -> Loss.of(loss, keyspaceOf)).toList();
      return new NodeLosses(
          node.node().name(), hex(node.node()), node.lost(), node.dropped(), writes);
    }
  }

  /** A key that is not UTF-8 is in Base64. A revision that JavaScript would round is also text. */
  public record Loss(
      int shard,
      @NullIfEmpty String keyspace,
      @OmitIfEmpty Optional<String> key,
      @OmitIfEmpty String keyBase64,
      long revision,
      @OmitIfEmpty String revisionText,
      String state,
      String removedAt,
      String why) {
    static Loss of(Status.Loss loss, IntFunction<String> keyspaceOf) {
      Bytes key = loss.key().bytes();
      boolean isText = Bytes.utf8(key.utf8()).equals(key);
      long revision = loss.revision().index();
      return new Loss(
          loss.shard(),
          keyspaceOf.apply(loss.shard()),
          isText ? Optional.of(key.utf8()) : Optional.empty(),
          isText ? "" : Base64.getEncoder().encodeToString(key.array()),
          revision,
          revision >= 1L << 53 ? Long.toString(revision) : "",
          loss.lost() ? "lost" : "undecided",
          Instant.ofEpochMilli(loss.removedAtMillis()).toString(),
          loss.why());
    }
  }

  public record Id(String node, String incarnation) {
    static Id of(NodeId id) {
      return new Id(id.name(), hex(id));
    }
  }

  /** The response of a health probe that succeeds. */
  public record Probe(String status) {}

  private static String hex(NodeId id) {
    return Long.toHexString(id.incarnation());
  }
}
