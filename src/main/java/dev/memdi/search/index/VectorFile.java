package dev.memdi.search.index;

import dev.memdi.api.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Deque;
import org.apache.lucene.util.IOUtils;

/** A scratch file of vectors of one length, which is read through a mapping. */
final class VectorFile implements Closeable {
  private final FileChannel channel;
  private final Arena arena = Arena.ofShared();
  private final Deque<Long> free = new ArrayDeque<>();
  private MemorySegment mapping = MemorySegment.NULL;
  private long end;

  VectorFile(Path path) throws IOException {
    channel =
        FileChannel.open(
            path, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE);
  }

  /** Returns the offset. A write through the mapping could not report a full disk. */
  long write(Bytes blob) throws IOException {
    long offset = free.isEmpty() ? end : free.pop();
    for (ByteBuffer rest = ByteBuffer.wrap(blob.array()); rest.hasRemaining(); ) {
      channel.write(rest, offset + rest.position());
    }
    end = Math.max(end, offset + blob.length());
    if (end > mapping.byteSize()) {
      mapping = channel.map(FileChannel.MapMode.READ_WRITE, 0, 2 * end, arena);
    }
    return offset;
  }

  void read(long offset, ValueLayout element, Object array, int dimensions) {
    MemorySegment.copy(mapping, element, offset, array, 0, dimensions);
  }

  void free(long offset) {
    free.push(offset);
  }

  @Override
  public void close() throws IOException {
    IOUtils.close(arena::close, channel);
  }
}
