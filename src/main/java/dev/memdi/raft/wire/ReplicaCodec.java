package dev.memdi.raft.wire;

import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.raft.RejectedBurst;
import dev.memdi.raft.RejectedBurst.Reason;
import dev.memdi.raft.Replicator.TransferLeadership;
import dev.memdi.raft.core.log.Peer;
import java.util.Optional;

/** Encodes messages about leadership, to replicas and from replicas to edges. */
final class ReplicaCodec {
  private static final int NOT_LEADER = 1;
  private static final int BUSY = 2;
  private static final int OVER_RATE = 3;
  private static final int LOG_FULL = 4;

  private ReplicaCodec() {}

  static void writeTransfer(TransferLeadership transferLeadership, ByteWriter out) {
    out.putOptional(transferLeadership.target(), out::putNodeId);
  }

  static TransferLeadership readTransfer(ByteReader in) {
    return new TransferLeadership(in.takeOptional(in::takeNodeId));
  }

  static void writeRejected(RejectedBurst rejected, ByteWriter out) {
    out.putVarint(rejected.shard());
    out.putVarint(rejected.burst());
    switch (rejected.reason()) {
      case Reason.NotLeader(Optional<Peer> leader) ->
          out.tag(NOT_LEADER).putOptional(leader, peer -> PeerCodec.write(peer, out));
      case Reason.Busy() -> out.putByte(BUSY);
      case Reason.OverRate() -> out.putByte(OVER_RATE);
      case Reason.LogFull() -> out.putByte(LOG_FULL);
    }
  }

  static RejectedBurst readRejected(ByteReader in) {
    int shard = in.takeShard();
    return new RejectedBurst(shard, in.takeVarint(), readReason(in));
  }

  private static Reason readReason(ByteReader in) {
    int tag = in.takeByte();
    return switch (tag) {
      case NOT_LEADER -> new Reason.NotLeader(in.takeOptional(() -> PeerCodec.read(in)));
      case BUSY -> new Reason.Busy();
      case OVER_RATE -> new Reason.OverRate();
      case LOG_FULL -> new Reason.LogFull();
      default -> throw new MalformedBytesException("no reason has the tag " + tag);
    };
  }
}
