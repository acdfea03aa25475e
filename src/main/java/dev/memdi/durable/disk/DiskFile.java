package dev.memdi.durable.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletionStage;

/** An open file of a {@link Disk}. Reading is thread-safe, everything else is not. */
public interface DiskFile extends Source {
  /**
   * Writes everything that remains in {@code from} to {@code position}; the file grows if needed.
   * After an exception, any part of it may have been written.
   */
  void write(ByteBuffer from, long position) throws IOException;

  /**
   * Makes all earlier writes durable, like {@code fdatasync}. Completes at once where the system
   * call blocks, later where time is simulated.
   *
   * <p>The stage fails with an {@link IOException} if durability is not certain. Then nothing
   * written since the last success is reliable, even if a later call succeeds: the system may have
   * dropped it, and reads from its cache prove nothing.
   */
  CompletionStage<Void> force();

  /** Truncates the file to that length. */
  void truncate(long bytes) throws IOException;
}
