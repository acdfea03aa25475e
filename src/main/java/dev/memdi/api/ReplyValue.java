package dev.memdi.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The reply to a Redis command, with the types of RESP3. A command that fails is {@linkplain
 * Refusal refused} instead. Only scripts reply with a {@link Failure}.
 */
public sealed interface ReplyValue {
  ReplyValue OK = new Simple("OK");
  ReplyValue NULL = new Null(false);
  ReplyValue NULL_ARRAY = new Null(true);

  /**
   * The maximum number of levels that a reply has; a plain value is one. {@code XINFO STREAM FULL}
   * has eight.
   */
  int DEEPEST = 32;

  /** A line of text, such as {@code OK}. */
  record Simple(String line) implements ReplyValue {}

  record Int(long value) implements ReplyValue {}

  /** A floating-point number as Redis prints it. RESP2 has it as a string. */
  record Real(Bytes text) implements ReplyValue {}

  record Bulk(Bytes bytes) implements ReplyValue {}

  /** The error of a script, which starts with a code. The script's earlier writes are done. */
  record Failure(String line) implements ReplyValue {
    /** The code of any error in the Redis protocol: its first word, if more follow. */
    @Internal
    public static String codeOf(String line) {
      return line.substring(0, Math.max(0, line.indexOf(' ')));
    }
  }

  /** RESP2 has it as 1 or 0. */
  record Bool(boolean value) implements ReplyValue {}

  /** An integer of any size. RESP2 has it as a string. */
  record BigNumber(Bytes digits) implements ReplyValue {}

  /** Text with a format of three bytes, such as {@code txt}. RESP2 has it as a string. */
  record Verbatim(Bytes format, Bytes text) implements ReplyValue {}

  /** No value. Only RESP2 tells a missing array from a missing string. */
  record Null(boolean ofArray) implements ReplyValue {}

  /** Several values. Shapes with pairs have both halves of each pair in turn. */
  record Aggregate(Shape shape, List<ReplyValue> items) implements ReplyValue {
    public Aggregate {
      items = PackedList.immutable(items);
      if (shape.hasPairs() && items.size() % 2 != 0) {
        throw new IllegalArgumentException("half of a pair is missing");
      }
    }

    /** The items, with each pair as an array of two. */
    public List<ReplyValue> elements() {
      if (!shape.hasPairs()) {
        return items;
      }
      ReplyValue[] pairs = new ReplyValue[items.size() / 2];
      for (int i = 0; i < pairs.length; i++) {
        pairs[i] = array(List.of(items.get(2 * i), items.get(2 * i + 1)));
      }
      return List.of(pairs);
    }
  }

  /**
   * A blocking command has found nothing. A caller that can't wait replies with {@code otherwise}.
   *
   * @param otherwise the reply after the timeout
   * @param timeoutMillis how long to wait; 0 has no end
   * @param retry the arguments of the next attempt
   * @param seen the shard's revision; only a later change of a key can help
   * @param retryMillis the pause after which time alone may help; 0 if the shard names none
   */
  record Blocked(
      ReplyValue otherwise, long timeoutMillis, List<Bytes> retry, Revision seen, long retryMillis)
      implements ReplyValue {
    public Blocked {
      retry = List.copyOf(retry);
    }

    public Blocked(ReplyValue otherwise, long timeoutMillis, List<Bytes> retry, Revision seen) {
      this(otherwise, timeoutMillis, retry, seen, 0);
    }

    @Internal
    public Blocked retryAfter(long millis) {
      return new Blocked(otherwise, timeoutMillis, retry, seen, millis);
    }

    /** Whether the keys are in several shards. Then {@code seen} is above all true revisions. */
    public boolean spansShards() {
      return seen.index() >= 1L << 62;
    }
  }

  /** How the protocol writes an aggregate. Snapshots have the ordinals, so they never change. */
  enum Shape {
    ARRAY,
    /** An array in RESP2. */
    SET,
    /** A flat array in RESP2. */
    MAP,
    /** An array of pairs, as of {@code WITHSCORES}. A flat array in RESP2. */
    PAIRS,
    /** A map, as of {@code XREAD}. An array of pairs in RESP2. */
    MAP_OF_PAIRS;

    public boolean hasPairs() {
      return this != ARRAY && this != SET;
    }
  }

  static ReplyValue integer(long value) {
    return new Int(value);
  }

  /** 1 for true, and 0 for false. */
  static ReplyValue flag(boolean value) {
    return new Int(value ? 1 : 0);
  }

  /** A string, or {@link #NULL}. */
  static ReplyValue bulk(@Nullable Bytes bytes) {
    return bytes == null ? NULL : new Bulk(bytes);
  }

  static ReplyValue text(String text) {
    return new Bulk(Bytes.utf8(text));
  }

  static ReplyValue array(List<ReplyValue> items) {
    return new Aggregate(Shape.ARRAY, items);
  }

  static ReplyValue array(ReplyValue... items) {
    return array(List.of(items));
  }

  static ReplyValue set(List<ReplyValue> items) {
    return new Aggregate(Shape.SET, items);
  }

  static ReplyValue map(List<ReplyValue> keysAndValues) {
    return new Aggregate(Shape.MAP, keysAndValues);
  }

  static ReplyValue pairs(List<ReplyValue> halves) {
    return new Aggregate(Shape.PAIRS, halves);
  }
}
