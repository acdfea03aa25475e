package dev.memdi.raft.wire;

import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.raft.core.log.Peer;

/** Encodes an incarnation with its address. */
final class PeerCodec {
  private PeerCodec() {}

  static void write(Peer peer, ByteWriter out) {
    out.putNodeId(peer.id());
    out.putText(peer.address());
  }

  static Peer read(ByteReader in) {
    return new Peer(in.takeNodeId(), in.takeText());
  }
}
