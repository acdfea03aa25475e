package dev.memdi.raft.core.log;

import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;

/**
 * The end of a committed entry. The index alone does not name one history: after an accepted loss
 * it may have another term, and in a shard that was created again another lineage.
 */
public record LogPosition(long lineage, long index, long term) {
  /** No log has this position, since no entry has the term 0. */
  public static final LogPosition NOWHERE = new LogPosition(0, Long.MAX_VALUE, 0);

  /** The position after a later entry of the same log. */
  public LogPosition after(Entry entry) {
    return new LogPosition(lineage, entry.last(), entry.term());
  }

  public void write(ByteWriter out) {
    out.putLong(lineage);
    out.putVarint(index);
    out.putVarint(term);
  }

  public static LogPosition read(ByteReader in) {
    return new LogPosition(
        in.takeLong(),
        in.takeUpTo(Long.MAX_VALUE, "an index"),
        in.takeUpTo(Long.MAX_VALUE, "a term"));
  }
}
