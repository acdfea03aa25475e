package dev.memdi.api.codec;

import dev.memdi.api.Bytes;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import java.time.Duration;

/**
 * Encodes and decodes {@link Operation.Set}. TTLs have a precision of a millisecond, as in {@link
 * Expiry.After}.
 *
 * <p>One byte has both tags: the expiry in the low half, the condition in the high half.
 */
final class SetCodec {
  private static final int NEVER = 0;
  private static final int KEEP = 1;
  private static final int AFTER = 2;

  private SetCodec() {}

  static void write(Operation.Set set, ByteWriter out) {
    int expiry =
        switch (set.expiry()) {
          case Expiry.Never() -> NEVER;
          case Expiry.Keep() -> KEEP;
          case Expiry.After ignored -> AFTER;
        };
    out.putByte(expiry | ConditionCodec.tagOf(set.condition()) << 4);
    out.putKey(set.key());
    out.putBytes(set.value());
    if (set.expiry() instanceof Expiry.After(Duration ttl)) {
      out.putVarint(ttl.toMillis());
    }
    ConditionCodec.putDetail(set.condition(), out);
  }

  static Operation.Set read(ByteReader in) {
    int mode = in.takeByte();
    Key key = in.takeKey();
    Bytes value = in.takeBytes();
    Expiry expiry =
        switch (mode & 0xF) {
          case NEVER -> Expiry.NEVER;
          case KEEP -> Expiry.KEEP;
          case AFTER -> new Expiry.After(takeTtl(in));
          default -> throw new MalformedBytesException("unknown expiry tag " + (mode & 0xF));
        };
    return new Operation.Set(key, value, expiry, ConditionCodec.takeDetail(mode >> 4, in));
  }

  private static Duration takeTtl(ByteReader in) {
    long millis = in.takeUpTo(Long.MAX_VALUE, "a TTL");
    if (millis < 1) {
      throw new MalformedBytesException("a TTL must be at least 1 ms");
    }
    return Duration.ofMillis(millis);
  }
}
