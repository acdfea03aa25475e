package dev.memdi.client.protocol;

import dev.memdi.api.Bytes;

/**
 * The answer to a {@link NumberedRequest} whose session the node rejects, for example after the
 * user's secret has changed. The write was not executed.
 */
public record UnknownSession(long sequence, boolean moved) implements NodeAnswer {
  @Override
  public Bytes toBytes() {
    return NodeAnswer.begin(sequence, NO_SESSION | (moved ? MOVED : 0)).toBytes();
  }
}
