package dev.memdi.api.codec;

import dev.memdi.api.Ack;
import dev.memdi.api.Key;
import dev.memdi.api.Refusal;
import dev.memdi.api.Revision;

/**
 * Encodes and decodes refusals as a tag and fields. The constructors read the kind from the text.
 */
final class RefusalCodec {
  private static final int CONDITION_FAILED = 1;
  private static final int NOT_AN_INTEGER = 2;
  private static final int OVERFLOW = 3;
  private static final int TOO_LARGE = 4;
  private static final int CROSS_SHARD = 5;
  private static final int ACK_UNAVAILABLE = 6;
  private static final int BUSY = 7;
  private static final int UNAVAILABLE = 8;
  private static final int INVALID = 9;

  private RefusalCodec() {}

  static void write(Refusal refusal, ByteWriter out) {
    switch (refusal) {
      case Refusal.ConditionFailed(Key key, Revision revision) -> {
        out.putByte(CONDITION_FAILED);
        out.putKey(key);
        out.putVarint(revision.index());
      }
      case Refusal.NotAnInteger(Key key) -> out.tag(NOT_AN_INTEGER).putKey(key);
      case Refusal.Overflow(Key key) -> out.tag(OVERFLOW).putKey(key);
      case Refusal.TooLarge large -> {
        out.putByte(TOO_LARGE);
        out.putText(large.what());
        out.putSigned(large.size());
        out.putSigned(large.limit());
      }
      case Refusal.CrossShard() -> out.putByte(CROSS_SHARD);
      case Refusal.AckUnavailable(Ack ack, String why) -> {
        out.putByte(ACK_UNAVAILABLE);
        out.putByte(OutcomeCodec.tagOf(ack));
        out.putText(why);
      }
      case Refusal.Busy busy -> out.tag(BUSY).putText(busy.what());
      case Refusal.Unavailable unavailable -> out.tag(UNAVAILABLE).putText(unavailable.why());
      case Refusal.Invalid invalid -> out.tag(INVALID).putText(invalid.message());
    }
  }

  static Refusal read(ByteReader in) {
    int tag = in.takeByte();
    return switch (tag) {
      case CONDITION_FAILED -> new Refusal.ConditionFailed(in.takeKey(), in.takeRevision());
      case NOT_AN_INTEGER -> new Refusal.NotAnInteger(in.takeKey());
      case OVERFLOW -> new Refusal.Overflow(in.takeKey());
      case TOO_LARGE -> new Refusal.TooLarge(in.takeText(), in.takeSigned(), in.takeSigned());
      case CROSS_SHARD -> new Refusal.CrossShard();
      case ACK_UNAVAILABLE -> new Refusal.AckUnavailable(OutcomeCodec.takeAck(in), in.takeText());
      case BUSY -> new Refusal.Busy(in.takeText());
      case UNAVAILABLE -> new Refusal.Unavailable(in.takeText());
      case INVALID -> new Refusal.Invalid(in.takeText());
      default -> throw new MalformedBytesException("unknown refusal tag " + tag);
    };
  }
}
