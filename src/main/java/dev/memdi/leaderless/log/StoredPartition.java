package dev.memdi.leaderless.log;

import dev.memdi.durable.DurableLog;
import dev.memdi.durable.IncompleteLogException;
import dev.memdi.leaderless.core.StoredChange;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** The changes in a partition's log since its last snapshot, while the log is read. */
public final class StoredPartition {
  static final DurableLog.Fold<PartitionEvent, StoredPartition> FOLD =
      new DurableLog.Fold<>() {
        @Override
        public StoredPartition empty() {
          return new StoredPartition();
        }

        @Override
        public StoredPartition apply(StoredPartition stored, PartitionEvent event) {
          if (resetsState(event)) {
            StoredPartition begun = new StoredPartition();
            begun.hasBegun = true;
            return begun;
          }
          if (!stored.hasBegun) {
            throw new IncompleteLogException(
                "the log is incomplete", new IllegalStateException("its snapshot is missing"));
          }
          stored.add(event);
          return stored;
        }

        @Override
        public boolean resetsState(PartitionEvent event) {
          return !(event instanceof PartitionEvent.Encoded)
              && event.change() instanceof StoredChange.Begun;
        }

        @Override
        public StoredPartition head(Object head) {
          StoredPartition stored = new StoredPartition();
          stored.hasBegun = true;
          return apply(stored, (PartitionEvent) head);
        }
      };

  private final Deque<PartitionEvent> changes = new ArrayDeque<>();
  private boolean hasBegun;
  private StoredChange.Complete complete = StoredChange.Complete.NOT;
  private long bytes;

  private void add(PartitionEvent event) {
    if (event instanceof PartitionEvent.Encoded encoded) {
      changes.add(event);
      bytes += encoded.bytes().length();
    } else if (event.change() instanceof StoredChange.Complete latest) {
      complete = latest;
    } else {
      changes.add(event);
      bytes += event.change().bytes();
    }
  }

  /** Whether there is a log at all. */
  public boolean hasBegun() {
    return hasBegun;
  }

  /** The approximate size of the changes. */
  long bytes() {
    return bytes;
  }

  /** The number of changes that were not taken yet. */
  int left() {
    return changes.size();
  }

  /** Takes the next change of keys. Empty if that was all. */
  public Optional<StoredChange> next() {
    return Optional.ofNullable(changes.poll()).map(PartitionEvent::change);
  }

  /** Whether the log is complete, according to its last note. */
  public StoredChange.Complete complete() {
    return complete;
  }
}
