package dev.memdi.store.search;

import dev.memdi.api.Clock;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.search.index.IndexFactory;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/**
 * The node's services for the search indexes of one replica.
 *
 * @param generation the shards of the keyspace to which this one belongs
 * @param startedAt the epoch milliseconds at which the replica started
 * @param unready receives each change of the number of indexes that can't answer at once
 * @param status receives a thread-safe source of the indexes' states whenever their set changes
 */
public record IndexHost(
    String node,
    ShardGeneration generation,
    int shard,
    Clock clock,
    long startedAt,
    SearchRules rules,
    IndexFactory factory,
    IndexMemory memory,
    IntConsumer unready,
    Consumer<Supplier<List<IndexStatus>>> status) {}
