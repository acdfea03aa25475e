package dev.memdi.durable.journal;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.ByteWriter;
import java.nio.ByteBuffer;

/**
 * A snapshot too large for one array. It consists of a head, which Pekko's serialization can write,
 * and any number of chunks. One thread at a time asks for the chunks, in order. The embedded
 * snapshot store writes and reads them one by one.
 */
public record Chunked(Object head, Chunks chunks) {
  public interface Chunks {
    int count();

    /** The chunk of that number, counted from 0; returns the same bytes at each call. */
    Bytes chunk(int number);

    /**
     * The same bytes from the start of an array, which may be that of the empty {@code reused}.
     * This chunk and the earlier ones can't be read again, so that their memory may be freed.
     */
    default ByteBuffer take(int number, ByteWriter reused) {
      return ByteBuffer.wrap(chunk(number).array());
    }

    /** Whether somebody waits for the save, so that it must not {@linkplain Pace pause}. */
    default boolean isAwaited() {
      return false;
    }

    /** Releases the resources of these chunks, if they are not read to the end. */
    void release();
  }
}
