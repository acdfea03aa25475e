package dev.memdi.client.protocol;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.ChangesCodec;
import dev.memdi.api.codec.MalformedBytesException;

/** The answer to a {@link ClientMessage}: its number, a byte of flags, and the content. */
public sealed interface NodeAnswer
    permits ClientAnswer, ChangesAnswer, ContinuationAnswer, QuorumReadAnswer, UnknownSession {
  /** The first word of each push message with answers. */
  Bytes PUSH = Bytes.utf8("memdi");

  /** Another node leads the shard, which a new {@link ClusterMap} names. */
  int MOVED = 1;

  /** The content is a {@link ChangesAnswer}. */
  int CHANGES = 2;

  /** The changes have causes. */
  int CAUSES = 4;

  /** The content is a {@link QuorumReadAnswer}. */
  int QUORUM_READ = 8;

  /** There is no content: see {@link UnknownSession}. */
  int NO_SESSION = 16;

  /** The content is a {@link ContinuationAnswer}. */
  int CONTINUATION = 32;

  long sequence();

  /** Whether another node leads the shard. */
  boolean moved();

  Bytes toBytes();

  /** Throws {@link MalformedBytesException}. */
  static NodeAnswer of(Bytes bytes) {
    ByteReader in = new ByteReader(bytes);
    long sequence = in.takeVarint();
    int flags = in.takeByte();
    boolean moved = (flags & MOVED) != 0;
    return switch (flags & ~MOVED) {
      case 0 -> ClientAnswer.read(sequence, moved, in);
      case CHANGES -> new ChangesAnswer(sequence, moved, ChangesCodec.read(in, false));
      case CHANGES | CAUSES -> new ChangesAnswer(sequence, moved, ChangesCodec.read(in, true));
      case CONTINUATION -> ContinuationAnswer.read(sequence, in);
      case NO_SESSION -> new UnknownSession(sequence, moved);
      case QUORUM_READ -> QuorumReadAnswer.read(sequence, moved, in);
      default -> throw new MalformedBytesException("unknown kind of answer " + flags);
    };
  }

  /** Begins an answer. */
  static ByteWriter begin(long sequence, int flags) {
    ByteWriter out = ByteWriter.inPieces(64);
    out.putVarint(sequence);
    out.putByte(flags);
    return out;
  }
}
