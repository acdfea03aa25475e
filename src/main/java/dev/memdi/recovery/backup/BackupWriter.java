package dev.memdi.recovery.backup;

import dev.memdi.api.Bytes;
import dev.memdi.api.Result;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.config.DurableFile;
import dev.memdi.durable.compression.Zstandard;
import dev.memdi.search.StoredIndex;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * Writes a backup under a temporary name, and renames it when it is complete. An unfinished file is
 * deleted. Not thread-safe.
 */
public final class BackupWriter implements Closeable {
  /** A place between two shards, to which the writer can {@link #rewind}. */
  public record Mark(long position, long number, long keys, int version) {}

  private static final int BUFFER = 1 << 20;

  private final Path file;
  private final Path partial;
  private final FileChannel channel;
  private final Optional<ScratchCipher> cipher;
  private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER);
  private long number;
  private long keys;
  private long shardKeys;
  private int version; // the oldest format that has all that was written

  private BackupWriter(Path file, Path partial, int version, Optional<ScratchCipher> cipher)
      throws IOException {
    this.cipher = cipher;
    this.file = file;
    this.partial = partial;
    this.channel = FileChannel.open(partial, StandardOpenOption.WRITE);
    this.version = version;
  }

  /**
   * Returns the file to replace. For a symbolic link, this is its target.
   *
   * @throws IOException if there is something that is not a regular file
   */
  public static Path target(Path file) throws IOException {
    if (Files.isSymbolicLink(file) && !Files.exists(file)) {
      throw new IOException(file + " is a symbolic link without a target");
    }
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      String what = Files.isDirectory(file) ? "a directory" : "a pipe, a socket or a device";
      throw new IOException(file + " is " + what + ", not a regular file");
    }
    return Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
  }

  /** Starts a backup that will appear as {@code file}. */
  public static BackupWriter create(Path file, Part.Header header) throws IOException {
    return create(file, header, Optional.empty());
  }

  /** With a cipher, only that can read the file. */
  public static BackupWriter create(Path file, Part.Header header, Optional<ScratchCipher> cipher)
      throws IOException {
    Path whole = target(file);
    Path directory = whole.getParent();
    if (directory == null || whole.getFileName() == null || !Files.isDirectory(directory)) {
      throw new IOException(file + " is in a directory that does not exist");
    }
    Zstandard.loadBeside(whole);
    Path partial = Files.createTempFile(directory, "." + whole.getFileName() + ".", ".partial");
    partial.toFile().deleteOnExit(); // if the process is stopped before the backup is complete
    BackupWriter writer = new BackupWriter(whole, partial, PartCodec.versionOf(header), cipher);
    writer.put(ByteBuffer.wrap(PartCodec.MAGIC));
    writer.put(version(writer.version));
    writer.write(header);
    return writer;
  }

  private static ByteBuffer version(int number) {
    return ByteBuffer.allocate(Short.BYTES).putShort((short) number).flip();
  }

  public void beginShard(Part.Shard shard) throws IOException {
    shardKeys = 0;
    write(shard);
  }

  public void page(Part.Page page) throws IOException {
    if (page.entries().isEmpty()) {
      return;
    }
    write(page);
    shardKeys += page.keys();
    for (Result.Entry entry : page.entries()) {
      if (page.collections()) {
        version = Math.max(version, PartCodec.versionOf(CollectionPart.of(entry.value())));
      } else if (StoredIndex.isKey(entry.key().bytes())) {
        version = Math.max(version, PartCodec.versionOfIndex(entry.value()));
      }
    }
  }

  public void endShard() throws IOException {
    write(new Part.ShardEnd(shardKeys));
    keys += shardKeys;
  }

  public Mark mark() throws IOException {
    flush();
    return new Mark(channel.position(), number, keys, version);
  }

  /** Removes everything since the mark, so that these shards can be started again. */
  public void rewind(Mark mark) throws IOException {
    buffer.clear();
    channel.truncate(mark.position);
    channel.position(mark.position);
    number = mark.number;
    keys = mark.keys;
    version = mark.version;
  }

  /** The number of keys in the shards that have ended. */
  public long keys() {
    return keys;
  }

  /** The current size of the file. */
  public long bytes() throws IOException {
    return channel.position() + buffer.position();
  }

  /** Completes the backup: fsyncs the file, and then gives it its final name. */
  public void finish() throws IOException {
    write(new Part.End(keys));
    flush();
    channel.position(PartCodec.MAGIC.length);
    writeWhole(version(version));
    channel.force(true);
    channel.close();
    target(file); // check again: this may have changed during a long backup
    try {
      Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (AtomicMoveNotSupportedException e) {
      Files.move(partial, file, StandardCopyOption.REPLACE_EXISTING);
    }
    DurableFile.forceName(file); // without this, a power failure can lose the name
  }

  @Override
  public void close() throws IOException {
    channel.close();
    Files.deleteIfExists(partial);
  }

  private void write(Part part) throws IOException {
    Bytes record = PartCodec.encode(number, part);
    number++;
    put(ByteBuffer.wrap(record.array()));
  }

  private void put(ByteBuffer bytes) throws IOException {
    if (bytes.remaining() > buffer.remaining()) {
      flush();
    }
    if (bytes.remaining() > buffer.capacity()) {
      writeWhole(bytes);
    } else {
      buffer.put(bytes);
    }
  }

  private void flush() throws IOException {
    writeWhole(buffer.flip());
    buffer.clear();
  }

  private void writeWhole(ByteBuffer plain) throws IOException {
    try {
      ByteBuffer bytes = cipher.isEmpty() ? plain : cipher.get().encrypt(plain, channel.position());
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
    } catch (IOException e) {
      throw new WriteException(file, e);
    }
  }

  /** The disk has refused a write. */
  public static final class WriteException extends IOException {
    private static final long serialVersionUID = 1L;

    WriteException(Path file, IOException cause) {
      super(
          "can't write %s: %s. Free up space there, or choose another place"
              .formatted(file, cause.getMessage()),
          cause);
    }
  }
}
