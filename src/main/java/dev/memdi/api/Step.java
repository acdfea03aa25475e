package dev.memdi.api;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** One of the steps that {@link Operation.Steps} executes in order. */
public sealed interface Step {
  /** The keys that the step reads or changes. */
  List<Key> keys();

  /**
   * The result of the next of these steps if it must not be executed. A TTL belongs to the elements
   * that are added to the same collection before it, and fails with these.
   *
   * @param results those of the steps before it
   */
  static Optional<Result> failNext(List<Step> steps, List<Result> results) {
    int next = results.size();
    return next > 0
            && results.getLast() instanceof Result.Failed
            && steps.get(next) instanceof Alter ttl
            && ttl.edit() instanceof ElementEdit.Retime
            && steps.get(next - 1) instanceof Alter before
            && before.edit() instanceof ElementEdit.Put
            && before.type() == ttl.type()
            && before.key().equals(ttl.key())
        ? Optional.of(results.getLast())
        : Optional.empty();
  }

  /**
   * Runs a Redis command, all or nothing. Returns {@link Result.Replied}. Needs a keyspace with
   * leaders.
   *
   * @param writes whether the command may change its keys; if not, it needs no log entry
   */
  record Call(CommandCall call, boolean writes) implements Step {
    @Override
    public List<Key> keys() {
      return call.keys();
    }
  }

  /**
   * Runs a Lua script at a coordinator. Returns {@link Result.Replied}. Needs a keyspace with
   * leaders.
   *
   * @param words the command, such as {@code EVAL}, and its arguments
   * @param keys those that the script declares; it may use others too
   * @param allowed the permissions of its caller; the node overwrites those that a client has sent
   * @param reportsReads whether to return {@link Result.Many} of two replies: that of the script,
   *     and an array of the stored keys that it has read, or a null if they are too many
   * @param lacksReplicas whether its writes fail, because of {@code min-replicas-to-write}
   * @param touches false under {@code CLIENT NO-TOUCH}, which needs feature level 12
   */
  record Script(
      List<Bytes> words,
      List<Key> keys,
      int database,
      long epochMillis,
      long seed,
      Allowed allowed,
      boolean reportsReads,
      boolean lacksReplicas,
      boolean touches)
      implements Step {
    /**
     * The prefixes of the keys and channels that a script may use, in each database alike.
     *
     * @param commands the permissions to single commands, as the node encodes them; mostly empty
     */
    public record Allowed(
        List<Bytes> read, List<Bytes> write, List<Bytes> publish, String commands) {
      public static final Allowed ALL =
          new Allowed(List.of(Bytes.EMPTY), List.of(Bytes.EMPTY), List.of(Bytes.EMPTY), "");

      public Allowed {
        read = List.copyOf(read);
        write = List.copyOf(write);
        publish = List.copyOf(publish);
      }

      public boolean isAll() {
        return Objects.equals(this, ALL); // mostly the same object
      }
    }

    public Script {
      words = List.copyOf(words);
      keys = List.copyOf(keys);
    }

    /** A script with all permissions. */
    public Script(List<Bytes> words, List<Key> keys, int database, long epochMillis, long seed) {
      this(words, keys, database, epochMillis, seed, Allowed.ALL, false, false);
    }

    public Script(
        List<Bytes> words,
        List<Key> keys,
        int database,
        long epochMillis,
        long seed,
        Allowed allowed,
        boolean reportsReads,
        boolean lacksReplicas) {
      this(words, keys, database, epochMillis, seed, allowed, reportsReads, lacksReplicas, true);
    }

    public Script with(Allowed other) {
      return new Script(
          words, keys, database, epochMillis, seed, other, reportsReads, lacksReplicas, touches);
    }

    public Script reportingReads() {
      return new Script(
          words, keys, database, epochMillis, seed, allowed, true, lacksReplicas, touches);
    }

    public Script lackingReplicas() {
      return new Script(
          words, keys, database, epochMillis, seed, allowed, reportsReads, true, touches);
    }

    @Internal
    public Script withoutTouch() {
      return new Script(
          words, keys, database, epochMillis, seed, allowed, reportsReads, lacksReplicas, false);
    }
  }

  /** Reads a key. Returns {@link Result.Found} or {@link Result.Missing}. */
  record Look(Key key) implements Step {
    @Override
    public List<Key> keys() {
      return List.of(key);
    }
  }

  /** Checks whether a key exists. Returns the same result as {@link Operation.Contains}. */
  record Peek(Key key) implements Step {
    @Override
    public List<Key> keys() {
      return List.of(key);
    }
  }

  /** Changes a key. Returns the same result as the change by itself. */
  record Make(Operation.Change change) implements Step {
    @Override
    public List<Key> keys() {
      return List.of(change.key());
    }
  }

  /** Reads a collection. Returns the same result as the read by itself. */
  record Inspect(Operation.Elements read) implements Step {
    @Override
    public List<Key> keys() {
      return read.keys();
    }
  }

  /** Changes a collection, as its edit says. Refused if the key holds something else. */
  record Alter(Key key, CollectionType type, ElementEdit edit) implements Step {
    @Override
    public List<Key> keys() {
      return List.of(key);
    }
  }

  /** Executes a step only if its keys hold no collections; it is refused otherwise. */
  record OnStrings(Step step) implements Step {
    public OnStrings {
      if (step instanceof AsOf) {
        throw new IllegalArgumentException("AsOf must be the outer step");
      }
      if (step instanceof OnStrings) {
        throw new IllegalArgumentException("OnStrings can't be nested");
      }
      if (step instanceof Script) {
        throw new IllegalArgumentException("a script can't be inside another step");
      }
    }

    @Override
    public List<Key> keys() {
      return step.keys();
    }
  }

  /**
   * Executes a step whose TTLs count from a Unix time: both those that it sets, and those that it
   * returns. So a key expires exactly at the time that a client has named. If the shard's clock
   * differs by more than {@link #TOLERANCE}, the TTLs count from the shard's time as usual. Needs a
   * keyspace with leaders.
   */
  record AsOf(long epochMillis, Step step) implements Step {
    /** Replicas must agree on it, so it is no setting. */
    public static final Duration TOLERANCE = Duration.ofSeconds(1);

    public AsOf {
      if (step instanceof AsOf) {
        throw new IllegalArgumentException("a step has only one time");
      }
      if (step instanceof Script) {
        throw new IllegalArgumentException("a script can't be inside another step");
      }
    }

    @Override
    public List<Key> keys() {
      return step.keys();
    }
  }

  /**
   * Executes a batch as one of the steps, all or nothing. Returns the same result as the batch by
   * itself.
   */
  record Together(Operation.Batch batch) implements Step {
    @Override
    public List<Key> keys() {
      return batch.keys();
    }
  }

  /**
   * Sets the TTL of a key, or removes it if {@code ttl} is empty. A TTL of zero or less deletes the
   * key. Returns {@link Result.Written} or {@link Result.Deleted}. Fails like a condition if the
   * key does not exist or {@code when} does not hold.
   */
  record Retime(Key key, Optional<Duration> ttl, When when) implements Step {
    public Retime {
      ttl = ttl.map(left -> Duration.ofMillis(left.toMillis())); // throws if it is too long
    }

    @Override
    public List<Key> keys() {
      return List.of(key);
    }
  }

  /**
   * Which TTL the key must have for the new one to be set. A key without a TTL counts as living
   * longest.
   */
  enum When {
    ALWAYS,
    /** The key has no TTL. */
    NONE,
    /** The key has a TTL. */
    SOME,
    /** The new TTL ends later. */
    LATER,
    /** The new TTL ends earlier. */
    EARLIER,
    /** The key has a TTL, and the new one ends earlier. */
    SOME_EARLIER
  }

  /**
   * Overwrites part of a value, starting at {@code offset}, or appends if that is {@link #END}. A
   * gap between the end and the offset is filled with zeros. A missing key counts as empty; writing
   * no bytes at an offset changes nothing. Keeps the TTL. Returns {@link Result.Counted} with the
   * new length in bytes.
   */
  record Splice(Key key, long offset, Bytes bytes) implements Step {
    public static final long END = -1;

    public Splice {
      if (offset < END) {
        throw new IllegalArgumentException("an offset is not negative: " + offset);
      }
    }

    @Override
    public List<Key> keys() {
      return List.of(key);
    }
  }

  /**
   * Adds to a decimal number; a missing key counts as 0. The sum is exact, except that it is
   * rounded (half even) to {@link #FRACTION} digits after the point. It is written without an
   * exponent or trailing zeros. Keeps the TTL. Returns {@link Result.Updated}. Refused if the value
   * is not a number, or if the sum has more than {@link #WHOLE} digits before the point.
   */
  record AddDecimal(Key key, BigDecimal delta) implements Step {
    public static final int FRACTION = 17;
    public static final int WHOLE = 308;

    public AddDecimal {
      requireWithin(delta);
    }

    static void requireWithin(BigDecimal delta) {
      if (!isWithin(delta)) {
        throw new IllegalArgumentException("a decimal has too many digits");
      }
    }

    @Override
    public List<Key> keys() {
      return List.of(key);
    }

    /** Whether a number is small enough to calculate with, so that no sum takes long. */
    public static boolean isWithin(BigDecimal number) {
      return Math.abs((long) number.scale()) <= 2 * WHOLE
          && number.precision() <= 2 * WHOLE
          && number.precision() - number.scale() <= WHOLE;
    }
  }

  /**
   * Copies the value and the TTL of {@code from} to {@code to}, and deletes {@code from} if {@code
   * move} is true. Returns {@link Result.Written}. Fails like a condition if {@code from} does not
   * exist, or if {@code to} exists and {@code replace} is false.
   */
  record Copy(Key from, Key to, boolean move, boolean replace) implements Step {
    @Override
    public List<Key> keys() {
      return List.of(from, to);
    }
  }
}
