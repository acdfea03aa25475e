package dev.memdi.edge.http.route;

import dev.memdi.api.Bytes;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Lossless conversion between bytes and text. */
public final class Utf8 {
  private Utf8() {}

  /** Decodes {@code bytes}; empty if they are not valid UTF-8. */
  public static Optional<String> text(Bytes bytes) {
    try {
      return Optional.of(
          StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes.array())).toString());
    } catch (CharacterCodingException e) {
      return Optional.empty();
    }
  }

  /** Whether {@code bytes} are valid UTF-8. It makes no copy of them. */
  static boolean isText(Bytes bytes) {
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(bytes.array());
    CharBuffer out = CharBuffer.allocate(8192);
    CoderResult result = CoderResult.OVERFLOW;
    while (result.isOverflow()) {
      result = decoder.decode(in, out.clear(), true);
    }
    return !result.isError();
  }

  /** Encodes {@code text}; empty if it has an unpaired surrogate. */
  public static Optional<Bytes> bytes(String text) {
    Bytes bytes = Bytes.utf8(text);
    return bytes.utf8().equals(text) ? Optional.of(bytes) : Optional.empty();
  }
}
