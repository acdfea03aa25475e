package dev.memdi.node.shard;

import com.typesafe.config.Config;
import dev.memdi.api.Keyspace;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.config.Settings;
import dev.memdi.memory.HeapGuard;
import dev.memdi.node.parts.NodeParts;
import dev.memdi.raft.environment.UnreadyIndexes;
import dev.memdi.search.index.IndexFactory;
import dev.memdi.store.StoreListener;
import dev.memdi.store.search.IndexHost;
import dev.memdi.store.search.IndexMemory;
import java.nio.file.Path;

/** What the search indexes of a node's replicas share. */
final class NodeIndexes {
  final UnreadyIndexes unready;
  private final NodeParts parts;
  private final IndexMemory memory;
  private final IndexFactory inHeap;
  private final IndexFactory besideEngine;

  NodeIndexes(NodeParts parts, Peers peers, HeapGuard guard, Config ofSystem) {
    this.unready = parts.board().unreadyIndexes();
    unready.shareWith(peers);
    this.parts = parts;
    // With an executor that is not Pekko's, as in the simulator, indexes use no threads or files.
    boolean isSerial = !ofSystem.getString(Settings.INDEXERS + ".executor").endsWith("-executor");
    Path data =
        isSerial || !parts.settings().storesOnDisk()
            ? null
            : Path.of(parts.settings().node().storage().data());
    var oversized =
        new OversizedIndexes(
            peers,
            data == null ? null : data.resolve("search-oversized"),
            Thread::startVirtualThread);
    peers.serve(PeerNote.Topic.OVERSIZED_INDEXES, oversized);
    this.memory = new IndexMemory(parts.memory(), oversized);
    guard.relievedBy(memory::shedLargest);
    this.inHeap = isSerial ? IndexFactory.serial() : IndexFactory.inMemory();
    this.besideEngine =
        data == null ? inHeap : IndexFactory.inDirectory(data.resolve("search-scratch"));
  }

  IndexHost host(Keyspace keyspace, int shard, boolean hasEngine, StoreListener listener) {
    return new IndexHost(
        parts.self().id().name(),
        ShardGeneration.of(keyspace),
        shard,
        parts.clock(),
        parts.clock().epochMillis(),
        parts.storeRules(),
        hasEngine ? besideEngine : inHeap,
        memory,
        change -> unready.count(shard, change),
        listener::indexing);
  }
}
