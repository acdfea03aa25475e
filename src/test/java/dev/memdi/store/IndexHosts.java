package dev.memdi.store;

import dev.memdi.api.Clock;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.node.shard.OversizedIndexes;
import dev.memdi.search.index.IndexFactory;
import dev.memdi.store.capacity.DataMemory;
import dev.memdi.store.search.IndexHost;
import dev.memdi.store.search.IndexMemory;
import dev.memdi.store.search.SearchRules;

/** Hosts of search indexes for stores outside a node. */
public final class IndexHosts {
  private IndexHosts() {}

  public static IndexHost unused(Clock clock) {
    return new IndexHost(
        "a",
        new ShardGeneration(0, 1),
        0,
        clock,
        0,
        SearchRules.SOUND,
        IndexFactory.serial(),
        new IndexMemory(new DataMemory(0), new OversizedIndexes(Peers.none(), null, Runnable::run)),
        _ -> {},
        _ -> {});
  }
}
