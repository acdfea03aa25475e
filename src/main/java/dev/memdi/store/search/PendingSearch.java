package dev.memdi.store.search;

import dev.memdi.search.StoredIndex;
import dev.memdi.search.shard.IndexAnswer;
import dev.memdi.search.shard.IndexRequest;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A request that the store has admitted, on its way through an indexer.
 *
 * @param stored the definition at its admission
 * @param done is called once, on any thread: with null if the index was closed before it answered
 */
public record PendingSearch(
    IndexRequest request,
    StoredIndex stored,
    long arrivedNanos,
    Consumer<@Nullable IndexAnswer> done) {

  boolean isInfo() {
    return request.body() instanceof IndexRequest.Info;
  }

  boolean isLate(long now) {
    return Duration.ofNanos(now - arrivedNanos).compareTo(request.timeout()) > 0;
  }
}
