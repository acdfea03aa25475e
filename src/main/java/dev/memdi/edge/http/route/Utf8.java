package dev.memdi.edge.http.route;

import dev.memdi.api.Bytes;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Lossless conversion between bytes and text. */
public final class Utf8 {
  private Utf8() {}

  /** Decodes {@code bytes}; empty if they are not valid UTF-8. */
  public static Optional<String> text(Bytes bytes) {
    return isText(bytes) ? Optional.of(bytes.utf8()) : Optional.empty();
  }

  /** Whether {@code bytes} are valid UTF-8. It makes no copy of them. */
  public static boolean isText(Bytes bytes) {
    return ByteBufUtil.isText(Unpooled.wrappedBuffer(bytes.array()), StandardCharsets.UTF_8);
  }

  /** Encodes {@code text}; empty if it has an unpaired surrogate. */
  public static Optional<Bytes> bytes(String text) {
    Bytes bytes = Bytes.utf8(text);
    return bytes.utf8().equals(text) ? Optional.of(bytes) : Optional.empty();
  }
}
