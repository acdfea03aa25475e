package dev.memdi.cli.backup;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A temporary file for a backup on its way, in a directory that only this user can read. */
public final class ScratchFile implements Closeable {
  private final Path parent;
  private @Nullable Path directory;

  /**
   * @param environment may name the place in {@code TMPDIR}
   */
  public ScratchFile(Map<String, String> environment) {
    String named = environment.getOrDefault("TMPDIR", "");
    parent = Path.of(named.isEmpty() ? System.getProperty("java.io.tmpdir") : named);
  }

  /** Returns the name of the file, which the caller creates. */
  public Path path() throws IOException {
    if (directory == null) {
      try {
        directory = Files.createTempDirectory(parent, "memdi-");
      } catch (IOException e) {
        throw new IOException("can't create a file in " + parent + advice(), e);
      }
      directory.toFile().deleteOnExit(); // if the process is stopped
      directory.resolve("backup").toFile().deleteOnExit();
    }
    return directory.resolve("backup");
  }

  /** The end of a message about a failed write. */
  static String advice() {
    return "; set TMPDIR to a directory that has room for the backup";
  }

  @Override
  public void close() throws IOException {
    if (directory != null) {
      List<Path> left;
      try (Stream<Path> files = Files.walk(directory)) {
        left = files.toList();
      }
      for (Path file : left.reversed()) {
        Files.deleteIfExists(file);
      }
    }
  }
}
