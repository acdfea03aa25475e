package dev.memdi.api.codec;

import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Result;
import dev.memdi.api.SizeEstimate;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The largest answer that the sender of a request has free memory for. A request with a larger
 * answer is refused without any effect. The allowance travels as the exponent of a power of two; 0
 * allows any answer.
 *
 * <p>A write has it in its burst. A read has it in bits 55 to 60 of its number, which its answer
 * repeats.
 */
public final class Allowance {
  public static final long ANY = Long.MAX_VALUE;

  private static final int SHIFT = 55;
  private static final long BITS = 63L << SHIFT;

  private Allowance() {}

  /** The exponent that allows more than half of {@code bytes}, and at most all of them. */
  static int exponent(long bytes) {
    return bytes == ANY ? 0 : 63 - Long.numberOfLeadingZeros(bytes);
  }

  static long ofExponent(int exponent) {
    return exponent == 0 ? ANY : 1L << exponent;
  }

  /** The number of a read with that allowance. */
  public static long with(long sequence, long bytes) {
    return sequence | (long) exponent(bytes) << SHIFT;
  }

  public static long without(long number) {
    return number & ~BITS;
  }

  /** The bytes that the read with this number allows. */
  public static long of(long number) {
    return ofExponent((int) ((number & BITS) >> SHIFT));
  }

  public static Refusal refusal(long size, long allowed) {
    return RefusalKind.OVER_ALLOWANCE.tooLarge(size, allowed);
  }

  /** The refusal of a request whose answer is over its allowance; null for other outcomes. */
  public static Refusal.@Nullable TooLarge excess(Outcome outcome) {
    return outcome instanceof Outcome.Refused(Refusal.TooLarge large)
            && large.kind() == RefusalKind.OVER_ALLOWANCE
        ? large
        : null;
  }

  /** Replaces a result that is too large by its refusal. */
  public static Result bound(Result result, long allowed) {
    long size = allowed == ANY ? 0 : SizeEstimate.of(result);
    return size <= allowed ? result : new Result.Failed(refusal(size, allowed));
  }

  /**
   * Reads the parts of an answer, and fails if they exceed the allowance or the limit of all
   * answers. Above the limit, the size in the refusal is an extrapolation. Null if a part is.
   */
  public static <T> @Nullable Result many(
      List<T> parts, Function<T, @Nullable Result> reader, long allowed, long limit) {
    List<Result> results = new ArrayList<>(parts.size());
    long size = 0;
    int count = 0;
    for (T part : parts) {
      Result result = reader.apply(part);
      if (result == null) {
        return null;
      }
      size += SizeEstimate.of(result);
      count++;
      if (size > limit) {
        return new Result.Failed(
            new Refusal.TooLarge("the answer", size * parts.size() / count, limit));
      }
      if (size <= allowed) {
        results.add(result);
      }
    }
    return size > allowed ? new Result.Failed(refusal(size, allowed)) : new Result.Many(results);
  }
}
