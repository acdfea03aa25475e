package dev.memdi.api;

import java.util.Optional;

/**
 * The reason why an operation was certainly not executed. Each edge maps these to its own errors in
 * one table.
 */
public sealed interface Refusal {
  /** Describes the problem for people. */
  String message();

  /** Tells this from other refusals of its case. */
  @Internal
  default RefusalKind kind() {
    return RefusalKind.OTHER;
  }

  /**
   * Whether the stored data caused the refusal. Only the shard can refuse for that, and it
   * recognises retries. So the refusal applies to all attempts of a write with a {@link
   * WriteNumber}.
   */
  default boolean isOfTheData() {
    return this instanceof ConditionFailed
        || this instanceof NotAnInteger
        || this instanceof Overflow
        || (this instanceof Invalid invalid && invalid.isWrongType());
  }

  /** A condition does not hold; {@code revision} is the key's, or NONE if it does not exist. */
  record ConditionFailed(Key key, Revision revision) implements Refusal {
    @Override
    public String message() {
      return "the condition on key '%s' does not hold: %s"
          .formatted(
              key,
              revision.equals(Revision.NONE)
                  ? "the key does not exist"
                  : "it is at revision " + revision);
    }
  }

  /** The value to increment is not a signed 64-bit integer in decimal. */
  record NotAnInteger(Key key) implements Refusal {
    @Override
    public String message() {
      return "the value of key '%s' is not a signed 64-bit integer".formatted(key);
    }
  }

  /** The increment would exceed the range of a signed 64-bit integer. */
  record Overflow(Key key) implements Refusal {
    @Override
    public String message() {
      return "the increment of key '%s' would overflow a signed 64-bit integer".formatted(key);
    }
  }

  /** A key, a value or a request exceeds its limit. */
  record TooLarge(String what, long size, long limit, @Internal RefusalKind kind)
      implements Refusal {
    /** The replicas of a leaderless keyspace exchange whole states, so its writes are smaller. */
    public static final String LEADERLESS = "the write to a leaderless keyspace";

    /** The heap that a command needs at least. */
    public static final String MEMORY = "the command's memory";

    /** What a command would add to the data, while they are near their limit. */
    public static final String GROWTH = "memdi.limits.memory is nearly used up, and the growth";

    public TooLarge(String what, long size, long limit) {
      this(what, size, limit, RefusalDecoder.kind(RefusalDecoder.TOO_LARGE, what));
    }

    @Override
    public String message() {
      return "%s of %d bytes is over the limit of %d (%s)"
          .formatted(what, size, limit, setting(kind));
    }

    /** The setting that limits {@code what}. */
    public static String setting(String what) {
      return setting(RefusalDecoder.kind(RefusalDecoder.TOO_LARGE, what));
    }

    @Internal
    public static String setting(RefusalKind kind) {
      return switch (kind) {
        case LARGE_LEADERLESS_WRITE -> "memdi.limits.session-pending-bytes";
        case LARGE_KEY, LARGE_PREFIX -> "memdi.limits.key";
        case LARGE_VALUE, LARGE_FIELD, LARGE_MEMBER -> "memdi.limits.value";
        case LARGE_MEMORY -> "memdi.limits.command-memory";
        default -> "memdi.limits.message";
      };
    }
  }

  /** The keys are in several shards, but the operation needs them in one. */
  record CrossShard() implements Refusal {
    @Override
    public String message() {
      return "the keys are in different shards, and the keyspace has no leaders: give"
          + " them a common {hash tag}";
    }
  }

  /** The keyspace can't give the requested acknowledgement. */
  record AckUnavailable(Ack ack, String why) implements Refusal {
    @Override
    public String message() {
      return "ack '%s' is not available: %s"
          .formatted(ack.name().toLowerCase(java.util.Locale.ROOT), why);
    }
  }

  /** A queue or window is full; try again later. */
  record Busy(String what, @Internal RefusalKind kind) implements Refusal {
    /** The memory for data is full: nothing can be added until something is deleted. */
    public static final Busy FULL = RefusalKind.FULL.busy();

    /** The disk of an engine or of a needed log has only its reserve left, like {@link #FULL}. */
    public static final Busy DISK_FULL = RefusalKind.DISK_FULL.busy();

    /** The keyspace holds all that it may, like {@link #FULL}. */
    public static final Busy QUOTA = RefusalKind.QUOTA.busy();

    /** The keyspace has taken as many writes as it may in this second. */
    public static final Busy RATE = RefusalKind.RATE.busy();

    /** A request has waited too long for its coordinator, as it may during a failover. */
    public static final Busy TRANSACTIONS = RefusalKind.TRANSACTIONS.busy();

    public Busy(String what) {
      this(what, RefusalDecoder.kind(RefusalDecoder.BUSY, what));
    }

    /** Whether nothing can be added until something is deleted. */
    public boolean isLackOfRoom() {
      return kind == RefusalKind.FULL || kind == RefusalKind.QUOTA || kind == RefusalKind.DISK_FULL;
    }

    @Override
    public String message() {
      return switch (kind) {
        case DISK_FULL ->
            what + " is full: delete keys, or add disk space; memdi status names the node";
        case QUOTA -> what + " is used up: delete keys, or raise the quota";
        default -> what + " is full: try again later";
      };
    }
  }

  /**
   * No leader could execute the operation in time, and it was never sent.
   *
   * @param successor the name of the generation that replaces a retired shard, or empty
   */
  record Unavailable(String why, @Internal RefusalKind kind, @Internal String successor)
      implements Refusal {
    /** For a read that only this node may answer. */
    public static final Unavailable NO_REPLICA = RefusalKind.NO_REPLICA.unavailable();

    public Unavailable(String why) {
      this(
          why, RefusalDecoder.kind(RefusalDecoder.UNAVAILABLE, why), RefusalDecoder.successor(why));
    }

    /** The refusal of a retired shard. */
    @Internal
    public static Unavailable retired(String successor) {
      return new Unavailable(RefusalKind.RETIRED.start + successor, RefusalKind.RETIRED, successor);
    }

    @Override
    public String message() {
      return why;
    }
  }

  /**
   * The request itself is invalid, or the client's user may not make it.
   *
   * @param heldType the collection that the key holds, if this is about a wrong type. Empty for a
   *     string.
   * @param shownKey that key as {@link Key#toString} shows it, or empty
   */
  record Invalid(
      String message,
      @Internal RefusalKind kind,
      Optional<CollectionType> heldType,
      @Internal String shownKey)
      implements Refusal {
    public Invalid(String message) {
      this(
          message,
          RefusalDecoder.kind(RefusalDecoder.INVALID, message),
          RefusalDecoder.heldType(message),
          RefusalDecoder.shownKey(message));
    }

    /** The user may not do this. */
    public static Invalid denied(String why) {
      return RefusalKind.DENIED.with(why);
    }

    /** The operation is for other collections than the key holds, or for values. */
    public static Invalid wrongType(Key key, CollectionType holds) {
      return wrongType(key, holds.text(), holds.reader(), Optional.of(holds));
    }

    /** The operation is for collections, but the key has a value. */
    public static Invalid notCollection(Key key) {
      return wrongType(key, "string", "GET", Optional.empty());
    }

    private static Invalid wrongType(
        Key key, String holds, String reader, Optional<CollectionType> type) {
      String shown = key.toString();
      String message = RefusalDecoder.BEFORE_KEY + shown + RefusalDecoder.AFTER_KEY + holds;
      return new Invalid(message + readBy(reader), RefusalKind.WRONG_TYPE, type, shown);
    }

    /** Like the start of the message, this end is fixed. */
    static String readBy(String reader) {
      return "; the Redis command " + reader + " reads it";
    }

    /** A Redis command has failed with this error, which starts with a code such as {@code ERR}. */
    public static Invalid ofCommand(String line) {
      return new Invalid(RefusalKind.COMMAND_ERROR.start + line);
    }

    /** The error of a Redis command, if this is one. */
    public Optional<String> commandError() {
      return switch (kind) {
        case COMMAND_ERROR,
            OWN_ERROR,
            LIMIT_ERROR,
            SHARED_LIMIT_ERROR,
            NO_SUCH_INDEX,
            LARGE_SEARCH ->
            Optional.of(message.substring(RefusalKind.COMMAND_ERROR.start.length()));
        default -> Optional.empty();
      };
    }

    /** There is no keyspace with that name, or not any more. */
    public static Invalid noKeyspace(String name) {
      return RefusalKind.NO_KEYSPACE.with("'%s'".formatted(name));
    }

    /** The keyspace was dropped, and created again with other shards or in another mode. */
    public static Invalid otherKeyspace(String name, int shards) {
      return RefusalKind.NO_KEYSPACE.with(
          "'%s' with %d shards any more: select the new one".formatted(name, shards));
    }

    /** The keyspace has no leaders, and can't do this. */
    public static Invalid needsLeader(String what) {
      return RefusalKind.NEEDS_LEADER.with(what);
    }

    /** The key has several versions, and one answer can't hold them. */
    public static Invalid siblings(Key key, int versions) {
      return RefusalKind.SIBLINGS.with("key '%s' has %d".formatted(key, versions));
    }

    public boolean isAboutSiblings() {
      return kind == RefusalKind.SIBLINGS;
    }

    /** The keyspace refuses writes without a causal context. */
    public static Invalid needsContext(Key key) {
      return RefusalKind.NEEDS_CONTEXT.with("a write of key '%s'".formatted(key));
    }

    public boolean isLackOfContext() {
      return kind == RefusalKind.NEEDS_CONTEXT;
    }

    public boolean isLackOfLeaders() {
      return kind == RefusalKind.NEEDS_LEADER;
    }

    public boolean isWrongType() {
      return kind == RefusalKind.WRONG_TYPE;
    }

    public boolean isAboutKeyspace() {
      return kind == RefusalKind.NO_KEYSPACE;
    }

    public boolean isDenied() {
      return kind == RefusalKind.DENIED;
    }
  }
}
