package dev.memdi.client.protocol;

import dev.memdi.api.Bytes;
import dev.memdi.api.Copies;
import dev.memdi.api.Result;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.api.codec.ResultCodec;
import java.util.Optional;

/** The answer to a {@link QuorumReadRequest} that is not refused. */
public record QuorumReadAnswer(long sequence, boolean moved, Copies copies) implements NodeAnswer {
  @Override
  public Bytes toBytes() {
    ByteWriter out = NodeAnswer.begin(sequence, QUORUM_READ | (moved ? MOVED : 0));
    out.putVarint(copies.voters());
    out.putVarint(copies.copies().size());
    for (Copies.Copy replica : copies.copies()) {
      out.putText(replica.node());
      out.putVarint(replica.applied());
      ResultCodec.write(replica.found().map(Result.class::cast).orElse(new Result.Missing()), out);
    }
    return out.toBytes();
  }

  static QuorumReadAnswer read(long sequence, boolean moved, ByteReader in) {
    int voters = (int) in.takeUpTo(Integer.MAX_VALUE, "the number of replicas");
    return new QuorumReadAnswer(
        sequence, moved, new Copies(voters, in.takeList("replicas", () -> takeCopy(in))));
  }

  private static Copies.Copy takeCopy(ByteReader in) {
    return new Copies.Copy(
        in.takeText(), in.takeUpTo(Long.MAX_VALUE, "a revision"), found(ResultCodec.read(in)));
  }

  private static Optional<Result.Found> found(Result result) {
    return switch (result) {
      case Result.Found found -> Optional.of(found);
      case Result.Missing missing -> Optional.empty();
      default -> throw new MalformedBytesException("a replica has answered something else");
    };
  }
}
