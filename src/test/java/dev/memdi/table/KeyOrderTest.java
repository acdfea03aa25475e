package dev.memdi.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeyOrderTest {

  @Test
  void headHasTheNextFourBytesOrZeros() {
    byte[] whole = {-1, 2, -3, 4, -5, 6, -7};
    for (int length = 0; length <= whole.length; length++) {
      byte[] key = Arrays.copyOf(whole, length);
      byte[] cell = Cell.pack(key, whole, -1, StoredValue.NO_DEADLINE);
      for (int from = 0; from < 10; from++) {
        int expected = ByteBuffer.wrap(Arrays.copyOf(key, 16)).getInt(from) ^ Integer.MIN_VALUE;

        assertThat(Cell.headOfKey(key, from)).isEqualTo(expected);
        assertThat(Cell.head(cell, from)).isEqualTo(expected);
      }
    }
  }

  @Test
  void wordHasOnlyTheBytesOfItsRange() {
    for (int length = 0; length < 20; length++) {
      byte[] key = new byte[length];
      new Random(length).nextBytes(key);
      for (int end = 0; end <= length; end++) {
        ByteBuffer padded = ByteBuffer.allocate(32).put(key, 0, end);
        for (int from = 0; from < 22; from++) {
          assertThat(KeyOrder.word(key, from, end)).isEqualTo(padded.getLong(from));
        }
      }
    }
  }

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
