package dev.memdi;

import dev.memdi.api.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Turns the values of a {@link TypedMap} into bytes and back. All threads share it. With Jackson:
 *
 * <pre>{@code
 * new Codec<>(json::writeValueAsBytes, bytes -> json.readValue(bytes, Customer.class))
 * }</pre>
 */
public record Codec<T>(Encoder<T> encoder, Decoder<T> decoder) {
  /** Text in UTF-8. Other bytes are refused. */
  public static final Codec<String> TEXT =
      new Codec<>(
          text -> Bytes.utf8(text).array(),
          bytes -> StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());

  /** Equal values need not give equal bytes. */
  @FunctionalInterface
  public interface Encoder<T> {
    byte[] encode(T value) throws IOException;
  }

  /** Never returns null. */
  @FunctionalInterface
  public interface Decoder<T> {
    T decode(byte[] bytes) throws IOException;
  }
}
