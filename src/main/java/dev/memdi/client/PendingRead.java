package dev.memdi.client;

import dev.memdi.api.Changes;
import dev.memdi.api.Copies;
import dev.memdi.api.Key;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.resharding.Continuation;
import dev.memdi.client.protocol.ChangesAnswer;
import dev.memdi.client.protocol.ChangesQuestion;
import dev.memdi.client.protocol.ChangesRequest;
import dev.memdi.client.protocol.ClientAnswer;
import dev.memdi.client.protocol.ClientMessage;
import dev.memdi.client.protocol.ContinuationAnswer;
import dev.memdi.client.protocol.NodeAnswer;
import dev.memdi.client.protocol.QuorumReadAnswer;
import dev.memdi.client.protocol.QuorumReadRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A call that changes nothing, so it can always be retried. */
final class PendingRead implements PendingCall {
  /** A node answers a poll earlier, even if it has to ask several others. */
  private static final long MAX_WAIT = Duration.ofMinutes(1).toNanos();

  private interface Message {
    ClientMessage of(long sequence, Duration left);
  }

  private final String keyspace;
  private final int shard;
  private final long deadline;
  private final Message message;
  private final Consumer<@Nullable NodeAnswer> whenDone; // gets null if there is no answer
  private final Consumer<Refusal> whenRefused;
  private final AtomicBoolean over = new AtomicBoolean();

  private PendingRead(
      String keyspace,
      int shard,
      long deadline,
      Message message,
      Consumer<@Nullable NodeAnswer> whenDone,
      Consumer<Refusal> whenRefused) {
    this.keyspace = keyspace;
    this.shard = shard;
    this.deadline = deadline;
    this.message = message;
    this.whenDone = whenDone;
    this.whenRefused = whenRefused;
  }

  /**
   * A poll for changes. Without an answer, it ends as if nothing had changed, and the watch polls
   * again.
   */
  static PendingRead ofChanges(
      String keyspace,
      ChangesQuestion question,
      Consumer<Changes> whenDone,
      Consumer<Continuation> whenContinued,
      Consumer<Refusal> whenRefused) {
    Changes none =
        new Changes(question.number(), question.from(), question.from(), false, List.of());
    return new PendingRead(
        keyspace,
        question.shard(),
        System.nanoTime() + MAX_WAIT,
        (sequence, left) -> new ChangesRequest(sequence, keyspace, question),
        answer -> {
          if (answer instanceof ContinuationAnswer found) {
            whenContinued.accept(found.continuation());
          } else {
            whenDone.accept(answer instanceof ChangesAnswer found ? found.changes() : none);
          }
        },
        whenRefused);
  }

  /** A read of a key from several replicas. Without an answer, it ends with no replicas. */
  static PendingRead ofCopies(
      String keyspace,
      int shard,
      Key key,
      boolean all,
      Duration timeout,
      Consumer<Copies> whenDone,
      Consumer<Refusal> whenRefused) {
    Copies none = new Copies(0, List.of());
    return new PendingRead(
        keyspace,
        shard,
        System.nanoTime() + timeout.toNanos(),
        (sequence, left) -> new QuorumReadRequest(sequence, keyspace, shard, key, all, left),
        answer -> whenDone.accept(answer instanceof QuorumReadAnswer found ? found.copies() : none),
        whenRefused);
  }

  @Override
  public String keyspace() {
    return keyspace;
  }

  @Override
  public int shard() {
    return shard;
  }

  @Override
  public ClientMessage message(long sequence, long now) {
    return message.of(sequence, Duration.ofNanos(Math.max(1_000_000, deadline - now)));
  }

  /** The node may wait for other nodes. */
  @Override
  public boolean expectsPromptAnswer() {
    return false;
  }

  @Override
  public boolean isExpired(long now) {
    return now - deadline > 0;
  }

  @Override
  public void nodeResponds(long now) {}

  @Override
  public boolean mayBeRetried() {
    return true;
  }

  /** A read has no session. */
  @Override
  public boolean loseSession() {
    return true;
  }

  @Override
  public void markMaybeDone() {
    // it changes nothing
  }

  @Override
  public void end(NodeAnswer answer) {
    if (answer instanceof ClientAnswer refused
        && refused.outcome() instanceof Outcome.Refused why) {
      refuse(why.refusal());
    } else if (over.compareAndSet(false, true)) {
      whenDone.accept(answer);
    }
  }

  @Override
  public void refuse(Refusal why) {
    if (over.compareAndSet(false, true)) {
      whenRefused.accept(why);
    }
  }

  @Override
  public void giveUp(boolean sent, String why) {
    if (over.compareAndSet(false, true)) {
      whenDone.accept(null);
    }
  }
}
