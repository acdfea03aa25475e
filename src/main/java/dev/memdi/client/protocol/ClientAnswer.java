package dev.memdi.client.protocol;

import dev.memdi.api.Bytes;
import dev.memdi.api.Outcome;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.api.codec.OutcomeCodec;

/** The answer to a {@link ClientRequest}, or why a {@link ChangesRequest} is refused. */
public record ClientAnswer(long sequence, boolean moved, Outcome outcome) implements NodeAnswer {
  @Override
  public Bytes toBytes() {
    ByteWriter out = NodeAnswer.begin(sequence, moved ? MOVED : 0);
    OutcomeCodec.write(outcome, out);
    return out.toBytes();
  }

  /** Reads an answer. An outcome that this version can't decode becomes {@code Unknown}. */
  static ClientAnswer read(long sequence, boolean moved, ByteReader in) {
    try {
      return new ClientAnswer(sequence, moved, OutcomeCodec.read(in));
    } catch (MalformedBytesException e) {
      return new ClientAnswer(
          sequence, moved, new Outcome.Unknown("can't read the node's answer: " + e.getMessage()));
    }
  }
}
