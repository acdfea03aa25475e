package dev.memdi.api.codec;

import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Context;
import dev.memdi.api.Revision;

/**
 * Encodes and decodes conditions as a tag and a detail. The tag fits in half a byte, so that {@link
 * SetCodec} can combine it with another one.
 */
final class ConditionCodec {
  private static final int ALWAYS = 0;
  private static final int ABSENT = 1;
  private static final int PRESENT = 2;
  private static final int AT_REVISION = 3;
  private static final int HOLDS = 4;
  private static final int SEEN = 5;

  private ConditionCodec() {}

  static void write(Condition condition, ByteWriter out) {
    out.putByte(tagOf(condition));
    putDetail(condition, out);
  }

  static Condition read(ByteReader in) {
    return takeDetail(in.takeByte(), in);
  }

  static int tagOf(Condition condition) {
    return switch (condition) {
      case Condition.Always() -> ALWAYS;
      case Condition.Absent() -> ABSENT;
      case Condition.Present() -> PRESENT;
      case Condition.AtRevision ignored -> AT_REVISION;
      case Condition.Holds ignored -> HOLDS;
      case Condition.Seen ignored -> SEEN;
    };
  }

  static void putDetail(Condition condition, ByteWriter out) {
    switch (condition) {
      case Condition.Always() -> {}
      case Condition.Absent() -> {}
      case Condition.Present() -> {}
      case Condition.AtRevision(Revision revision) -> out.putVarint(revision.index());
      case Condition.Holds(Bytes value) -> out.putBytes(value);
      case Condition.Seen(Context context) -> out.putBytes(context.bytes());
    }
  }

  static Condition takeDetail(int tag, ByteReader in) {
    return switch (tag) {
      case ALWAYS -> Condition.ALWAYS;
      case ABSENT -> Condition.ABSENT;
      case PRESENT -> Condition.PRESENT;
      case AT_REVISION -> new Condition.AtRevision(in.takeRevision());
      case HOLDS -> new Condition.Holds(in.takeBytes());
      case SEEN -> new Condition.Seen(new Context(in.takeBytes()));
      default -> throw new MalformedBytesException("unknown condition tag " + tag);
    };
  }
}
