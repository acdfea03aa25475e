package dev.memdi.recovery.archive;

import dev.memdi.api.Bytes;
import dev.memdi.raft.LogPage;
import dev.memdi.recovery.archive.feed.FeedCodec;
import dev.memdi.recovery.archive.feed.LogCursor;
import dev.memdi.recovery.archive.feed.RestorePoint;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.stream.IntStream;

/** Builds the segments of one chain from the entries that an archiver receives. */
final class SegmentChain {
  private final String keyspace;
  private final long first;
  private final List<FollowedLog> logs;
  private final List<ArchiveObject.Block> blocks = new ArrayList<>();
  private LogCursor from;
  private SegmentHead.Point latest;
  private long bytes;

  private SegmentChain(String keyspace, long first, LogCursor from, SegmentHead.Point latest) {
    this.keyspace = keyspace;
    this.first = first;
    this.logs = from.positions().stream().map(FollowedLog::new).toList();
    this.from = from;
    this.latest = latest;
  }

  /** A new chain. Its first segment has that number, and must get this point. */
  static SegmentChain startingAt(String keyspace, long number, RestorePoint point) {
    return new SegmentChain(
        keyspace, number, point.cursor(), new SegmentHead.Point(number, 0, point));
  }

  static SegmentChain after(SegmentHead last) {
    return new SegmentChain(last.keyspace(), last.chain(), last.to(), last.latest());
  }

  /** The number of its first segment. */
  long first() {
    return first;
  }

  SegmentHead.Point latest() {
    return latest;
  }

  /** The size of the entries that are in no segment yet. */
  long bytes() {
    return bytes;
  }

  LogCursor end() {
    return new LogCursor(from.firstShard(), logs.stream().map(FollowedLog::end).toList());
  }

  void append(int shard, LogPage page, ArchiveRules rules) {
    if (!page.entries().isEmpty()) {
      logs.get(shard).append(page.entries(), rules);
      blocks.add(ArchiveObject.Block.of(shard, FeedCodec.encode(page)));
      bytes += blocks.getLast().bytes().length();
    }
  }

  boolean hasWritesAfter(LogCursor cursor) {
    return shards().anyMatch(shard -> logs.get(shard).lastWrite() > cursor.index(shard));
  }

  /** Whether an earlier segment than the present one has entries after a cursor. */
  boolean hasSealedAfter(LogCursor cursor) {
    return shards().anyMatch(shard -> from.index(shard) > cursor.index(shard));
  }

  boolean isOfSameShards(LogCursor cursor) {
    return cursor.firstShard() == from.firstShard() && cursor.shards() == logs.size();
  }

  boolean hasReached(LogCursor cursor, ArchiveRules rules) {
    return shards()
        .allMatch(shard -> rules.hasEntriesFor(cursor.index(shard), logs.get(shard).end().index()));
  }

  /** Whether a cursor that was reached lies on the logs that were followed. */
  boolean includes(LogCursor cursor) {
    return shards().allMatch(shard -> logs.get(shard).includes(cursor.positions().get(shard)));
  }

  private IntStream shards() {
    return IntStream.range(0, logs.size());
  }

  /** Gives a point to the next segment, which has that number. */
  void addPoint(long number, RestorePoint point) {
    latest = new SegmentHead.Point(number, latest.count() + 1, point);
  }

  /** Ends the present segment, and returns its bytes. */
  Bytes seal(long number, SortedMap<String, String> settings, OptionalLong base) {
    var head = new SegmentHead(keyspace, settings, number, first, from, end(), latest, base);
    Bytes segment = ArchiveObject.encode(ArchiveObject.Kind.SEGMENT, head.toBytes(), blocks);
    from = head.to();
    blocks.clear();
    bytes = 0;
    return segment;
  }
}
