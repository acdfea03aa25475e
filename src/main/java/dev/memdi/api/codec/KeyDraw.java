package dev.memdi.api.codec;

import dev.memdi.api.Bytes;
import dev.memdi.api.DrawnKey;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;

/** Asks for one of the stored keys with a prefix. It is sent as a fetch, which no client may do. */
public record KeyDraw(Bytes prefix, long seed) {
  /** A fetch that asks for no rows begins with 0. The other ones have lower tags. */
  private static final Bytes MARK = Bytes.wrap(new byte[] {0, 64});

  public static boolean isIn(Operation operation) {
    return operation instanceof Operation.Fetch(Bytes query) && query.startsWith(MARK);
  }

  public static KeyDraw of(Operation.Fetch fetch) {
    ByteReader in = new ByteReader(fetch.query().from(MARK.length()));
    return new KeyDraw(in.takeBytes(), in.takeSigned());
  }

  public Operation toOperation() {
    ByteWriter out = new ByteWriter();
    out.putBytes(prefix);
    out.putSigned(seed);
    return new Operation.Fetch(MARK.concat(out.toBytes()));
  }

  public static Result toResult(DrawnKey drawn) {
    ByteWriter out = new ByteWriter();
    out.putSigned(drawn.among());
    out.putOptional(drawn.key(), key -> out.putBytes(key.bytes()));
    return new Result.Replied(ReplyValue.bulk(out.toBytes()));
  }

  /** A read that had no shard or prefix to ask has another result, which means no keys. */
  public static DrawnKey drawn(Result result) {
    if (!(result instanceof Result.Replied(ReplyValue.Bulk(Bytes answer)))) {
      return DrawnKey.NONE;
    }
    ByteReader in = new ByteReader(answer);
    return new DrawnKey(in.takeSigned(), in.takeOptional(() -> new Key(in.takeBytes())));
  }
}
