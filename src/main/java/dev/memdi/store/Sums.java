package dev.memdi.store;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Step;
import dev.memdi.command.Numbers;
import java.math.BigDecimal;
import java.math.RoundingMode;
import org.jspecify.annotations.Nullable;

/** Adds to numbers that are stored as text; a missing one counts as 0. */
public sealed interface Sums {

  /** The sum as text. */
  record Sum(Bytes text) implements Sums {}

  /** There is no sum. */
  record None(Refusal refusal) implements Sums {}

  static Sums add(Key key, @Nullable Bytes text, long delta) {
    if (text != null && !Numbers.isInteger(text)) {
      return new None(new Refusal.NotAnInteger(key));
    }
    long number = text == null ? 0 : Numbers.parse(text);
    long sum = number + delta;
    return ((number ^ sum) & (delta ^ sum)) < 0
        ? new None(new Refusal.Overflow(key))
        : new Sum(Numbers.text(sum));
  }

  static Sums add(Key key, @Nullable Bytes text, BigDecimal delta) {
    BigDecimal number = text == null ? BigDecimal.ZERO : Numbers.decimal(text);
    if (number == null) {
      return new None(RefusalKind.NOT_A_DECIMAL.with(key.toString()));
    }
    BigDecimal exact = number.add(delta);
    int scale = Math.min(exact.scale(), Step.AddDecimal.FRACTION); // more zeros would only go again
    BigDecimal sum = exact.setScale(scale, RoundingMode.HALF_EVEN).stripTrailingZeros();
    return sum.precision() - sum.scale() > Step.AddDecimal.WHOLE
        ? new None(new Refusal.Overflow(key))
        : new Sum(Bytes.utf8(sum.toPlainString()));
  }
}
