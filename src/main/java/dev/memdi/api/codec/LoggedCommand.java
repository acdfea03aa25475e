package dev.memdi.api.codec;

import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.SetRun;
import dev.memdi.api.WriteBounds;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A command in a {@link dev.memdi.api.Burst}, applied to a shard's state. */
public sealed interface LoggedCommand {
  /** The number of log indices that it takes. */
  default int indices() {
    return this instanceof Client client ? SetRun.indicesOf(client.write()) : 1;
  }

  /**
   * A client's write.
   *
   * @param incarnation the incarnation of the edge that sent the write
   * @param floor the lowest sequence for which that edge still waits at this shard
   * @param sequence the number that the edge gave to the write
   * @param whole whether one of memdi's own limits refuses all steps of the write, and not just one
   * @param allowance see {@link Allowance}
   * @param omission what {@code write} lacks of the write that the edge has sent
   */
  record Client(
      long incarnation,
      long floor,
      long sequence,
      Operation.Write write,
      WriteBounds bounds,
      boolean whole,
      long allowance,
      @Nullable ControlRequest control,
      @Nullable Omission omission)
      implements LoggedCommand {

    public Client reducedTo(Operation.Write rest, Omission refused) {
      return new Client(
          incarnation, floor, sequence, rest, bounds, whole, allowance, null, refused);
    }

    /** The outcome for the edge, given that of {@link #write}. */
    public Outcome complete(Outcome outcome) {
      return omission == null ? outcome : omission.complete(outcome, bounds.lackOfRoom());
    }
  }

  /**
   * Removes keys whose TTL ended at or before this shard time, earliest first. One command removes
   * at most 4096 keys.
   */
  record Expire(long untilMillis) implements LoggedCommand {}

  /** Removes each key that still has that revision, unless it is locked. */
  record Evict(Map<Key, Long> revisions) implements LoggedCommand {}

  /**
   * Closes the session of an edge's incarnation that has ended. Its later writes are not applied.
   */
  record Forget(long incarnation) implements LoggedCommand {}
}
