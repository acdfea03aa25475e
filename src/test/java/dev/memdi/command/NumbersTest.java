package dev.memdi.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

class NumbersTest {
  @Test
  void integerHasOnlyItsShortestForm() {
    for (long valid : List.of(0L, 10L, -1L, 999_999_999_999_999_999L, Long.MAX_VALUE)) {
      assertThat(Numbers.integer(Bytes.utf8(Long.toString(valid)))).contains(valid);
    }
    for (String invalid : List.of("", "00", "01", "-0", "+1", "1 ", "9223372036854775808")) {
      assertThat(Numbers.integer(Bytes.utf8(invalid))).isEmpty();
    }
  }
}
