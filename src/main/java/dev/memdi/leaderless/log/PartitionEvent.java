package dev.memdi.leaderless.log;

import dev.memdi.api.Bytes;
import dev.memdi.durable.journal.Unforced;
import dev.memdi.leaderless.core.StoredChange;
import java.util.function.Function;

/** A change of a partition in its log. */
public sealed interface PartitionEvent {
  StoredChange change();

  /** It is fsynced before it is confirmed, with all changes before it. */
  record Forced(StoredChange change) implements PartitionEvent {}

  /**
   * A change of keys, as a log has it. It is decoded when the partition takes it in: all changes of
   * a log together would take much more memory.
   */
  record Encoded(Bytes bytes, Function<Bytes, StoredChange> decoder) implements PartitionEvent {
    @Override
    public StoredChange change() {
      return decoder.apply(bytes);
    }
  }

  /** It may be fsynced after it is confirmed. */
  record MayWait(StoredChange change) implements PartitionEvent, Unforced {}
}
