package dev.memdi.raft;

import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.core.log.LogPosition;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * Gives a leader's committed entries to archivers. It remembers how far each has read, so that
 * compaction spares its next entries while there is free memory. No write waits for a reader.
 */
final class LogReaders {
  private static final int MAX_READERS = 4;

  /** Long enough for an archiver to restart. */
  private static final long PATIENCE_NANOS = Duration.ofSeconds(30).toNanos();

  private record Progress(long index, long askedAt) {}

  private final long lineage;
  private final SequencedMap<Long, Progress> readers = new LinkedHashMap<>();

  LogReaders(long lineage) {
    this.lineage = lineage;
  }

  LogPage read(Replicator.ReadLog request, RaftCore core, long now) {
    Log log = core.log();
    LogPosition after = request.after();
    boolean continues = after.lineage() == lineage && core.rules().continuesAt(log, after);
    // after a gap, the reader begins again at a snapshot that it has yet to open
    readers.putLast(request.reader(), new Progress(continues ? after.index() : core.commit(), now));
    if (readers.size() > MAX_READERS) {
      readers.pollFirstEntry();
    }
    if (!continues) {
      return LogPage.of(LogPage.Status.GAP);
    }
    long end = core.rules().endForReaders(log, core.commit());
    List<Entry> entries =
        log.entriesFrom(after.index() + 1, request.maxBytes()).stream()
            .takeWhile(entry -> entry.last() <= end)
            .toList();
    long reached = entries.isEmpty() ? after.index() : entries.getLast().last();
    boolean knowsCommit = log.holds(end) && log.termAt(end) == core.term();
    return new LogPage(
        reached >= end && knowsCommit ? LogPage.Status.COMPLETE : LogPage.Status.MORE, entries);
  }

  /**
   * The index after which entries are kept for readers.
   *
   * @param maxBytes that may wait behind a reader's next entry, which may be larger by itself
   */
  long neededAfter(Log log, long now, long maxBytes) {
    if (readers.isEmpty()) {
      return Long.MAX_VALUE;
    }
    readers.values().removeIf(reader -> now - reader.askedAt > PATIENCE_NANOS);
    long needed = Long.MAX_VALUE;
    for (Progress reader : readers.values()) {
      if (reader.index >= log.baseIndex() && log.bytesAfter(reader.index + 1) <= maxBytes) {
        needed = Math.min(needed, reader.index);
      }
    }
    return needed;
  }
}
