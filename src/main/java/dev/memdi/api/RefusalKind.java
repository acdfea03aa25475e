package dev.memdi.api;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tells apart the refusals of one case of {@link Refusal}. Their bytes have only a text. So a kind
 * has a fixed text, or a fixed start and end, by which {@link RefusalDecoder} and nodes and clients
 * of 0.6.0 recognise it. All other words of a message may change.
 */
@Internal
public enum RefusalKind {
  OTHER("", ""),

  // Invalid. Those with a start come first, since a message may end with a user's text.
  COMMAND_ERROR("the command failed: ", ""),
  /** See {@link OwnRefusals}. */
  OWN_ERROR(COMMAND_ERROR.start, ""),
  /** An own error for too much work, a setting that limits scripts, or a command they lack. */
  LIMIT_ERROR(COMMAND_ERROR.start, ""),
  /** An own error for a limit that the commands of a pipeline share. */
  SHARED_LIMIT_ERROR(COMMAND_ERROR.start, ""),
  NO_SUCH_INDEX(COMMAND_ERROR.start, ": no such index"),
  LARGE_SEARCH(COMMAND_ERROR.start + "The results of one shard need more than ", ""),
  DENIED("access denied: ", ""),
  NO_KEYSPACE("there is no keyspace ", ""),
  FROZEN("the keyspace is frozen", ""),
  STANDBY("this cluster is a standby", ""),
  WRONG_TYPE("wrong type", ""),
  NEEDS_LEADER("", " needs a leader: use a keyspace that is not leaderless"),
  SIBLINGS("", " versions: read them all, and write with their context"),
  NEEDS_CONTEXT("", " needs a context, which a read of the key returns"),
  NOT_A_DECIMAL("the value of key '", "' is not a decimal number"),
  TOO_MANY_COLLECTIONS(OwnRefusals.TOO_MANY_COLLECTIONS),

  // TooLarge
  LARGE_KEY("the key"),
  LARGE_PREFIX("the prefix"),
  LARGE_VALUE("the value", ""),
  LARGE_FIELD("the field"),
  LARGE_MEMBER("the member"),
  LARGE_LEADERLESS_WRITE(Refusal.TooLarge.LEADERLESS),
  LARGE_MEMORY(Refusal.TooLarge.MEMORY),
  LARGE_GROWTH(Refusal.TooLarge.GROWTH),
  OVER_ALLOWANCE("an answer without a reservation"),

  // Busy
  FULL("the memory for data (memdi.limits.memory)"),
  DISK_FULL("the disk of a node (memdi.engine.disk-reserve)"),
  QUOTA("the quota of the keyspace"),
  RATE("the quota of the keyspace for writes per second"),
  TRANSACTIONS("the queue of scripts and transactions"),
  LENT("the memory that a resharding leaves for large commands"),
  REPLY_DROPPED("the memory for replies"),

  // Unavailable
  NO_REPLICA("this node has no replica of the shard, or is still receiving it"),
  NO_CATALOG("this node has no replica of the rebuilt catalog yet"),
  NEEDS_UPGRADE("a node has an earlier version without this command: upgrade all nodes first"),
  PAUSED("clients are paused: wait, or end the pause with CLIENT UNPAUSE"),
  RETIRED("the keyspace was resharded: retry at generation ", ""),
  WAIT_TIMED_OUT("the wait has timed out"),
  WAIT_CANCELLED("the wait was cancelled"),
  CANCELLED_BY_APPLICATION("the application has cancelled the wait");

  final String start;

  /** Null if the start is the whole text. */
  final @Nullable String end;

  RefusalKind(String text) {
    this(text, null);
  }

  RefusalKind(String start, @Nullable String end) {
    this.start = start;
    this.end = end;
  }

  /** A refusal of this kind, with these words between its start and its end. */
  public Refusal.Invalid with(String words) {
    return new Refusal.Invalid(
        start + words + (end == null ? "" : end), this, Optional.empty(), "");
  }

  public Refusal.TooLarge tooLarge(long size, long limit) {
    return new Refusal.TooLarge(start, size, limit, this);
  }

  public Refusal.Busy busy() {
    return new Refusal.Busy(start, this);
  }

  public Refusal.Unavailable unavailable() {
    return new Refusal.Unavailable(start, this, "");
  }
}
