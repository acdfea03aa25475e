package dev.memdi.raft.environment;

import dev.memdi.api.Bytes;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.Peers;
import java.util.Map;
import java.util.TreeMap;

/**
 * Knows which replicas in the cluster have a search index that is being built or has failed. It is
 * a hint for the choice of leaders, and no result depends on it. Thread-safe.
 */
public final class UnreadyIndexes implements Peers.StatefulService {
  private final Map<NodeId, Map<Integer, Integer>> countsByShard = new TreeMap<>();
  private Peers peers = Peers.none();

  public synchronized void shareWith(Peers others) {
    peers = others;
    peers.serve(PeerNote.Topic.UNREADY_INDEXES, this);
  }

  /** Adds 1 or -1 to the count of this node's replica. */
  public synchronized void count(int shard, int change) {
    int count = of(peers.self()).merge(shard, change, Integer::sum);
    if (count == 0 || count == change) {
      peers.nodes().forEach(node -> send(node, shard, count));
    }
    of(peers.self()).remove(shard, 0);
  }

  /** Compares names, since a replica may have another identity than its node's process. */
  public synchronized boolean has(int shard, NodeId replica) {
    return countsByShard.entrySet().stream()
        .anyMatch(
            it -> it.getKey().name().equals(replica.name()) && it.getValue().containsKey(shard));
  }

  @Override
  public synchronized Bytes handle(NodeId from, PeerNote note) {
    of(from).compute((int) note.number(), (_, _) -> note.kind() == 0 ? null : 1);
    return Bytes.EMPTY;
  }

  @Override
  public synchronized void greet(NodeId node) {
    of(peers.self()).forEach((shard, count) -> send(node, shard, count));
  }

  @Override
  public synchronized void forget(NodeId node) {
    countsByShard.remove(node);
  }

  private Map<Integer, Integer> of(NodeId node) {
    return countsByShard.computeIfAbsent(node, _ -> new TreeMap<>());
  }

  private void send(NodeId to, int shard, int count) {
    int kind = Math.min(count, 1);
    peers.sendState(to, new PeerNote(PeerNote.Topic.UNREADY_INDEXES, kind, shard, Bytes.EMPTY));
  }
}
