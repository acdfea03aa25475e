package dev.memdi.edge.http.route;

import dev.memdi.api.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Collects a body in small blocks. One array that doubles would take up to twice the memory that
 * its connection has paid for.
 */
final class BodyBuffer {
  private static final int BLOCK = 16 << 10;

  private final List<byte[]> blocks = new ArrayList<>();
  private final ByteArrayOutputStream last = new ByteArrayOutputStream();

  int size() {
    return blocks.size() * BLOCK + last.size();
  }

  /** Appends the first {@code length} bytes of an array. */
  void write(byte[] bytes, int length) {
    for (int from = 0; from < length; ) {
      int part = Math.min(length - from, BLOCK - last.size());
      if (part == BLOCK) {
        blocks.add(Arrays.copyOfRange(bytes, from, from + part));
      } else {
        last.write(bytes, from, part);
      }
      from += part;
      if (last.size() == BLOCK) {
        blocks.add(last.toByteArray());
        last.reset();
      }
    }
  }

  Bytes toBytes() {
    if (blocks.isEmpty()) {
      return Bytes.wrap(last.toByteArray());
    }
    ByteBuffer whole = ByteBuffer.allocate(size());
    blocks.forEach(whole::put);
    return Bytes.wrap(whole.put(last.toByteArray()).array());
  }
}
