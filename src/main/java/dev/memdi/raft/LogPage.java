package dev.memdi.raft;

import dev.memdi.raft.core.log.Entry;
import java.util.List;

/** A leader's answer to {@link Replicator.ReadLog}. It has entries only if the log continues. */
public record LogPage(Status status, List<Entry> entries) implements RemoteMessage {
  /** The order of the constants is part of the wire format. */
  public enum Status {
    /** The leader has no further committed entry. */
    COMPLETE,
    /** More entries may be committed. */
    MORE,
    /** The log lacks the position: it was compacted, or belongs to another history. */
    GAP,
    /** No leader has answered. */
    SILENT
  }

  public LogPage {
    entries = List.copyOf(entries);
  }

  public static LogPage of(Status status) {
    return new LogPage(status, List.of());
  }

  /** The approximate size of the entries. */
  public long bytes() {
    return Entry.totalBytes(entries);
  }
}
