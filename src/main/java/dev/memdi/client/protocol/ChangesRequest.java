package dev.memdi.client.protocol;

import dev.memdi.api.Keyspaces;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;

/**
 * A {@link ChangesQuestion} of a client. A node answers after some seconds if nothing changes. It
 * may stop without an answer.
 */
public record ChangesRequest(long sequence, String keyspace, ChangesQuestion question)
    implements ClientMessage {
  static final int KIND_OF_KEY = 5;

  /** It may get a {@link ContinuationAnswer}. */
  static final int KIND_OF_GENERATION = 6;

  @Override
  public int shard() {
    return question.shard();
  }

  @Override
  public void write(ByteWriter out) {
    out.putByte(question.isOfKey() ? KIND_OF_KEY : KIND_OF_GENERATION);
    out.putVarint(sequence);
    out.putText(keyspace);
    out.putVarint(question.shard());
    out.putVarint(question.number() + 1L);
    out.putBytes(question.prefix());
    out.putVarint(question.from());
    if (!question.isOfKey()) {
      out.putVarint(question.shards());
    }
  }

  static ChangesRequest read(ByteReader in, int kind) {
    return new ChangesRequest(
        in.takeVarint(),
        in.takeText(),
        new ChangesQuestion(
            (int) in.takeUpTo(Integer.MAX_VALUE, "a shard"),
            (int) in.takeUpTo(Integer.MAX_VALUE, "a shard") - 1,
            in.takeBytes(),
            in.takeUpTo(Long.MAX_VALUE, "a revision"),
            kind == KIND_OF_KEY,
            kind == KIND_OF_GENERATION
                ? (int) in.takeUpTo(Keyspaces.MOST_SHARDS, "the number of shards")
                : 0));
  }
}
