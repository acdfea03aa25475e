package dev.memdi.client;

import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.WriteNumber;
import dev.memdi.client.protocol.ClientAnswer;
import dev.memdi.client.protocol.ClientMessage;
import dev.memdi.client.protocol.ClientRequest;
import dev.memdi.client.protocol.NodeAnswer;
import dev.memdi.client.protocol.NumberedRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** A request until its outcome is known. Thread-safe. */
final class PendingRequest implements PendingCall {
  /** The node itself answers at the timeout; its answer needs this long to arrive. */
  private static final long ANSWER_GRACE = Duration.ofSeconds(1).toNanos();

  private final String keyspace;
  private final int shard;
  private final Request request;
  private volatile long deadline;
  private final Consumer<Outcome> whenDone;
  private final AtomicBoolean over = new AtomicBoolean();
  private final Optional<WriteSession> session;
  private final long number;
  private volatile boolean numbered;
  private volatile boolean maybeDone;

  /**
   * @param shard see {@link dev.memdi.client.protocol.ClientRequest}
   * @param session for a write, if there is one
   */
  PendingRequest(
      String keyspace,
      int shard,
      Request request,
      Optional<WriteSession> session,
      Consumer<Outcome> whenDone,
      long now) {
    this.keyspace = keyspace;
    this.shard = shard;
    this.request = request;
    this.deadline = now + request.timeout().toNanos();
    this.whenDone = whenDone;
    this.session = session;
    this.number = session.map(WriteSession::take).orElse(0L);
    this.numbered = number > 0;
  }

  @Override
  public String keyspace() {
    return keyspace;
  }

  @Override
  public int shard() {
    return shard;
  }

  /** The request with the time that is left for it. */
  @Override
  public ClientMessage message(long sequence, long now) {
    Duration left = Duration.ofNanos(Math.max(1_000_000, deadline - now));
    Request rest = request.within(left);
    if (!numbered) {
      return new ClientRequest(sequence, keyspace, shard, rest);
    }
    WriteSession used = session.orElseThrow();
    WriteNumber write = new WriteNumber(used.ticket().session(), number, used.floor());
    return new NumberedRequest(
        new ClientRequest(sequence, keyspace, shard, rest.with(write)), used.ticket());
  }

  /** Once its node has waited beyond the timeout, another node would get a whole one. */
  @Override
  public void nodeResponds(long now) {
    if (request.patience() != Request.Patience.NONE && isExpired(now)) {
      deadline = now + request.timeout().toNanos();
    }
  }

  @Override
  public boolean expectsPromptAnswer() {
    return true;
  }

  @Override
  public boolean isExpired(long now) {
    return now - deadline > ANSWER_GRACE;
  }

  @Override
  public boolean mayBeRetried() {
    return numbered || RetryRules.isIdempotent(request.operation());
  }

  @Override
  public void markMaybeDone() {
    maybeDone = true;
  }

  /** Drops the number. The write may be sent again unless another node may have executed it. */
  @Override
  public boolean loseSession() {
    session.ifPresent(WriteSession::reject);
    numbered = false;
    return !maybeDone;
  }

  @Override
  public void end(NodeAnswer answer) {
    end(
        answer instanceof ClientAnswer(long sequence, boolean moved, Outcome outcome)
            ? outcome
            : new Outcome.Unknown(
                "a node failed while it executed this, and another one does not know its session"));
  }

  @Override
  public void refuse(Refusal why) {
    end(new Outcome.Refused(why));
  }

  /** Passes the outcome on, unless there was one before. */
  private void end(Outcome outcome) {
    if (over.compareAndSet(false, true)) {
      if (number > 0) {
        session.ifPresent(used -> used.end(number));
      }
      whenDone.accept(
          maybeDone
              ? RetryRules.outcomeOfAllAttempts(request.operation(), numbered, outcome)
              : outcome);
    }
  }

  @Override
  public void giveUp(boolean sent, String why) {
    boolean certain = !sent || request.operation() instanceof Operation.Read;
    Outcome outcome =
        certain ? new Outcome.Refused(new Refusal.Unavailable(why)) : new Outcome.Unknown(why);
    Thread.startVirtualThread(() -> end(outcome));
  }
}
