package dev.memdi.durable.journal;

import dev.memdi.durable.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The bytes of a segment as they were written, whether or not its file is compressed. */
interface Source extends AutoCloseable {
  /** The file's name. */
  String name();

  /** Number of bytes, including the index. */
  long size() throws IOException;

  /** Reads like {@link dev.memdi.durable.disk.DiskFile#read}. Thread-safe. */
  int read(ByteBuffer into, long position) throws IOException;

  @Override
  void close() throws IOException;

  /** A segment in an uncompressed file. */
  record Plain(DiskFile file) implements Source {
    @Override
    public String name() {
      return file.name();
    }

    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public int read(ByteBuffer into, long position) throws IOException {
      return file.read(into, position);
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
