package dev.memdi.store.transaction;

import dev.memdi.api.Bytes;
import java.util.List;
import java.util.SortedMap;

/**
 * A committed batch. Its home keeps it until the next one, for a coordinator that takes over.
 *
 * @param index that of its {@link CommitMessage.Commit}
 * @param effects the encoded {@link ShardEffects} for each other shard that it has locked
 * @param provisional its answers that lack revisions
 */
public record CommitDecision(
    BatchId id, long index, SortedMap<Integer, Bytes> effects, List<BatchAnswer> provisional) {}
