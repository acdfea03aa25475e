package dev.memdi.link;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import org.slf4j.LoggerFactory;

/**
 * Netty's allocator, which also logs a lack of direct memory. Netty may only fail a write for it,
 * or close a connection, and a server would not notice.
 */
final class LoggingAllocator extends AbstractByteBufAllocator {
  static final LoggingAllocator INSTANCE = new LoggingAllocator();

  private LoggingAllocator() {
    super(/* preferDirect= */ true);
  }

  @Override
  protected ByteBuf newHeapBuffer(int initial, int max) {
    return ByteBufAllocator.DEFAULT.heapBuffer(initial, max);
  }

  @Override
  protected ByteBuf newDirectBuffer(int initial, int max) {
    try {
      return ByteBufAllocator.DEFAULT.directBuffer(initial, max);
    } catch (OutOfMemoryError e) {
      LoggerFactory.getLogger(LoggingAllocator.class)
          .error("no direct memory is left for a connection; see -XX:MaxDirectMemorySize", e);
      throw e;
    }
  }

  @Override
  public boolean isDirectBufferPooled() {
    return ByteBufAllocator.DEFAULT.isDirectBufferPooled();
  }
}
