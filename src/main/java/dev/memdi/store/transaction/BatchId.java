package dev.memdi.store.transaction;

import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;

/**
 * Names one attempt to commit a batch of requests.
 *
 * @param home the shard of its coordinator, counted within the keyspace
 * @param epoch what the coordinator's {@link CommitMessage.Begin} has returned
 * @param count grows with each attempt of an epoch
 */
public record BatchId(int home, long epoch, long count) {
  /** Whether this is a later batch of the same home. */
  public boolean isAfter(BatchId other) {
    return home == other.home && (epoch == other.epoch ? count > other.count : epoch > other.epoch);
  }

  public BatchId previous() {
    return new BatchId(home, epoch, count - 1);
  }

  void write(ByteWriter out) {
    out.putVarint(home);
    out.putVarint(epoch);
    out.putVarint(count);
  }

  static BatchId read(ByteReader in) {
    return new BatchId(in.takeShard(), in.takeVarint(), in.takeVarint());
  }
}
