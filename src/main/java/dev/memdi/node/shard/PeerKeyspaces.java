package dev.memdi.node.shard;

import dev.memdi.api.Bytes;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.node.parts.EventContext;
import dev.memdi.node.parts.NodeParts;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/**
 * Gets the list of keyspaces from another node, if this one has started empty and the catalog does
 * not answer. With {@code shards = auto}, it could otherwise serve no key. The list may be
 * outdated, like a cached catalog on disk.
 */
public final class PeerKeyspaces {
  public sealed interface Event {}

  private record Ask() implements Event {}

  private record Answered(Collection<Bytes> lists) implements Event {}

  /** A catalog with a majority elects its leader sooner. */
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private final EventContext<?, Event> events;
  private final NodeKeyspaces keyspaces;
  private final Peers peers;
  private boolean hasCatalog;

  public PeerKeyspaces(
      EventContext<?, Event> events, NodeParts parts, NodeKeyspaces keyspaces, Peers peers) {
    this.events = events;
    this.keyspaces = keyspaces;
    this.peers = peers;
    // The list of a node without data may be that of a cluster that has since restarted empty.
    if (parts.settings().node().holdsData()) {
      peers.serve(PeerNote.Topic.KEYSPACES, (_, _) -> encode(keyspaces.received()));
    }
    if (!parts.settings().cluster().autoShards().isEmpty() && isNeeded()) {
      events.tellAfter(INTERVAL, new Ask());
    }
  }

  private static Bytes encode(CreatedKeyspaces list) {
    return list.isEmpty() ? Bytes.EMPTY : Bytes.utf8(list.toString());
  }

  public void catalogChanged(ClusterCatalog catalog) {
    hasCatalog |= catalog.isKnown();
  }

  private boolean isNeeded() {
    return !hasCatalog && keyspaces.hasNoList();
  }

  /** Returns the list that this node should follow, once it has one. */
  public Optional<CreatedKeyspaces> on(Event event) {
    if (!isNeeded()) {
      return Optional.empty();
    }
    return switch (event) {
      case Ask _ -> {
        peers.ask(
            new PeerNote(PeerNote.Topic.KEYSPACES, 0, 0, Bytes.EMPTY),
            answers -> events.tell(new Answered(answers.values())));
        events.tellAfter(INTERVAL, event);
        yield Optional.empty();
      }
      case Answered(var lists) ->
          lists.stream()
              .filter(list -> !list.isEmpty())
              .map(list -> CreatedKeyspaces.parse(list.utf8()))
              .max(Comparator.comparingInt(CreatedKeyspaces::next));
    };
  }
}
