package dev.memdi.api.codec;

import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.SizeEstimate;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The largest answer that the sender of a read has room for. It is a power of two, whose exponent
 * travels in bits 55 to 60 of the read's number. Nodes of earlier releases return the number as it
 * is, and send 0, which allows any answer.
 */
public final class ReadAllowance {
  private static final String ANSWER = "an answer without a reservation";
  private static final int SHIFT = 55;
  private static final long BITS = 63L << SHIFT;

  private ReadAllowance() {}

  /** The number of a read that allows more than half of {@code bytes}, and at most all of them. */
  public static long with(long sequence, long bytes) {
    return sequence | (long) (63 - Long.numberOfLeadingZeros(bytes)) << SHIFT;
  }

  public static long without(long number) {
    return number & ~BITS;
  }

  /** The bytes that the read with this number allows. */
  public static long of(long number) {
    return (number & BITS) == 0 ? Long.MAX_VALUE : 1L << ((number & BITS) >> SHIFT);
  }

  public static Refusal refusal(long size, long allowed) {
    return new Refusal.TooLarge(ANSWER, size, allowed);
  }

  /** The refusal of a read whose answer is over its allowance; null for other outcomes. */
  public static Refusal.@Nullable TooLarge excess(Outcome outcome) {
    return outcome instanceof Outcome.Refused(Refusal.TooLarge large) && large.what().equals(ANSWER)
        ? large
        : null;
  }

  /** Replaces a result that is too large by its refusal. */
  public static Result bound(Result result, long allowed) {
    long size = allowed == Long.MAX_VALUE ? 0 : SizeEstimate.of(result);
    return size <= allowed ? result : new Result.Failed(refusal(size, allowed));
  }

  /**
   * Reads the parts of an answer, and fails as soon as they exceed the allowance or the limit of
   * all answers. The size in the refusal assumes that the other parts are alike. Null if a part is.
   */
  public static <T> @Nullable Result many(
      List<T> parts, Function<T, @Nullable Result> reader, long allowed, long limit) {
    List<Result> results = new ArrayList<>(parts.size());
    long size = 0;
    for (T part : parts) {
      Result result = reader.apply(part);
      if (result == null) {
        return null;
      }
      results.add(result);
      size += SizeEstimate.of(result);
      if (size > Math.min(allowed, limit)) {
        long all = size * parts.size() / results.size();
        return new Result.Failed(
            size > limit
                ? new Refusal.TooLarge("the answer", all, limit)
                : refusal(Math.min(all, limit), allowed));
      }
    }
    return new Result.Many(results);
  }
}
