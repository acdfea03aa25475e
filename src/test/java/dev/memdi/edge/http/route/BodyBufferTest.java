package dev.memdi.edge.http.route;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BodyBufferTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 5000, 16_383, 16_384, 16_385, 100_000})
  void keepsTheBytesOfChunksOfAnySize(int length) {
    Random random = new Random(length);
    BodyBuffer buffer = new BodyBuffer();
    ByteArrayOutputStream expected = new ByteArrayOutputStream();
    byte[] chunk = new byte[length + 1];
    for (int i = 0; i < 5; i++) {
      random.nextBytes(chunk);
      buffer.write(chunk, length);
      expected.write(chunk, 0, length);

      assertThat(buffer.size()).isEqualTo(expected.size());
      assertThat(buffer.toBytes().array()).isEqualTo(expected.toByteArray());
    }
  }
}
