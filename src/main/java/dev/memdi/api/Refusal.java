package dev.memdi.api;

import java.util.Optional;

/**
 * The reason why an operation was certainly not executed. Each edge maps these to its own errors in
 * one table.
 */
public sealed interface Refusal {
  /** Describes the problem for people. */
  String message();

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
  record TooLarge(String what, long size, long limit) implements Refusal {
    @Override
    public String message() {
      return "%s of %d bytes is over the limit of %d".formatted(what, size, limit);
    }
  }

  /** The keys are in several shards, but the operation needs them in one. */
  record CrossShard() implements Refusal {
    @Override
    public String message() {
      return "the keys are in different shards, and the keyspace has no leaders or a node has an"
          + " earlier version: give them a common {hash tag}";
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
  record Busy(String what) implements Refusal {
    /**
     * The memory for data is full: nothing can be added until something is deleted. It is not a
     * type of its own, so that nodes and programs of earlier versions understand it.
     */
    public static final Busy FULL = new Busy("the memory for data (memdi.limits.memory)");

    /** The disk of a replica in a storage engine has only its reserve left, like {@link #FULL}. */
    public static final Busy DISK_FULL = new Busy("the disk of a node (memdi.engine.disk-reserve)");

    /** The keyspace holds all that it may, like {@link #FULL}. */
    public static final Busy QUOTA = new Busy("the quota of the keyspace");

    /** The keyspace has taken as many writes as it may in this second. */
    public static final Busy RATE = new Busy("the quota of the keyspace for writes per second");

    /** A request has waited too long for its coordinator, as it may during a failover. */
    public static final Busy TRANSACTIONS = new Busy("the queue of scripts and transactions");

    /** Whether nothing can be added until something is deleted. */
    public boolean isLackOfRoom() {
      return equals(FULL) || equals(QUOTA) || equals(DISK_FULL);
    }

    @Override
    public String message() {
      if (equals(DISK_FULL)) {
        return what + " is full: delete keys, or add disk space; memdi status names the node";
      }
      return equals(QUOTA)
          ? what + " is used up: delete keys, or raise the quota"
          : what + " is full: try again later";
    }
  }

  /** No leader could execute the operation in time, and it was never sent. */
  record Unavailable(String why) implements Refusal {
    /** For a read that only this node may answer. */
    public static final Unavailable NO_REPLICA =
        new Unavailable("this node has no replica of the shard, or is still receiving it");

    @Override
    public String message() {
      return why;
    }
  }

  /** The request itself is invalid, or the client's user may not make it. */
  record Invalid(String message) implements Refusal {
    private static final String DENIED = "access denied: ";
    private static final String NO_KEYSPACE = "there is no keyspace ";
    private static final String WRONG_TYPE = "wrong type";
    private static final String OF_COMMAND = "the command failed: ";
    private static final String CONTEXT = " needs a context, which a read of the key returns";
    private static final String SIBLINGS = " versions: read them all, and write with their context";
    private static final String LEADER = " needs a leader: use a keyspace that is not leaderless";

    /**
     * The user may not do this. It is not a type of its own, so that programs of earlier versions
     * understand it.
     */
    public static Invalid denied(String why) {
      return new Invalid(DENIED + why);
    }

    /** The operation is for other collections than the key holds, or for values. */
    public static Invalid wrongType(Key key, CollectionType holds) {
      return wrongType(key, holds.text(), holds.reader());
    }

    /** The operation is for collections, but the key has a value. */
    public static Invalid notCollection(Key key) {
      return wrongType(key, "string", "GET");
    }

    private static Invalid wrongType(Key key, String holds, String reader) {
      return new Invalid(
          "%s: the key '%s' holds a %s; the Redis command %s reads it"
              .formatted(WRONG_TYPE, key, holds, reader));
    }

    /** A Redis command has failed with this error, which starts with a code such as {@code ERR}. */
    public static Invalid ofCommand(String line) {
      return new Invalid(OF_COMMAND + line);
    }

    /** The error of a Redis command, if this is one. */
    public Optional<String> commandError() {
      return message.startsWith(OF_COMMAND)
          ? Optional.of(message.substring(OF_COMMAND.length()))
          : Optional.empty();
    }

    /** There is no keyspace with that name, or not any more. */
    public static Invalid noKeyspace(String name) {
      return new Invalid("%s'%s'".formatted(NO_KEYSPACE, name));
    }

    /** The keyspace was dropped, and created again with another number of shards. */
    public static Invalid otherKeyspace(String name, int shards) {
      return new Invalid(
          "%s'%s' with %d shards any more: select the new one"
              .formatted(NO_KEYSPACE, name, shards));
    }

    /** The keyspace has no leaders, and can't do this. */
    public static Invalid needsLeader(String what) {
      return new Invalid(what + LEADER);
    }

    /** The key has several versions, and one answer can't hold them. */
    public static Invalid siblings(Key key, int versions) {
      return new Invalid("key '%s' has %d%s".formatted(key, versions, SIBLINGS));
    }

    public boolean isAboutSiblings() {
      return message.endsWith(SIBLINGS);
    }

    /** The keyspace refuses writes without a causal context. */
    public static Invalid needsContext(Key key) {
      return new Invalid("a write of key '%s'%s".formatted(key, CONTEXT));
    }

    public boolean isLackOfContext() {
      return message.endsWith(CONTEXT);
    }

    public boolean isLackOfLeaders() {
      return message.endsWith(LEADER);
    }

    public boolean isWrongType() {
      return message.startsWith(WRONG_TYPE);
    }

    public boolean isAboutKeyspace() {
      return message.startsWith(NO_KEYSPACE);
    }

    public boolean isDenied() {
      return message.startsWith(DENIED);
    }
  }
}
