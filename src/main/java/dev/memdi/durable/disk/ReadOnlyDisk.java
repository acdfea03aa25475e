package dev.memdi.durable.disk;

import static java.nio.file.StandardOpenOption.READ;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Read-only access to a directory. It takes no lock, so a node may continue writing there. */
public final class ReadOnlyDisk implements Disk {
  private final Path directory;

  private ReadOnlyDisk(Path directory) {
    this.directory = directory;
  }

  /**
   * @throws IOException if there is no such directory
   */
  public static ReadOnlyDisk open(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      throw new IOException("there is no directory " + directory);
    }
    if (!Files.isDirectory(directory)) {
      throw new IOException(directory + " is not a directory");
    }
    return new ReadOnlyDisk(directory);
  }

  @Override
  public List<String> list() throws IOException {
    return FileDisk.list(directory);
  }

  @Override
  public DiskFile open(String name) throws IOException {
    return new FileDisk.ChannelFile(name, FileChannel.open(directory.resolve(name), READ));
  }

  @Override
  public DiskFile create(String name, long bytes) {
    throw new UnsupportedOperationException("create " + name);
  }

  @Override
  public void rename(String from, String to) {
    throw new UnsupportedOperationException("rename " + from);
  }

  @Override
  public void delete(String name) {
    throw new UnsupportedOperationException("delete " + name);
  }

  @Override
  public void linkInto(List<String> names, String subdirectory) {
    throw new UnsupportedOperationException("set aside " + names);
  }

  @Override
  public boolean hasDirectory(String subdirectory) {
    return Files.isDirectory(directory.resolve(subdirectory));
  }

  @Override
  public void deleteDirectory(String subdirectory) {
    throw new UnsupportedOperationException("discard " + subdirectory);
  }

  @Override
  public CompletionStage<Void> forceNames() {
    throw new UnsupportedOperationException("force names");
  }

  @Override
  public long usableBytes() {
    return 0;
  }

  @Override
  public String place() {
    return directory.toString();
  }

  @Override
  public void close() {}
}
