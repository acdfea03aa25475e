package dev.memdi.rdb;

import dev.memdi.api.Bytes;
import java.util.List;

/**
 * A part of a key's value. All times are Unix times in milliseconds.
 *
 * <p>A stream has its entries, then its counters, and then each group, followed by the group's
 * pending entries and its consumers.
 */
public sealed interface Piece {
  /** Bytes of a string. */
  record Text(Bytes bytes, boolean isFirst, boolean isLast) implements Piece {}

  /** Values of a list, from left to right. */
  record Items(List<Bytes> values) implements Piece {}

  /** Members of a set. */
  record Members(List<Bytes> members) implements Piece {}

  /** Members of a sorted set. */
  record Scores(List<Score> scores) implements Piece {}

  /** Fields of a hash. */
  record Fields(List<Field> fields) implements Piece {}

  /** An entry of a stream, with names and values in turn. */
  record Entry(StreamId id, List<Bytes> fields) implements Piece {}

  /** What {@code XSETID} sets. An empty stream has this piece too. */
  record Counters(StreamId last, long added, StreamId highestDeleted) implements Piece {}

  /** A consumer group. The number of entries that it has read is -1 if it is unknown. */
  record Group(Bytes name, StreamId lastDelivered, long read) implements Piece {}

  /** Pending entries of a group. Their consumers follow later. */
  record Pending(Bytes group, List<Delivery> deliveries) implements Piece {}

  /** A consumer with some of its pending entries. It is repeated for further ones. */
  record Consumer(Bytes group, Bytes name, long seenAt, long activeAt, List<StreamId> owned)
      implements Piece {}

  /** Bytes of a module's one string. A document, and any value that is read, is one piece. */
  record ModuleValue(ModuleType type, Bytes bytes) implements Piece {}

  /** The score is not NaN. */
  record Score(Bytes member, double score) {}

  /** Without a TTL, it expires {@link RdbKey#NEVER}. */
  record Field(Bytes name, Bytes value, long expiresAt) {
    /** The latest time that {@code HPEXPIREAT} accepts. It is in the year 4199. */
    public static final long LATEST = (1L << 46) - 1;
  }

  /** When a pending entry was last delivered, and how often. */
  record Delivery(StreamId id, long time, long count) {}
}
