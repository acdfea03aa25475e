package dev.memdi.command;

import static java.math.BigInteger.TEN;
import static java.math.BigInteger.TWO;
import static java.math.BigInteger.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import java.math.BigInteger;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class NumbersTest {
  @Test
  void integerHasOnlyItsShortestForm() {
    for (long valid : List.of(0L, 10L, -1L, 999_999_999_999_999_999L, Long.MAX_VALUE)) {
      assertThat(Numbers.integer(Bytes.utf8(Long.toString(valid)))).contains(valid);
    }
    for (String invalid :
        List.of("", "00", "01", "-0", "+1", "1 ", "-", "-01", "9223372036854775808")) {
      assertThat(Numbers.integer(Bytes.utf8(invalid))).isEmpty();
    }
  }

  @Test
  void integersAgreeWithBigIntegerAroundAllBounds() {
    Random random = new Random(1);
    List<BigInteger> bounds =
        List.of(ZERO, TEN, TWO.pow(63), TWO.pow(64), TEN.pow(18), TEN.pow(19), TEN.pow(20));
    for (int i = 0; i < 20_000; i++) {
      BigInteger size =
          bounds
              .get(i % bounds.size())
              .subtract(TWO)
              .add(new BigInteger(random.nextInt(64), random));
      BigInteger number = random.nextBoolean() ? size : size.negate();
      Bytes text = Bytes.utf8(number.toString());
      if (number.bitLength() < Long.SIZE) {
        assertThat(Numbers.integer(text)).contains(number.longValue());
        assertThat(Numbers.text(number.longValue())).isEqualTo(text);
      } else {
        assertThat(Numbers.integer(text)).isEmpty();
      }
    }
  }
}
