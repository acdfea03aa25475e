package dev.memdi.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.memdi.api.jdk.IoConsumer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;

/**
 * Writes secrets, certificates and lists of users so that a power failure does not lose them. File
 * systems may keep a new name and lose the content. So the content is fsynced before the file gets
 * its name, and the directory after that.
 */
public final class DurableFile {
  private DurableFile() {}

  /**
   * Replaces a file as a whole, so that a reader sees the old or the new text. Only its owner can
   * read it, unless {@code prepare} changes that before the draft gets its final name.
   */
  public static void replace(Path file, String text, IoConsumer<Path> prepare) throws IOException {
    Path draft = Files.createTempFile(file.toAbsolutePath().getParent(), ".new-", "");
    try {
      write(draft, text);
      prepare.accept(draft);
      Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
      forceName(file);
    } finally {
      Files.deleteIfExists(draft);
    }
  }

  /** Replaces a file as a whole with one that only its owner can read. */
  public static void replace(Path file, String text) throws IOException {
    replace(file, text, _ -> {});
  }

  private static void write(Path draft, String text) throws IOException {
    try (FileChannel channel =
        FileChannel.open(draft, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
      ByteBuffer content = UTF_8.encode(text);
      while (content.hasRemaining()) {
        channel.write(content);
      }
      channel.force(true);
    }
  }

  /**
   * Creates a missing directory that only its owner can enter, and makes it durable. Missing
   * parents get the usual mode.
   */
  public static void createPrivateDirectory(Path directory) throws IOException {
    createDirectory(directory.toAbsolutePath(), mode(directory, "rwx------"));
  }

  /** The attributes of a new file that only its owner can read, whatever the umask. */
  public static FileAttribute<?>[] privateMode(Path file) {
    return mode(file, "rw-------");
  }

  private static FileAttribute<?>[] mode(Path path, String mode) {
    return isPosix(path)
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))
        }
        : new FileAttribute<?>[0];
  }

  public static boolean isPosix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  /** Takes all permissions for a file or directory from everyone but its owner. */
  public static void makePrivate(Path path) throws IOException {
    if (isPosix(path)) {
      Set<PosixFilePermission> mode = new HashSet<>(Files.getPosixFilePermissions(path));
      if (mode.retainAll(PosixFilePermissions.fromString("rwx------"))) {
        Files.setPosixFilePermissions(path, mode);
      }
    }
  }

  private static void createDirectory(Path directory, FileAttribute<?>... mode) throws IOException {
    Path parent = directory.getParent();
    if (parent != null && !Files.isDirectory(directory)) {
      createDirectory(parent);
      Files.createDirectories(directory, mode);
      forceNames(parent);
    }
  }

  /** Makes the name of a file durable, by {@link #forceNames} of its directory. */
  public static void forceName(Path file) throws IOException {
    forceNames(Objects.requireNonNull(file.toAbsolutePath().getParent()));
  }

  /**
   * Fsyncs a directory, which makes the names in it durable. Does nothing if the file system does
   * not open directories, as on Windows: Java has no other way to fsync one.
   */
  public static void forceNames(Path directory) throws IOException {
    FileChannel names;
    try {
      names = FileChannel.open(directory, StandardOpenOption.READ);
    } catch (AccessDeniedException | NoSuchFileException e) {
      if (Files.isDirectory(directory)) {
        return;
      }
      throw e;
    }
    try (names) {
      names.force(true);
    }
  }
}
