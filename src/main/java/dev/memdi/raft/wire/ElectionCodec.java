package dev.memdi.raft.wire;

import dev.memdi.api.NodeId;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.raft.ElectionCoordinator.Answer;
import dev.memdi.raft.ElectionCoordinator.Ask;
import dev.memdi.raft.core.VoteRequest;
import dev.memdi.raft.core.log.Peer;
import java.util.OptionalLong;

/** Encodes the messages between election coordinators. */
final class ElectionCodec {
  private ElectionCodec() {}

  static void writeAsk(Ask ask, ByteWriter out) {
    PeerCodec.write(ask.from(), out);
    out.putNodeId(ask.to());
    out.putLong(ask.lineage());
    writeVoteRequest(ask.voteRequest(), out);
    out.putBoolean(ask.preVote());
  }

  static Ask readAsk(ByteReader in) {
    Peer from = PeerCodec.read(in);
    NodeId to = in.takeNodeId();
    long lineage = in.takeLong();
    return new Ask(from, to, lineage, readVoteRequest(in), in.takeBoolean());
  }

  static void writeAnswer(Answer answer, ByteWriter out) {
    PeerCodec.write(answer.from(), out);
    out.putNodeId(answer.to());
    out.putLong(answer.lineage());
    out.putVarint(answer.inTerm());
    out.putBoolean(answer.preVote());
    out.putBoolean(answer.granted());
    out.putVarint(answer.term());
    out.putBoolean(answer.shardTime().isPresent());
    answer.shardTime().ifPresent(out::putSigned);
  }

  /**
   * @param logComplete whether the voter has everything that it acknowledged, from the frame's kind
   */
  static Answer readAnswer(ByteReader in, boolean logComplete) {
    Peer from = PeerCodec.read(in);
    NodeId to = in.takeNodeId();
    long lineage = in.takeLong();
    long inTerm = EntryCodec.takeTerm(in);
    boolean preVote = in.takeBoolean();
    boolean granted = in.takeBoolean();
    long term = EntryCodec.takeTerm(in);
    OptionalLong shardTime =
        in.takeBoolean() ? OptionalLong.of(in.takeSigned()) : OptionalLong.empty();
    return new Answer(from, to, lineage, inTerm, preVote, granted, logComplete, term, shardTime);
  }

  private static void writeVoteRequest(VoteRequest voteRequest, ByteWriter out) {
    out.putNodeId(voteRequest.candidate());
    out.putVarint(voteRequest.term());
    out.putVarint(voteRequest.lastTerm());
    out.putVarint(voteRequest.lastIndex());
    out.putBoolean(voteRequest.transfer());
  }

  private static VoteRequest readVoteRequest(ByteReader in) {
    return new VoteRequest(
        in.takeNodeId(),
        EntryCodec.takeTerm(in),
        EntryCodec.takeTerm(in),
        EntryCodec.takeIndex(in),
        in.takeBoolean());
  }
}
