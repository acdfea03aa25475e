package dev.memdi.durable.journal;

/**
 * A record without its body. Everything in the segment before {@code forcedUpTo} had been synced
 * when this record was written. For {@link Kind#EVENTS}, {@code previous} is the highest sequence
 * number of the persistence id before this record. For {@link Kind#STATE}, {@code previous} is the
 * number up to which its events are deleted, and {@code first} and {@code last} are its highest
 * number.
 */
record RecordHeader(
    Kind kind,
    long offset,
    int metaLength,
    int bodyLength,
    int bodyCrc,
    long forcedUpTo,
    String id,
    long previous,
    long first,
    long last) {

  /** The kinds of records in a segment, with their codes in the file. */
  enum Kind {
    /** The events of one atomic write. */
    EVENTS(1),
    /** The highest and the deleted sequence number of a persistence id. */
    STATE(2),
    /** States only that everything before an offset was synced. */
    FORCED(3),
    /** The index of a sealed segment. */
    INDEX(4);

    private static final Kind[] ALL = values();

    private final int code;

    Kind(int code) {
      this.code = code;
    }

    int code() {
      return code;
    }

    static boolean isCode(int code) {
      return code >= 1 && code <= ALL.length;
    }

    static Kind of(int code) {
      return ALL[code - 1];
    }
  }

  long bodyOffset() {
    return offset + Frames.FIXED + metaLength;
  }

  /** Where the next record starts. */
  long end() {
    return Frames.aligned(bodyOffset() + bodyLength);
  }
}
