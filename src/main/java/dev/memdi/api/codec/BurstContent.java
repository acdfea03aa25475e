package dev.memdi.api.codec;

import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import java.util.function.Predicate;

/**
 * What the writes of a burst are. A burst has only one of these, so a leader need not decode it.
 */
public enum BurstContent {
  /** Writes that a shard executes by itself. */
  PLAIN,
  /** {@link Operation.Exec}s, which go to the coordinator and not into the log. */
  EXECS,
  /** Messages of a coordinator. */
  COORDINATION;

  public static BurstContent of(Operation operation) {
    return operation instanceof Operation.Exec
        ? EXECS
        : operation instanceof Operation.Coordination ? COORDINATION : PLAIN;
  }

  /** The incarnation of the edge that has sent a burst of plain writes; 0 for any other burst. */
  public static long edgeOfPlain(Burst burst) {
    return of(burst) == PLAIN ? new BurstDecoder(burst).incarnation() : 0;
  }

  /** The first bytes of the first message of a coordinator's burst. The rest may be huge. */
  public static Bytes startOfMessage(Burst burst) {
    return new BurstDecoder(burst).startOfMessage();
  }

  /** Whether it is a coordinator's burst with a matching message. No message is copied. */
  public static boolean hasMessage(Burst burst, Predicate<ByteReader> matches) {
    if (of(burst) == COORDINATION) {
      for (BurstDecoder messages = new BurstDecoder(burst); messages.hasNext(); ) {
        if (matches.test(messages.nextMessage())) {
          return true;
        }
      }
    }
    return false;
  }

  public static BurstContent of(Burst burst) {
    return switch (new BurstDecoder(burst).firstTag()) {
      case OperationCodec.EXEC -> EXECS;
      case OperationCodec.COORDINATION -> COORDINATION;
      default -> PLAIN;
    };
  }
}
