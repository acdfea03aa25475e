package dev.memdi.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeapUseTest {
  @Test
  void largeArraysTakeWholeRegions() {
    assertThat(
            Stream.of(100L, 511L, 512L, 700L, 1024L, 1025L)
                .map(array -> HeapUse.inRegions(array, 1024)))
        .containsExactly(100L, 511L, 1024L, 1024L, 1024L, 2048L);
    assertThat(HeapUse.inRegions(700, 1)).isEqualTo(700);
  }

  /** All sizes are in KiB. */
  @ParameterizedTest
  @CsvSource({
    "100, 1024, 100",
    "350, 1024, 512",
    "512, 1024, 1024",
    "1023, 1024, 1024",
    "1024, 1024, 2048",
    "1024, 32768, 1024",
  })
  void largeArrayTakesItsPartOfWholeRegions(long length, long region, long heap) {
    assertThat(HeapUse.ofArray(length << 10, region << 10)).isEqualTo(heap << 10);
  }
}
