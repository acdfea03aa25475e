package dev.memdi.coordination;

import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.CommitReply;
import dev.memdi.store.transaction.TransactionCodec;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Sends a coordinator's messages to shards, with retries and adaptive timeouts. {@link #cancelAll}
 * stops the retries of all earlier messages, and discards their replies.
 */
final class ShardMessenger {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final CoordinatorHost host;
  private final Set<Integer> unresponsive = new HashSet<>();
  private final Map<Integer, BatchId> aborting = new HashMap<>();
  private long generation;
  private long slowestMillis; // a decaying maximum of the round-trip times

  ShardMessenger(CoordinatorHost host) {
    this.host = host;
  }

  static Optional<Bytes> payload(Outcome outcome) {
    return outcome instanceof Outcome.Done(Result.Replied(ReplyValue.Bulk(Bytes bytes)), _)
        ? Optional.of(bytes)
        : Optional.empty();
  }

  void cancelAll() {
    generation++;
    unresponsive.clear();
    aborting.clear();
  }

  /** A callback that does nothing after {@link #cancelAll}. */
  <T> Consumer<T> unlessCancelled(Consumer<T> callback) {
    long since = generation;
    return value -> {
      if (since == generation) {
        callback.accept(value);
      }
    };
  }

  void later(Duration delay, Runnable task) {
    Consumer<Runnable> guarded = unlessCancelled(Runnable::run);
    host.schedule(delay, () -> guarded.accept(task));
  }

  /**
   * Sends a message, and reports an empty reply on a timeout. The shard may still apply the message
   * later. The timeout grows while replies are slow, or an overloaded cluster would abort every
   * batch.
   */
  void sendOnce(
      int shard,
      Operation.Coordination message,
      Duration timeout,
      Consumer<Optional<CommitReply>> reply) {
    // A small lock times out behind a long command, since waiting would block other shards too.
    sendOnce(
        shard, message, timeout, message.message().length() > CoordinatorLimits.LOOP_BYTES, reply);
  }

  /** With {@code waits}, the timeout does not count while the shard runs a long command. */
  void sendOnce(
      int shard,
      Operation.Coordination message,
      Duration timeout,
      boolean waits,
      Consumer<Optional<CommitReply>> reply) {
    long sentAt = host.millis();
    Consumer<Outcome> whenDone =
        unlessCancelled(outcome -> {
          Optional<CommitReply> got = payload(outcome).map(TransactionCodec::readReply);
          if (got.isPresent()) {
            slowestMillis =
                Math.max(
                    Math.min(host.millis() - sentAt, TIMEOUT.toMillis()), slowestMillis * 15 / 16);
          }
          reply.accept(got);
        });
    host.submit(shard, message, adaptTimeout(timeout), waits, whenDone);
  }

  /** Extends the {@code usual} timeout while recent replies have been slow. */
  Duration adaptTimeout(Duration usual) {
    long slow = Math.min(3 * slowestMillis, TIMEOUT.toMillis());
    return Duration.ofMillis(Math.max(usual.toMillis(), slow));
  }

  /** Retries a message until the shard has applied all of it. */
  void send(int shard, CommitMessage message, Consumer<CommitReply> whenDone) {
    send(shard, TransactionCodec.operation(message), whenDone);
  }

  void send(int shard, Operation.Coordination message, Consumer<CommitReply> whenDone) {
    sendOnce(
        shard,
        message,
        TIMEOUT,
        /* waits= */ true,
        reply -> {
          switch (reply.orElse(null)) {
            case null -> later(CoordinatorLimits.RETRY_DELAY, () -> send(shard, message, whenDone));
            case CommitReply.Unfinished _ -> {
              host.progressed();
              send(shard, message, whenDone);
            }
            case CommitReply last -> whenDone.accept(last);
          }
        });
  }

  /** The shards that have timed out, and have not acknowledged an abort since. */
  Set<Integer> unresponsive() {
    return unresponsive;
  }

  /** Drops a shard's lock of this batch or an earlier one, in the background. */
  void abort(int shard, BatchId id) {
    if (aborting.put(shard, id) == null) {
      sendAbort(shard, id);
    }
  }

  private void sendAbort(int shard, BatchId id) {
    send(
        shard,
        new CommitMessage.Release(id, Optional.empty()),
        _ -> {
          unresponsive.remove(shard);
          if (!aborting.remove(shard, id)) {
            sendAbort(shard, aborting.getOrDefault(shard, id));
          }
        });
  }
}
