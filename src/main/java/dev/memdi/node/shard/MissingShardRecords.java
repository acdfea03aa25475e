package dev.memdi.node.shard;

import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Keyspace;
import dev.memdi.api.NodeId;
import dev.memdi.api.Operation;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.config.ClusterSettings;
import dev.memdi.node.parts.EventContext;
import dev.memdi.node.parts.NodeParts;
import dev.memdi.routing.Router;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Writes the records of generations without which empty nodes can't serve: the first record of a
 * keyspace with {@code shards = auto}, and all records if the catalog has restarted empty.
 *
 * <p>Any node may write them. The writes are conditional, so all nodes follow the first one.
 */
public final class MissingShardRecords {
  public sealed interface Event {}

  private record Voted(Keyspace keyspace, ClusterCatalog catalog, Map<NodeId, Bytes> answers)
      implements Event {}

  /** Another node has found no keyspaces in the catalog. */
  private record FoundEmpty() implements Event {}

  private record Written() implements Event {}

  private record TryAgain() implements Event {}

  private static final long FIRST_PAUSE_MILLIS = 10;
  private static final long MAX_PAUSE_MILLIS = 1_000;

  private final EventContext<?, Event> events;
  private final NodeParts parts;
  private final ClusterSettings settings;
  private final NodeKeyspaces keyspaces;
  private final Peers peers;
  private final Router router;
  private ClusterView view = ClusterView.EMPTY;
  private ClusterCatalog catalog = ClusterCatalog.NONE;
  private long pauseMillis = FIRST_PAUSE_MILLIS;
  private boolean isBusy;

  /**
   * @param router of the catalog's keyspace
   */
  public MissingShardRecords(
      EventContext<?, Event> events,
      NodeParts parts,
      NodeKeyspaces keyspaces,
      Peers peers,
      Router router) {
    this.events = events;
    this.parts = parts;
    this.settings = parts.settings().cluster();
    this.keyspaces = keyspaces;
    this.peers = peers;
    this.router = router;
    peers.serve(
        PeerNote.Topic.INITIAL_SHARDS,
        (_, note) -> {
          if (note.name().isEmpty()) {
            events.tell(new FoundEmpty());
          }
          return keyspaces.vote((int) note.number(), note.name().utf8()).toBytes();
        });
  }

  public void viewChanged(ClusterView changed) {
    view = changed;
    pauseMillis = FIRST_PAUSE_MILLIS;
  }

  public void catalogChanged(ClusterCatalog changed) {
    catalog = changed;
    pauseMillis = FIRST_PAUSE_MILLIS;
    next();
  }

  public void on(Event event) {
    switch (event) {
      case Voted voted -> count(voted);
      case FoundEmpty _ -> restoreAtOnce();
      case Written _ -> pause();
      case TryAgain _ -> {
        isBusy = false;
        next();
      }
    }
  }

  private void next() {
    if (isBusy) {
      return;
    }
    CreatedKeyspaces listed = catalog.keyspaces();
    Optional<CreatedKeyspaces> lost = keyspaces.lostBy(listed.origin());
    if (lost.isEmpty()) {
      settings.keyspaces().inOrder().stream()
          .filter(keyspace -> ShardedKeyspace.mayBeginWithOneShard(parts, keyspace))
          .filter(keyspace -> !listed.generations().containsKey(keyspace.first()))
          .findFirst()
          .ifPresent(keyspace -> ask(keyspace, listed.origin()));
    } else if (catalog.has(parts.self().id())) { // so it is no outdated cache
      restore(lost.get(), listed);
    }
  }

  private void ask(Keyspace keyspace, String origin) {
    isBusy = true;
    ClusterCatalog asked = catalog;
    peers.ask(
        new PeerNote(PeerNote.Topic.INITIAL_SHARDS, 0, keyspace.first(), Bytes.utf8(origin)),
        answers -> events.tell(new Voted(keyspace, asked, answers)));
  }

  private void count(Voted voted) {
    NodeId self = parts.self().id();
    CreatedKeyspaces listed = voted.catalog.keyspaces();
    Map<NodeId, ShardVote> votes = new TreeMap<>();
    voted.answers.forEach((node, answer) -> votes.put(node, ShardVote.of(answer)));
    votes.put(self, keyspaces.vote(voted.keyspace.first(), listed.origin()));
    ShardVote.decide(voted.keyspace, votes, view, settings.expect(), listed.next())
        .ifPresentOrElse(
            record -> write(voted.catalog.setShards(record, self, List.of())), this::pause);
  }

  /**
   * The others wait because of this node's veto, while its own cache may lag for many seconds: it
   * first polls each dead replica. The write fails unless the catalog is empty.
   */
  private void restoreAtOnce() {
    keyspaces
        .lostBy("")
        .filter(lost -> !isBusy && othersWait(lost))
        .ifPresent(lost -> write(ClusterCatalog.NONE.restoring(lost)));
  }

  /**
   * A catalog in memory restarts empty if all its voters do. A surviving node with data keeps these
   * from bootstrapping the configured shards. Without data it can't, unless they await the catalog.
   */
  private boolean othersWait(CreatedKeyspaces lost) {
    return parts.settings().node().holdsData()
        || settings.keyspaces().inOrder().stream()
            .filter(keyspace -> lost.shardsOf(keyspace).isResharded())
            .allMatch(keyspace -> ShardedKeyspace.mayBeginWithOneShard(parts, keyspace));
  }

  private void restore(CreatedKeyspaces lost, CreatedKeyspaces listed) {
    if (listed.isEmpty() && othersWait(lost)) {
      write(catalog.restoring(lost));
    } else if (!parts.settings().node().holdsData()) {
      isBusy = true;
      parts
          .membership()
          .stopAsUnfit(
              "the nodes with data have restarted empty, and have other shards now: restart this node");
    }
  }

  private void write(Operation.Write write) {
    isBusy = true;
    router.submit(ClusterCatalog.request(write), _ -> events.tell(new Written()));
  }

  private void pause() {
    events.tellAfter(Duration.ofMillis(pauseMillis), new TryAgain());
    pauseMillis = Math.min(2 * pauseMillis, MAX_PAUSE_MILLIS);
  }
}
