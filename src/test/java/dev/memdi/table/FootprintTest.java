package dev.memdi.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Footprint;
import org.junit.jupiter.api.Test;

class FootprintTest {
  private static final long DEADLINE = 7;

  @Test
  void aKeyTakesWhatItsArraysDo() {
    for (int key = 0; key < 20; key++) {
      for (int value = 0; value < 20; value++) {
        assertThat(Footprint.of(key, value, false))
            .isEqualTo(onHeap(stored(key, value, StoredValue.NO_DEADLINE)));
        long entry = Footprint.of(key, value, true) - onHeap(stored(key, value, DEADLINE));
        assertThat(entry).isEqualTo(Deadlines.entry(new byte[key], DEADLINE).length + key / 6);
      }
    }
  }

  @Test
  void footprintMatchesTheDesignDecision() {
    assertThat(Footprint.of(16, 100, false)).isEqualTo(144);
  }

  private static StoredValue stored(int key, int value, long deadline) {
    return StoredValue.of(Bytes.wrap(new byte[key]), Bytes.wrap(new byte[value]), 1, deadline);
  }

  /** Behind a head of 16 bytes, up to a multiple of 8. */
  private static long onHeap(StoredValue stored) {
    long bytes = 16 + stored.cell().length;
    return bytes % 8 == 0 ? bytes : bytes + 8 - bytes % 8;
  }
}
