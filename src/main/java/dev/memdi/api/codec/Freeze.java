package dev.memdi.api.codec;

import dev.memdi.api.Bytes;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import java.util.Optional;

/**
 * Whether a shard serves clients. It is part of the replicated state, and a stored format. A freeze
 * and a pause are independent, so that the end of one never ends the other.
 *
 * @param writesPausedUntil in shard time
 * @param readsPausedUntil never later than that
 */
public record Freeze(boolean frozen, long writesPausedUntil, long readsPausedUntil) {
  private static final long NEVER = Long.MIN_VALUE;

  public static final Freeze NONE = new Freeze(false, NEVER, NEVER);

  public static final Refusal FROZEN =
      RefusalKind.FROZEN.with(
          ": use the cluster that it has moved to, or open it again with memdi keyspace thaw");

  /** The node of the client retries the request. Only one with its own timeout gets this. */
  public static final Refusal PAUSED = RefusalKind.PAUSED.unavailable();

  /** The effect at one time. */
  public enum State {
    OPEN,
    WRITES_PAUSED,
    PAUSED,
    FROZEN,
    /** Only of a keyspace: some shards are frozen, and others have lost that with their data. */
    PARTLY_FROZEN;

    /** The state of a keyspace whose shards have these. Pauses end at slightly different times. */
    public State and(State other) {
      if (this != other && (this == FROZEN || other == FROZEN)) {
        return PARTLY_FROZEN;
      }
      return compareTo(other) < 0 ? other : this;
    }

    public boolean stopsReads() {
      return this == PAUSED || this == FROZEN;
    }

    /** The refusal of what it stops. */
    public Refusal refusal() {
      return this == FROZEN ? Freeze.FROZEN : Freeze.PAUSED;
    }
  }

  /** The result of {@link ControlRequest.QueryFreeze} at that time. */
  public Result answer(long shardTime) {
    return new Result.Replied(ReplyValue.text(at(shardTime).name()));
  }

  /** The state in the outcome of {@link ControlRequest.QueryFreeze}; empty without an answer. */
  public static Optional<State> stateIn(Outcome outcome) {
    return outcome instanceof Outcome.Done done
            && done.result() instanceof Result.Replied(ReplyValue.Bulk(Bytes name))
        ? Optional.of(State.valueOf(name.utf8()))
        : Optional.empty();
  }

  public static boolean isPaused(Outcome outcome) {
    return outcome.isRefusedAs(RefusalKind.PAUSED);
  }

  public State at(long shardTime) {
    if (frozen) {
      return State.FROZEN;
    } else if (shardTime >= writesPausedUntil) {
      return State.OPEN;
    }
    return shardTime < readsPausedUntil ? State.PAUSED : State.WRITES_PAUSED;
  }

  /** The state after a change at that time. As in Redis, a pause never shortens an earlier one. */
  public Freeze after(FreezeChange change, long shardTime) {
    long end =
        shardTime + change.millis() < shardTime ? Long.MAX_VALUE : shardTime + change.millis();
    long writes = Math.max(writesPausedUntil, end);
    return switch (change.kind()) {
      case FREEZE -> new Freeze(true, writesPausedUntil, readsPausedUntil);
      case THAW -> new Freeze(false, writesPausedUntil, readsPausedUntil);
      case PAUSE_WRITES -> new Freeze(frozen, writes, readsPausedUntil);
      case PAUSE_ALL -> new Freeze(frozen, writes, Math.max(readsPausedUntil, end));
      case UNPAUSE -> new Freeze(frozen, NEVER, NEVER);
    };
  }

  public void write(ByteWriter out) {
    out.putBoolean(frozen);
    out.putLong(writesPausedUntil);
    out.putLong(readsPausedUntil);
  }

  public static Freeze read(ByteReader in) {
    return new Freeze(in.takeBoolean(), in.takeLong(), in.takeLong());
  }
}
