package dev.memdi.client;

import dev.memdi.api.Changes;
import dev.memdi.api.Refusal;
import dev.memdi.client.protocol.ChangesAnswer;
import dev.memdi.client.protocol.ChangesQuestion;
import dev.memdi.client.protocol.ChangesRequest;
import dev.memdi.client.protocol.ClientMessage;
import dev.memdi.client.protocol.ClusterMap;
import dev.memdi.client.protocol.NodeAnswer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A poll for changes. Without an answer, it ends as if nothing had changed, and the watch polls
 * again.
 */
final class PendingChanges extends PendingRead<Changes> {
  /** A node answers earlier, even if it has to ask several others. */
  private static final long LONGEST = Duration.ofMinutes(1).toNanos();

  private final String keyspace;
  private final ChangesQuestion question;

  PendingChanges(
      String keyspace,
      ChangesQuestion question,
      Consumer<Changes> whenDone,
      Consumer<Refusal> whenRefused,
      long now) {
    super(now + LONGEST, whenDone, whenRefused);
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
  public int level() {
    return question.isOfKey() ? ClusterMap.COMMANDS : ClusterMap.WATCHES;
  }

  @Override
  Optional<Changes> found(NodeAnswer answer) {
    return answer instanceof ChangesAnswer found ? Optional.of(found.changes()) : Optional.empty();
  }

  @Override
  Changes nothing() {
    return new Changes(question.number(), question.from(), question.from(), false, List.of());
  }
}
