package dev.memdi.routing.command;

import dev.memdi.api.Bytes;
import dev.memdi.api.NodeId;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.command.scan.CursorNumbers;
import dev.memdi.command.scan.Cursors;
import dev.memdi.config.PerSystem;
import java.util.List;
import java.util.TreeSet;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The scan cursors of a node's connections and scripts. Cursors are replicated to every node, so a
 * script needs no remote lookup, and a cursor survives the failure of its node.
 */
public final class NodeCursors {
  /** Holds about 30,000 cursors with short names. */
  private static final int BYTES = 4 << 20;

  /** The indexes in this list are part of the wire format. */
  private static final List<Cursors.Cache> CACHES =
      List.of(Cursors.Cache.KEYS, Cursors.Cache.ELEMENTS, Cursors.Cache.USED);

  private static final PerSystem<Cursors> INSTANCE = new PerSystem<>(_ -> new Cursors(BYTES));

  private NodeCursors() {}

  public static Cursors of(ActorSystem<?> system) {
    return INSTANCE.of(system);
  }

  /** Sends each change of the cursors to the other nodes, and takes theirs. */
  public static void share(Cursors cursors, Peers peers) {
    cursors.divide(() -> shareOf(peers));
    cursors.listen(entry -> peers.sendToAll(note(entry)));
    peers.serve(
        PeerNote.Topic.CURSORS,
        new Peers.StatefulService() {
          @Override
          public Bytes handle(NodeId from, PeerNote note) {
            // Nodes of release 0.6.0 send no number of pages, and ignore it.
            long pages = note.body().isEmpty() ? 0 : new ByteReader(note.body()).takeVarint();
            Cursors.Place place = new Cursors.Place(note.name(), pages);
            cursors.copy(new Cursors.Entry(CACHES.get(note.kind()), note.number(), place));
            return Bytes.EMPTY;
          }

          @Override
          public void greet(NodeId node) {
            cursors.entries().forEach(entry -> peers.sendState(node, note(entry)));
          }

          @Override
          public void forget(NodeId node) {}
        });
  }

  /** By names, so that a restarted node has the same share. */
  private static CursorNumbers.Share shareOf(Peers peers) {
    TreeSet<String> names = new TreeSet<>(List.of(peers.self().name()));
    peers.nodes().forEach(node -> names.add(node.name()));
    return new CursorNumbers.Share(names.headSet(peers.self().name()).size(), names.size());
  }

  private static PeerNote note(Cursors.Entry entry) {
    Bytes pages = ByteWriter.encode(out -> out.putVarint(entry.place().pages()));
    int kind = CACHES.indexOf(entry.cache());
    return new PeerNote(PeerNote.Topic.CURSORS, kind, entry.number(), entry.place().name(), pages);
  }
}
