package dev.memdi.api.codec;

import dev.memdi.api.NodeId;
import dev.memdi.api.NodeLoad;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.ReplicaCopy;
import dev.memdi.api.Status;
import dev.memdi.api.Status.Recall;
import dev.memdi.api.Status.Role;
import java.time.Duration;
import java.util.List;

/** Encodes and decodes the {@link Status} of replicas and nodes. */
public final class StatusCodec {
  /** The lowest bit of the recall tag, in the byte that it shares with the role. */
  private static final int RECALL = 4;

  // The tags follow from the positions, so append only.
  private static final int FIRST_ROLE = 1;
  private static final List<Role> ROLES =
      List.of(Role.UNBORN, Role.LEARNER, Role.FOLLOWER, Role.CANDIDATE, Role.LEADER);
  private static final List<Recall> RECALLS =
      List.of(Recall.COMPLETE, Recall.PARTIAL, Recall.MAJORITY_LOST, Recall.DAMAGED);

  private StatusCodec() {}

  public static void writeReplica(Status.Replica replica, ByteWriter out) {
    out.putVarint(replica.shard());
    int role = FIRST_ROLE + ROLES.indexOf(replica.role());
    out.putByte(role | RECALLS.indexOf(replica.recall()) << RECALL);
    out.putVarint(replica.term());
    out.putOptional(replica.votedFor(), out::putNodeId);
    out.putOptional(replica.leader(), out::putNodeId);
    out.putVarint(replica.commitIndex());
    out.putVarint(replica.appliedIndex());
    out.putVarint(replica.lastIndex());
    out.putVarint(replica.keys());
    putPeers(replica.peers(), out);
  }

  public static Status.Replica readReplica(ByteReader in) {
    int shard = in.takeShard();
    int tags = in.takeByte();
    return new Status.Replica(
        shard,
        ofTag(tags & ((1 << RECALL) - 1), ROLES, FIRST_ROLE, "role"),
        ofTag(tags >> RECALL, RECALLS, 0, "recall"),
        in.takeVarint(),
        in.takeOptional(in::takeNodeId),
        in.takeOptional(in::takeNodeId),
        in.takeVarint(),
        in.takeVarint(),
        in.takeVarint(),
        in.takeVarint(),
        in.takeList("peers", () -> takePeer(in)));
  }

  public static void writeLosses(Status.NodeLosses losses, ByteWriter out) {
    out.putNodeId(losses.node());
    out.putVarint(losses.lost());
    out.putVarint(losses.dropped());
    out.putVarint(losses.losses().size());
    for (Status.Loss loss : losses.losses()) {
      out.putVarint(loss.shard());
      out.putKey(loss.key());
      out.putVarint(loss.revision().index());
      out.putLong(loss.incarnation());
      out.putSigned(loss.sequence());
      out.putSigned(loss.removedAtMillis());
      out.putBoolean(loss.lost());
      out.putText(loss.why());
    }
  }

  public static Status.NodeLosses readLosses(ByteReader in) {
    NodeId node = in.takeNodeId();
    long lost = in.takeUpTo(Long.MAX_VALUE, "a number of writes");
    long dropped = in.takeUpTo(Long.MAX_VALUE, "a number of writes");
    List<Status.Loss> losses =
        in.takeList(
            "writes",
            () ->
                new Status.Loss(
                    in.takeShard(),
                    in.takeKey(),
                    in.takeRevision(),
                    in.takeLong(),
                    in.takeSigned(),
                    in.takeSigned(),
                    in.takeBoolean(),
                    in.takeText()));
    return new Status.NodeLosses(node, lost, dropped, losses);
  }

  public static void writeUsage(NodeUsage usage, ByteWriter out) {
    out.putNodeId(usage.node());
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
    NodeId node = in.takeNodeId();
    Status.Memory memory = new Status.Memory(takeSize(in), takeSize(in));
    long disk = takeSize(in);
    List<NodeUsage.ShardSize> leads =
        in.takeList(
            "shards", () -> new NodeUsage.ShardSize(in.takeShard(), takeSize(in), takeSize(in)));
    List<ReplicaCopy> copies = in.takeList("copies", () -> takeCopy(in));
    return new NodeUsage(node, memory, disk, leads, copies, takeLoad(in));
  }

  private static ReplicaCopy takeCopy(ByteReader in) {
    return new ReplicaCopy(in.takeShard(), in.takeText(), takeSize(in), takeSize(in), takeSize(in));
  }

  private static long takeSize(ByteReader in) {
    return in.takeUpTo(Long.MAX_VALUE, "a size");
  }

  public static void writeNode(Status.Node node, ByteWriter out) {
    out.putNodeId(node.id());
    out.putText(node.version());
    out.putDuration(node.uptime());
    out.putBoolean(node.ready());
    out.putText(node.readiness());
    out.putList(node.replicas(), replica -> writeReplica(replica, out));
  }

  public static Status.Node readNode(ByteReader in) {
    NodeId id = in.takeNodeId();
    String version = in.takeText();
    Duration uptime = in.takeDuration();
    boolean ready = in.takeBoolean();
    String readiness = in.takeText();
    List<Status.Replica> replicas = in.takeList("replicas", () -> readReplica(in));
    return new Status.Node(id, version, uptime, ready, readiness, replicas);
  }

  private static void putPeers(List<Status.Peer> peers, ByteWriter out) {
    out.putVarint(peers.size());
    for (Status.Peer peer : peers) {
      out.putNodeId(peer.node());
      out.putBoolean(peer.voter());
      out.putOptional(peer.lag(), out::putVarint);
    }
  }

  private static Status.Peer takePeer(ByteReader in) {
    return new Status.Peer(in.takeNodeId(), in.takeBoolean(), in.takeOptional(in::takeVarint));
  }

  /** The constant with that tag, if the first one has the tag {@code first}. */
  private static <T> T ofTag(int tag, List<T> all, int first, String what) {
    if (tag < first || tag >= first + all.size()) {
      throw new MalformedBytesException("unknown %s tag %s".formatted(what, tag));
    }
    return all.get(tag - first);
  }
}
