package dev.memdi.recovery.archive;

import dev.memdi.raft.core.log.Entry;
import dev.memdi.recovery.archive.feed.FeedCodec;
import dev.memdi.recovery.replay.ShardReplay;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.util.Deque;

/**
 * The entries of one shard that lead from one point to the next, with their times. A stamp becomes
 * a time by the clocks of the later point, and so errs towards a later time. Entries of one
 * millisecond are a microsecond apart, so each has a time of its own. Not thread-safe.
 */
final class PointEntries {
  final int shard;
  final SegmentHead.Point point;
  final ShardReplay state;

  private final Spool spool;
  private final Deque<Entry> read; // from the spool
  private long taken; // the last index
  private long lastMicros;

  /**
   * @param before the point that the state has
   */
  PointEntries(
      int shard,
      SegmentHead.Point before,
      SegmentHead.Point point,
      ShardReplay state,
      Spool spool,
      Deque<Entry> read) {
    this.shard = shard;
    this.point = point;
    this.state = state;
    this.spool = spool;
    this.read = read;
    this.taken = state.appliedIndex();
    this.lastMicros = before.millis() * 1000;
  }

  static long micros(Instant time) {
    return time.toEpochMilli() * 1000 + time.get(ChronoField.MICRO_OF_SECOND) % 1000;
  }

  /** Whether an entry follows, without a gap. */
  boolean hasNext() throws IOException {
    while (taken < point.state().cursor().index(shard) && refill(read, spool)) {
      if (read.getFirst().last() > taken) {
        return read.getFirst().first() <= taken + 1;
      }
      read.removeFirst();
    }
    return false;
  }

  /** Returns whether there is a further entry. */
  static boolean refill(Deque<Entry> entries, Spool spool) throws IOException {
    if (entries.isEmpty() && !spool.isEmpty()) {
      entries.addAll(
          FeedCodec.readPage(new ArchiveObject.Block(spool.first()).content()).entries());
      spool.removeFirst();
    }
    return !entries.isEmpty();
  }

  /** The time of the next entry, in microseconds since 1970. It lies between the two points. */
  long nextMicros() {
    long age = point.state().shardTimes().get(shard) - read.getFirst().stamp();
    long millis = point.millis() - Math.max(1, age);
    return Math.min(Math.max(millis * 1000, lastMicros + 1), point.millis() * 1000 - 1);
  }

  /** Takes the next entry, and does not apply it. */
  Entry next() {
    lastMicros = nextMicros();
    taken = read.getFirst().last();
    return read.removeFirst();
  }
}
