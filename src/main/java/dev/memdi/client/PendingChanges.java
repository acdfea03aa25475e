package dev.memdi.client;

import dev.memdi.api.Changes;
import dev.memdi.api.Refusal;
import dev.memdi.api.resharding.Continuation;
import dev.memdi.client.protocol.ChangesAnswer;
import dev.memdi.client.protocol.ChangesQuestion;
import dev.memdi.client.protocol.ChangesRequest;
import dev.memdi.client.protocol.ClientMessage;
import dev.memdi.client.protocol.ContinuationAnswer;
import dev.memdi.client.protocol.NodeAnswer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A poll for changes. Without an answer, it ends as if nothing had changed, and the watch polls
 * again.
 */
final class PendingChanges extends PendingRead<NodeAnswer> {
  /** A node answers earlier, even if it has to ask several others. */
  private static final long MAX_WAIT = Duration.ofMinutes(1).toNanos();

  private final String keyspace;
  private final ChangesQuestion question;

  PendingChanges(
      String keyspace,
      ChangesQuestion question,
      Consumer<Changes> whenDone,
      Consumer<Continuation> whenContinued,
      Consumer<Refusal> whenRefused,
      long now) {
    super(
        now + MAX_WAIT,
        answer -> {
          if (answer instanceof ContinuationAnswer found) {
            whenContinued.accept(found.continuation());
          } else {
            whenDone.accept(((ChangesAnswer) answer).changes());
          }
        },
        whenRefused);
    this.keyspace = keyspace;
    this.question = question;
  }

  @Override
  public String keyspace() {
    return keyspace;
  }

  @Override
  public int shard() {
    return question.shard();
  }

  @Override
  public ClientMessage message(long sequence, long now) {
    return new ChangesRequest(sequence, keyspace, question);
  }

  @Override
  Optional<NodeAnswer> found(NodeAnswer answer) {
    return Optional.of(answer)
        .filter(it -> it instanceof ChangesAnswer || it instanceof ContinuationAnswer);
  }

  @Override
  NodeAnswer nothing() {
    return new ChangesAnswer(
        0,
        false,
        new Changes(question.number(), question.from(), question.from(), false, List.of()));
  }
}
