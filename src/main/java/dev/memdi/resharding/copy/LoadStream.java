package dev.memdi.resharding.copy;

import dev.memdi.api.resharding.ReshardingMessage;
import dev.memdi.store.load.LoadPage;

/**
 * The loads from one old shard to one new shard. One load is in flight while the next page fills,
 * since a session may reorder the writes that it retries.
 */
final class LoadStream {
  /**
   * The last load that the new shard has applied: its number, and an index at or after its entry.
   */
  record Position(long number, long index, long shift) {}

  private final ShardCalls shards;
  private final int source;
  private final int target;
  private final LoadPage page;
  private Position applied;
  private int bytesInFlight;

  /** Creates a stream to a shard that was loading at that index. */
  LoadStream(ShardCalls shards, int source, int target, LoadPage page, long index, long shift) {
    this.shards = shards;
    this.source = source;
    this.target = target;
    this.page = page;
    this.applied = new Position(0, index, shift);
  }

  Position applied() {
    return applied;
  }

  int unsentBytes() {
    return page.size();
  }

  long heldBytes() {
    return (long) bytesInFlight + page.size();
  }

  boolean isInFlight() {
    return bytesInFlight > 0;
  }

  /** Sends the page if it has at least {@code minBytes}, and no load is in flight. */
  void send(int minBytes, Runnable whenApplied) {
    if (bytesInFlight > 0 || page.size() < minBytes) {
      return;
    }
    bytesInFlight = page.size();
    long number = applied.number() + 1;
    shards.send(
        target,
        new ReshardingMessage.Load(source, number, page.take()).operation(),
        status -> {
          bytesInFlight = 0;
          applied = new Position(number, status.appliedIndex(), applied.shift());
          whenApplied.run();
        });
  }
}
