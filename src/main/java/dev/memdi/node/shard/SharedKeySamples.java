package dev.memdi.node.shard;

import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.store.capacity.KeySamples;
import dev.memdi.store.eviction.KeySample;

/** Sends the {@link KeySamples} of this node's leaders to the other nodes, and takes theirs. */
final class SharedKeySamples {
  private SharedKeySamples() {}

  static void share(KeySamples samples, Peers peers, Clock clock) {
    samples.sendBy((shard, sample) -> {
      var note = new PeerNote(PeerNote.Topic.EVICTION, 0, shard, Bytes.EMPTY, sample.toBytes());
      // a silent node would get a long queue of outdated samples
      peers.nodes().stream().filter(peers::answers).forEach(node -> peers.send(node, note));
    });
    peers.serve(
        PeerNote.Topic.EVICTION,
        (_, note) -> {
          samples.put((int) note.number(), KeySample.read(note.body()), clock.nanos() / 1_000_000);
          return Bytes.EMPTY;
        });
  }
}
