package dev.memdi.raft.storage;

import dev.memdi.durable.DurableLog;
import dev.memdi.durable.journal.RetainedSegments;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.DurableState;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Log;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The entries that a replica has written since it started, and that are still on its disk. They are
 * read in pages, from one mark to the next. A mark goes when its entry is replaced, so the events
 * of a page add up to entries that the log still has, whatever they removed in between.
 */
public final class WrittenLog {
  /** The end of the log after that many events, with that many bytes of entries. */
  private record Mark(long index, long term, long events, long bytes) {}

  private final Consumer<DurableLog.Command<LogEvent>> log;
  private final RetainedSegments retained;
  private final long pageBytes;
  private final TreeMap<Long, Mark> marks = new TreeMap<>();
  private long events;
  private long bytes;
  private long pageEndsAt; // the last mark moves on until there are that many bytes
  private long replaced; // the events that the latest snapshot replaces
  private long neededAfter = Long.MAX_VALUE;
  private long keptAfter = Long.MAX_VALUE; // in events

  WrittenLog(
      Consumer<DurableLog.Command<LogEvent>> log,
      RetainedSegments retained,
      Log recovered,
      long pageBytes) {
    this.retained = retained;
    this.log = log;
    this.pageBytes = pageBytes;
    marks.put(recovered.lastIndex(), new Mark(recovered.lastIndex(), recovered.lastTerm(), 0, 0));
  }

  /** Call it before the log gets that batch. */
  void writes(WriteAhead.Batch batch) {
    if (bytes < pageEndsAt) {
      marks.pollLastEntry();
    } else {
      pageEndsAt = bytes + pageBytes;
    }
    for (DurableChange change : batch.changes()) {
      if (change instanceof DurableChange.TailRemoved removed) {
        marks.tailMap(removed.from()).clear();
      } else if (change instanceof DurableChange.EntriesAppended appended) {
        bytes += Entry.totalBytes(appended.entries());
      }
    }
    if (batch.rewrite() || batch.awaited()) {
      marks.clear();
    }
    long after = events + batch.changes().size();
    boolean replaces = batch.rewrite() || batch.snapshot().isPresent();
    if (replaces || marks.isEmpty() || marks.containsKey(batch.lastIndex())) {
      pageEndsAt = 0;
    }
    marks.put(batch.lastIndex(), new Mark(batch.lastIndex(), batch.lastTerm(), after, bytes));
    if (replaces) {
      replaced = after;
      keepAfter(neededAfter);
    }
    events = after;
  }

  /** The replica's own snapshots delete no entries after this index. */
  public void keepAfter(long index) {
    neededAfter = index;
    while (marks.size() > 1 && oldest() < replaced && marks.higherKey(after()) <= index) {
      marks.pollFirstEntry();
    }
    long kept = oldest() < replaced ? oldest() : Long.MAX_VALUE;
    if (kept != keptAfter) {
      keptAfter = kept;
      retained.settled(); // or the kept events would cause another snapshot
      log.accept(
          new DurableLog.Keep<>(
              isKeeping() ? OptionalLong.of(events - kept) : OptionalLong.empty()));
    }
  }

  /** Whether there are entries on disk only because a member needs them. */
  boolean isKeeping() {
    return keptAfter != Long.MAX_VALUE;
  }

  private long oldest() {
    return marks.isEmpty() ? Long.MAX_VALUE : marks.firstEntry().getValue().events;
  }

  /** The entries after this index can be read, or will be once they are written. */
  public long after() {
    return marks.isEmpty() ? Long.MAX_VALUE : marks.firstKey();
  }

  /** The size of the whole pages after an index. */
  public long bytesAfter(long index) {
    Map.Entry<Long, Mark> next = marks.ceilingEntry(index);
    return next == null ? 0 : bytes - next.getValue().bytes;
  }

  /** The events since the page of an index began. */
  public long eventsAfter(long index) {
    Map.Entry<Long, Mark> start = marks.floorEntry(index);
    return start == null ? events : events - start.getValue().events;
  }

  /**
   * Reads the page with the entry after that index. Returns false if that is not written yet.
   *
   * @param reader is called on any thread; without a page if that can't be read
   */
  public boolean read(long index, Consumer<Optional<Log>> reader) {
    Map.Entry<Long, Mark> from = marks.floorEntry(index);
    Map.Entry<Long, Mark> to = marks.higherEntry(index);
    if (from == null || to == null) {
      return false;
    }
    Mark start = from.getValue();
    Mark end = to.getValue();
    log.accept(
        new DurableLog.Read<>(
            events - start.events,
            end.events - start.events,
            read -> reader.accept(page(start, end, read))));
    return true;
  }

  /** A page could not be read, so none of the entries so far are offered any more. */
  public void giveUp() {
    marks.clear();
    pageEndsAt = 0;
    keepAfter(Long.MAX_VALUE);
  }

  private static Optional<Log> page(Mark start, Mark end, List<LogEvent> read) {
    Log empty = Log.startingAt(new Log.Base(start.index, start.term, 0, Configuration.NONE));
    var state = new DurableState(Optional.empty(), false, 0, Optional.empty(), empty, false);
    try {
      for (LogEvent event : read) {
        state = state.apply(event.change());
      }
    } catch (IllegalStateException | IllegalArgumentException _) {
      return Optional.empty(); // some events are missing
    }
    return Optional.of(state.log())
        .filter(_ -> read.size() == end.events - start.events)
        .filter(page -> page.lastIndex() == end.index && page.lastTerm() == end.term);
  }
}
