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
import java.util.stream.Stream;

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

  private final Peers peers;
  private boolean hasCatalog;

  public PeerKeyspaces(
      EventContext<?, Event> events, NodeParts parts, NodeKeyspaces keyspaces, Peers peers) {
    this.events = events;
    this.peers = peers;
    // The list of a node without data may be that of a cluster that has since restarted empty.
    if (parts.settings().node().holdsData()) {
      peers.serve(PeerNote.Topic.KEYSPACES, (_, _) -> encode(keyspaces.followedList()));
    }
    if (!parts.settings().cluster().autoShards().isEmpty() && keyspaces.hasNoList()) {
      events.tellAfter(INTERVAL, new Ask());
    }
  }

  /**
   * Only a resharded list is needed, and only that is restored to a catalog that restarts empty.
   */
  private static Bytes encode(Optional<CreatedKeyspaces> list) {
    return Bytes.utf8(list.filter(CreatedKeyspaces::isResharded).map(Object::toString).orElse(""));
  }

  private static Stream<CreatedKeyspaces> decode(Bytes answer) {
    try {
      return Stream.of(CreatedKeyspaces.parse(answer.utf8()));
    } catch (IllegalArgumentException _) {
      return Stream.empty(); // no list, or that of a later release
    }
  }

  /** Grows with each switch, which uses no new shard numbers. */
  private static long switches(CreatedKeyspaces list) {
    return list.generations().values().stream().mapToLong(it -> it.serving().first()).sum();
  }

  public void catalogChanged(ClusterCatalog catalog) {
    hasCatalog |= catalog.isKnown();
  }

  /** Returns the list that this node should follow, if the event brings one. */
  public Optional<CreatedKeyspaces> on(Event event) {
    if (hasCatalog) {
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
      case Answered(var lists) -> latest(lists);
    };
  }

  static Optional<CreatedKeyspaces> latest(Collection<Bytes> lists) {
    return lists.stream()
        .flatMap(PeerKeyspaces::decode)
        .max(
            Comparator.comparingInt(CreatedKeyspaces::next)
                .thenComparingLong(PeerKeyspaces::switches));
  }
}
