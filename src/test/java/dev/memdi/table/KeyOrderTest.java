package dev.memdi.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

class KeyOrderTest {
  @Test
  void agreesWithTheJdkWhereverKeysDiffer() {
    for (int length = 0; length < 27; length++) {
      for (int keyLength = 0; keyLength < 27; keyLength++) {
        for (int differs = 0; differs < 30; differs++) {
          byte[] bytes = new byte[30];
          byte[] key = new byte[keyLength];
          Arrays.fill(bytes, (byte) 1);
          Arrays.fill(key, (byte) 1);
          bytes[differs] = (byte) (length % 2 == 0 ? 0x81 : 0);

          assertThat(Integer.signum(KeyOrder.compare(bytes, 3, length, key, keyLength)))
              .isEqualTo(
                  Integer.signum(Arrays.compareUnsigned(bytes, 3, 3 + length, key, 0, keyLength)));
        }
      }
    }
  }
}
