package dev.memdi.raft.wire;

import dev.memdi.api.NodeId;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.StatusCodec;
import dev.memdi.raft.core.log.Peer;
import java.util.ArrayList;
import java.util.List;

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

  static void writeAll(List<Peer> peers, ByteWriter out) {
    out.putVarint(peers.size());
    for (Peer peer : peers) {
      write(peer, out);
    }
  }

  static List<Peer> readAll(ByteReader in) {
    int count = in.takeCount("peers");
    List<Peer> peers = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      peers.add(read(in));
    }
    return peers;
  }
}
