package dev.memdi.recovery.archive;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.memdi.api.Bytes;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * A queue of byte strings that overflows from the heap into a scratch file. The file has no name,
 * so a killed process leaves nothing behind. Not thread-safe.
 */
public final class Spool implements Closeable {
  /** The JDK copies what it reads or writes through a direct buffer of the same size. */
  private static final int SLICE = 1 << 20;

  /** Has either its bytes, or their place in the file. */
  private record Slot(@Nullable Bytes bytes, long position, int length) {}

  private final Path directory;
  private final long maxInHeap;
  private final Deque<Slot> slots = new ArrayDeque<>();
  private @Nullable FileChannel file;
  private long inHeap;
  private long end; // of the file

  public Spool(Path directory, long maxInHeap) {
    this.directory = directory;
    this.maxInHeap = maxInHeap;
  }

  public boolean isEmpty() {
    return slots.isEmpty();
  }

  /** The heap and the disk that it takes. The file shrinks only when the queue is empty. */
  public long bytes() {
    return inHeap + end;
  }

  /** Adds nothing if it throws. */
  public void add(Bytes bytes) throws IOException {
    if (inHeap + bytes.length() <= maxInHeap) {
      inHeap += bytes.length();
      slots.add(new Slot(bytes, 0, bytes.length()));
      return;
    }
    try {
      for (int at = 0; at < bytes.length(); ) {
        at += file().write(slice(bytes.array(), at), end + at);
      }
    } catch (IOException e) {
      throw new IOException(
          "can't write a scratch file in %s (%s): free up space there, or set TMPDIR"
              .formatted(directory, e.getMessage()),
          e);
    }
    slots.add(new Slot(null, end, bytes.length()));
    end += bytes.length();
  }

  public Bytes first() throws IOException {
    Slot slot = slots.getFirst();
    if (slot.bytes != null) {
      return slot.bytes;
    }
    byte[] bytes = new byte[slot.length];
    for (int at = 0; at < bytes.length; ) {
      int read = file().read(slice(bytes, at), slot.position + at);
      if (read < 0) {
        throw new EOFException("a scratch file in " + directory + " was cut short");
      }
      at += read;
    }
    return Bytes.wrap(bytes);
  }

  public void removeFirst() throws IOException {
    Slot slot = slots.removeFirst();
    inHeap -= slot.bytes == null ? 0 : slot.length;
    if (slots.isEmpty()) {
      close();
    }
  }

  private static ByteBuffer slice(byte[] bytes, int at) {
    return ByteBuffer.wrap(bytes, at, Math.min(SLICE, bytes.length - at));
  }

  private FileChannel file() throws IOException {
    if (file == null) {
      Path path = Files.createTempFile(directory, "memdi-", ".spool");
      file = FileChannel.open(path, READ, WRITE, DELETE_ON_CLOSE);
    }
    return file;
  }

  @Override
  public void close() throws IOException {
    FileChannel open = file;
    file = null;
    end = 0;
    if (open != null) {
      open.close();
    }
  }
}
