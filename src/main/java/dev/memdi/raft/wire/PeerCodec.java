package dev.memdi.raft.wire;

import dev.memdi.api.NodeId;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.StatusCodec;
import dev.memdi.raft.core.log.Peer;

/** Encodes incarnations and their addresses. */
final class PeerCodec {
  private PeerCodec() {}

  static void writeNode(NodeId node, ByteWriter out) {
    StatusCodec.writeNodeId(node, out);
  }

  static NodeId readNode(ByteReader in) {
    return StatusCodec.readNodeId(in);
  }

  static void write(Peer peer, ByteWriter out) {
    writeNode(peer.id(), out);
    out.putText(peer.address());
  }

  static Peer read(ByteReader in) {
    return new Peer(readNode(in), in.takeText());
  }
}
