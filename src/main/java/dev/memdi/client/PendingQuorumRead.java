package dev.memdi.client;

import dev.memdi.api.Copies;
import dev.memdi.api.Refusal;
import dev.memdi.client.protocol.ClientMessage;
import dev.memdi.client.protocol.NodeAnswer;
import dev.memdi.client.protocol.QuorumReadAnswer;
import dev.memdi.client.protocol.QuorumReadRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A read of a key from several replicas. Without an answer, it ends with no replicas. */
final class PendingQuorumRead extends PendingRead<Copies> {
  private final QuorumReadRequest request;

  PendingQuorumRead(
      QuorumReadRequest request,
      Consumer<Copies> whenDone,
      Consumer<Refusal> whenRefused,
      long now) {
    super(now + request.timeout().toNanos(), whenDone, whenRefused);
    this.request = request;
  }

  @Override
  public String keyspace() {
    return request.keyspace();
  }

  @Override
  public int shard() {
    return request.shard();
  }

  @Override
  public ClientMessage message(long sequence, long now) {
    Duration left = Duration.ofNanos(Math.max(1_000_000, deadline() - now));
    return new QuorumReadRequest(sequence, keyspace(), shard(), request.key(), request.all(), left);
  }

  @Override
  Optional<Copies> found(NodeAnswer answer) {
    return answer instanceof QuorumReadAnswer found
        ? Optional.of(found.copies())
        : Optional.empty();
  }

  @Override
  Copies nothing() {
    return new Copies(0, List.of());
  }
}
