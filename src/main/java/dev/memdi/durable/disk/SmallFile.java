package dev.memdi.durable.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * A small file that is always replaced as a whole. After a power failure it has its old or its new
 * content, never a part. File systems may keep a new name and lose the content, so the content is
 * synced first.
 */
public record SmallFile(Disk disk, String name) {
  private static final String DRAFT = ".new";

  /** The content; empty if there is no such file. */
  public byte[] read() throws IOException {
    try (DiskFile file = disk.open(name)) {
      ByteBuffer content = ByteBuffer.allocate(Math.toIntExact(file.size()));
      file.read(content, 0);
      return content.array();
    } catch (NoSuchFileException e) {
      return new byte[0];
    }
  }

  /** Replaces the content, which is durable when this returns. */
  public void write(byte[] content) throws IOException {
    replace(content);
    try {
      await(disk.forceNames());
    } catch (IOException e) {
      try {
        replace(content); // the next fsync covers the name only if it is created again
      } catch (IOException again) {
        e.addSuppressed(again);
      }
      throw e;
    }
  }

  private void replace(byte[] content) throws IOException {
    String draft = name + DRAFT;
    disk.delete(draft);
    try (DiskFile file = disk.create(draft, 0)) {
      file.write(ByteBuffer.wrap(content), 0);
      await(file.force());
    }
    disk.rename(draft, name);
  }

  private static void await(CompletionStage<Void> forced) throws IOException {
    try {
      forced.toCompletableFuture().join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof IOException failure ? failure : new IOException(e);
    }
  }
}
