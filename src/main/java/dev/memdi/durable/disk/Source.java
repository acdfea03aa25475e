package dev.memdi.durable.disk;

import java.io.IOException;
import java.nio.ByteBuffer;

/** The bytes of a file as they were written, even if it was compressed since. */
public interface Source extends AutoCloseable {
  /** The file's name. */
  String name();

  /** The number of bytes. */
  long size() throws IOException;

  /**
   * Fills {@code into} from {@code position} on. Thread-safe.
   *
   * @return the number of bytes read: fewer than asked for only at the end of the file, and then
   *     possibly 0
   */
  int read(ByteBuffer into, long position) throws IOException;

  @Override
  void close() throws IOException;
}
