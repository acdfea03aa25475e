package dev.memdi.raft.wire;

import dev.memdi.api.NodeId;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.raft.ShardReplica;
import dev.memdi.raft.core.ShardBootstrap;
import dev.memdi.raft.core.ShardBootstrap.Ballot;
import dev.memdi.raft.core.ShardBootstrap.InitialVoters;
import dev.memdi.raft.core.log.Peer;
import java.util.List;

/**
 * Encodes messages about the creation of a shard and invitations of replicas: a tag, then the
 * fields.
 */
final class BootstrapCodec {
  private static final int PREPARE = 1;
  private static final int PROMISE = 2;
  private static final int OUTBID = 3;
  private static final int EXISTS = 4;
  private static final int DECLARE = 5;
  private static final int BLANK = 6;

  private BootstrapCodec() {}

  static void writeBootstrap(ShardReplica.BootstrapMessage about, ByteWriter out) {
    out.putNodeId(about.to());
    write(about.message(), out);
  }

  static ShardReplica.BootstrapMessage readBootstrap(ByteReader in) {
    return new ShardReplica.BootstrapMessage(in.takeNodeId(), read(in));
  }

  static void writeInvite(ShardReplica.Invite invite, ByteWriter out) {
    writeInitialVoters(invite.initialVoters(), out);
    PeerCodec.write(invite.leader(), out);
    out.putNodeId(invite.to());
  }

  static ShardReplica.Invite readInvite(ByteReader in) {
    return new ShardReplica.Invite(readInitialVoters(in), PeerCodec.read(in), in.takeNodeId());
  }

  static void writeDismiss(ShardReplica.Dismiss dismiss, ByteWriter out) {
    out.putNodeId(dismiss.to());
    out.putLong(dismiss.lineage());
    out.putVarint(dismiss.term());
  }

  static ShardReplica.Dismiss readDismiss(ByteReader in) {
    return new ShardReplica.Dismiss(in.takeNodeId(), in.takeLong(), EntryCodec.takeTerm(in));
  }

  static void write(ShardBootstrap.Message message, ByteWriter out) {
    switch (message) {
      case ShardBootstrap.Message.Prepare prepare -> {
        out.putByte(PREPARE);
        writeBallot(prepare.ballot(), out);
        writeInitialVoters(prepare.initialVoters(), out);
        PeerCodec.write(prepare.from(), out);
      }
      case ShardBootstrap.Message.Promise promise -> {
        out.putByte(PROMISE);
        writeBallot(promise.ballot(), out);
        out.putNodeId(promise.from());
        out.putList(promise.earlier(), initialVoters -> writeInitialVoters(initialVoters, out));
      }
      case ShardBootstrap.Message.Outbid(Ballot ballot, Ballot promised) -> {
        out.putByte(OUTBID);
        writeBallot(ballot, out);
        writeBallot(promised, out);
      }
      case ShardBootstrap.Message.Exists(Ballot ballot, InitialVoters initialVoters) -> {
        out.putByte(EXISTS);
        writeBallot(ballot, out);
        writeInitialVoters(initialVoters, out);
      }
      case ShardBootstrap.Message.Declare(Ballot ballot, InitialVoters initialVoters) -> {
        out.putByte(DECLARE);
        writeBallot(ballot, out);
        writeInitialVoters(initialVoters, out);
      }
      case ShardBootstrap.Message.Blank(Peer from) -> {
        out.putByte(BLANK);
        PeerCodec.write(from, out);
      }
    }
  }

  static ShardBootstrap.Message read(ByteReader in) {
    int tag = in.takeByte();
    return switch (tag) {
      case PREPARE ->
          new ShardBootstrap.Message.Prepare(
              readBallot(in), readInitialVoters(in), PeerCodec.read(in));
      case PROMISE -> {
        Ballot ballot = readBallot(in);
        NodeId from = in.takeNodeId();
        List<InitialVoters> earlier =
            in.takeList("sets of initial voters", () -> readInitialVoters(in));
        yield new ShardBootstrap.Message.Promise(ballot, from, earlier);
      }
      case OUTBID -> new ShardBootstrap.Message.Outbid(readBallot(in), readBallot(in));
      case EXISTS -> new ShardBootstrap.Message.Exists(readBallot(in), readInitialVoters(in));
      case DECLARE -> new ShardBootstrap.Message.Declare(readBallot(in), readInitialVoters(in));
      case BLANK -> new ShardBootstrap.Message.Blank(PeerCodec.read(in));
      default -> throw new MalformedBytesException("no bootstrap message has the tag " + tag);
    };
  }

  static void writeInitialVoters(InitialVoters initialVoters, ByteWriter out) {
    out.putList(initialVoters.peers(), peer -> PeerCodec.write(peer, out));
  }

  static InitialVoters readInitialVoters(ByteReader in) {
    return new InitialVoters(in.takeList("peers", () -> PeerCodec.read(in)));
  }

  private static void writeBallot(Ballot ballot, ByteWriter out) {
    out.putVarint(ballot.round());
    out.putNodeId(ballot.proposer());
  }

  private static Ballot readBallot(ByteReader in) {
    return new Ballot(in.takeUpTo(Long.MAX_VALUE, "a ballot's round"), in.takeNodeId());
  }
}
