package dev.memdi.api.codec;

import dev.memdi.api.NodeId;
import dev.memdi.api.NodeLoad;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.ReplicaCopy;
import dev.memdi.api.Status;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Encodes and decodes the {@link Status} of replicas and nodes. */
public final class StatusCodec {
  /** The lowest bit of the recall tag, in the byte that it shares with the role. */
  private static final int RECALL = 4;

  private StatusCodec() {}

  public static void writeReplica(Status.Replica replica, ByteWriter out) {
    out.putVarint(replica.shard());
    out.putByte(tagOf(replica.role()) | tagOf(replica.recall()) << RECALL);
    out.putVarint(replica.term());
    putNodeId(replica.votedFor(), out);
    putNodeId(replica.leader(), out);
    out.putVarint(replica.commitIndex());
    out.putVarint(replica.appliedIndex());
    out.putVarint(replica.lastIndex());
    out.putVarint(replica.keys());
    putPeers(replica.peers(), out);
  }

  public static Status.Replica readReplica(ByteReader in) {
    int shard = takeShard(in);
    int tags = in.takeByte();
    return new Status.Replica(
        shard,
        role(tags & ((1 << RECALL) - 1)),
        recall(tags >> RECALL),
        in.takeVarint(),
        takeNodeId(in),
        takeNodeId(in),
        in.takeVarint(),
        in.takeVarint(),
        in.takeVarint(),
        in.takeVarint(),
        in.takeList("peers", () -> takePeer(in)));
  }

  public static void writeLosses(Status.NodeLosses losses, ByteWriter out) {
    writeNodeId(losses.node(), out);
    out.putVarint(losses.lost());
    out.putVarint(losses.dropped());
    out.putVarint(losses.losses().size());
    for (Status.Loss loss : losses.losses()) {
      out.putVarint(loss.shard());
      OperationCodec.putKey(loss.key(), out);
      out.putVarint(loss.revision().index());
      out.putLong(loss.incarnation());
      out.putSigned(loss.sequence());
      out.putSigned(loss.removedAtMillis());
      out.putBoolean(loss.lost());
      out.putText(loss.why());
    }
  }

  public static Status.NodeLosses readLosses(ByteReader in) {
    NodeId node = readNodeId(in);
    long lost = in.takeUpTo(Long.MAX_VALUE, "a number of writes");
    long dropped = in.takeUpTo(Long.MAX_VALUE, "a number of writes");
    List<Status.Loss> losses =
        in.takeList(
            "writes",
            () ->
                new Status.Loss(
                    takeShard(in),
                    OperationCodec.takeKey(in),
                    OperationCodec.takeRevision(in),
                    in.takeLong(),
                    in.takeSigned(),
                    in.takeSigned(),
                    in.takeBoolean(),
                    in.takeText()));
    return new Status.NodeLosses(node, lost, dropped, losses);
  }

  public static void writeUsage(NodeUsage usage, ByteWriter out) {
    writeNodeId(usage.node(), out);
    out.putVarint(usage.memory().used());
    out.putVarint(usage.memory().limit());
    out.putVarint(usage.disk());
    out.putVarint(usage.leads().size());
    for (NodeUsage.ShardSize shard : usage.leads()) {
      out.putVarint(shard.shard());
      out.putVarint(shard.keys());
      out.putVarint(shard.bytes());
    }
    out.putVarint(usage.copies().size());
    for (ReplicaCopy copy : usage.copies()) {
      out.putVarint(copy.shard());
      out.putText(copy.to());
      out.putVarint(copy.copied());
      out.putVarint(copy.bytes());
      out.putVarint(copy.bytesPerSecond());
    }
    writeLoad(usage.load(), out);
  }

  private static void writeLoad(NodeLoad load, ByteWriter out) {
    out.putDuration(load.window());
    out.putVarint(load.requests());
    out.putDuration(load.median());
    out.putDuration(load.p99());
    out.putDuration(load.cpu());
    out.putVarint(load.heap().used());
    out.putVarint(load.heap().limit());
  }

  private static NodeLoad takeLoad(ByteReader in) {
    return new NodeLoad(
        in.takeDuration(),
        takeSize(in),
        in.takeDuration(),
        in.takeDuration(),
        in.takeDuration(),
        new Status.Memory(takeSize(in), takeSize(in)));
  }

  public static NodeUsage readUsage(ByteReader in) {
    NodeId node = readNodeId(in);
    Status.Memory memory = new Status.Memory(takeSize(in), takeSize(in));
    long disk = takeSize(in);
    List<NodeUsage.ShardSize> leads =
        in.takeList(
            "shards", () -> new NodeUsage.ShardSize(takeShard(in), takeSize(in), takeSize(in)));
    List<ReplicaCopy> copies = in.takeList("copies", () -> takeCopy(in));
    return new NodeUsage(node, memory, disk, leads, copies, takeLoad(in));
  }

  private static ReplicaCopy takeCopy(ByteReader in) {
    return new ReplicaCopy(takeShard(in), in.takeText(), takeSize(in), takeSize(in), takeSize(in));
  }

  private static long takeSize(ByteReader in) {
    return in.takeUpTo(Long.MAX_VALUE, "a size");
  }

  public static void writeNode(Status.Node node, ByteWriter out) {
    writeNodeId(node.id(), out);
    out.putText(node.version());
    out.putDuration(node.uptime());
    out.putBoolean(node.ready());
    out.putText(node.readiness());
    out.putList(node.replicas(), replica -> writeReplica(replica, out));
  }

  public static Status.Node readNode(ByteReader in) {
    NodeId id = readNodeId(in);
    String version = in.takeText();
    Duration uptime = in.takeDuration();
    boolean ready = in.takeBoolean();
    String readiness = in.takeText();
    List<Status.Replica> replicas = in.takeList("replicas", () -> readReplica(in));
    return new Status.Node(id, version, uptime, ready, readiness, replicas);
  }

  public static void writeNodeId(NodeId node, ByteWriter out) {
    out.putText(node.name());
    out.putLong(node.incarnation());
  }

  public static NodeId readNodeId(ByteReader in) {
    String name = in.takeText();
    if (name.isEmpty()) {
      throw new MalformedBytesException("a node's name is empty");
    }
    return new NodeId(name, in.takeLong());
  }

  private static void putNodeId(Optional<NodeId> node, ByteWriter out) {
    out.putOptional(node, id -> writeNodeId(id, out));
  }

  private static Optional<NodeId> takeNodeId(ByteReader in) {
    return in.takeOptional(() -> readNodeId(in));
  }

  private static void putPeers(List<Status.Peer> peers, ByteWriter out) {
    out.putVarint(peers.size());
    for (Status.Peer peer : peers) {
      writeNodeId(peer.node(), out);
      out.putBoolean(peer.voter());
      out.putOptional(peer.lag(), out::putVarint);
    }
  }

  private static Status.Peer takePeer(ByteReader in) {
    NodeId node = readNodeId(in);
    boolean voter = in.takeBoolean();
    Optional<Long> lag = in.takeOptional(in::takeVarint);
    return new Status.Peer(node, voter, lag);
  }

  private static int takeShard(ByteReader in) {
    return (int) in.takeUpTo(Integer.MAX_VALUE, "a shard");
  }

  private static int tagOf(Status.Role role) {
    return switch (role) {
      case UNBORN -> 1;
      case LEARNER -> 2;
      case FOLLOWER -> 3;
      case CANDIDATE -> 4;
      case LEADER -> 5;
    };
  }

  private static int tagOf(Status.Recall recall) {
    return switch (recall) {
      case COMPLETE -> 0;
      case PARTIAL -> 1;
      case MAJORITY_LOST -> 2;
      case DAMAGED -> 3;
    };
  }

  private static Status.Recall recall(int tag) {
    return switch (tag) {
      case 0 -> Status.Recall.COMPLETE;
      case 1 -> Status.Recall.PARTIAL;
      case 2 -> Status.Recall.MAJORITY_LOST;
      case 3 -> Status.Recall.DAMAGED;
      default -> throw new MalformedBytesException("unknown recall tag " + tag);
    };
  }

  private static Status.Role role(int tag) {
    return switch (tag) {
      case 1 -> Status.Role.UNBORN;
      case 2 -> Status.Role.LEARNER;
      case 3 -> Status.Role.FOLLOWER;
      case 4 -> Status.Role.CANDIDATE;
      case 5 -> Status.Role.LEADER;
      default -> throw new MalformedBytesException("unknown role tag " + tag);
    };
  }
}
