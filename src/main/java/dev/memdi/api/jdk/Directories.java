package dev.memdi.api.jdk;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Lists directories, and deletes temporary ones. */
public final class Directories {
  private Directories() {}

  /** The files and subdirectories, in no particular order. */
  public static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    }
  }

  /** Deletes as much of the directory and its content as it can. Does not follow links. */
  public static void deleteTemporary(Path directory) {
    try (Stream<Path> files = Files.walk(directory)) {
      files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
    } catch (IOException | UncheckedIOException e) {
      // Already deleted, or still in use. The system removes the rest with other temporary files.
    }
  }
}
