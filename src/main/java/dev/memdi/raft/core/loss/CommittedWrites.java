package dev.memdi.raft.core.loss;

import dev.memdi.api.codec.LoggedCommand;
import dev.memdi.raft.core.log.Entry;
import java.util.HashMap;
import java.util.HashSet;

/** Finds in committed entries which of the removed writes are safe and which are lost. */
final class CommittedWrites {
  /**
   * In milliseconds of shard time. A request takes at most a minute, and its edge never retries a
   * write after that. The time comes from the log's timestamps and not from a clock, because a
   * replica that is cut off does not see retried writes.
   */
  static final long RETRIED_WITHIN = 120_000;

  private final HashSet<RemovedWrite.Id> writes = new HashSet<>();
  private final HashMap<Long, Long> floors = new HashMap<>(); // by the edge's incarnation
  private final long stamp;

  CommittedWrites(Entry entry) {
    this.stamp = entry.stamp();
    entry.forEachCommand(this::add);
  }

  private void add(LoggedCommand command) {
    switch (command) {
      case LoggedCommand.Client client -> {
        long floor = floors.merge(client.incarnation(), client.floor(), Math::max);
        if (client.sequence() >= floor) { // otherwise it is not applied
          writes.add(RemovedWrite.Id.of(client));
        }
      }
      case LoggedCommand.Forget(long incarnation) -> floors.put(incarnation, Long.MAX_VALUE);
      case LoggedCommand.Expire _, LoggedCommand.Evict _ -> {}
    }
  }

  boolean holds(RemovedWrite.Id id) {
    return writes.contains(id);
  }

  /** Whether that write will not be sent again. */
  boolean givesUp(RemovedWrite write) {
    return write.id().sequence() < floors.getOrDefault(write.id().incarnation(), Long.MIN_VALUE)
        || stamp > write.stamp() + RETRIED_WITHIN;
  }
}
