package dev.memdi.replay;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** A new directory for temporary files. Closing deletes it, with all that it holds. */
public record ScratchDirectory(Path path) implements AutoCloseable {

  /** Creates it inside {@code parent}, and that too if it is missing. */
  public static ScratchDirectory below(Path parent) throws IOException {
    if (!Files.isDirectory(parent)) {
      Files.createDirectories(parent);
    }
    return new ScratchDirectory(Files.createTempDirectory(parent, "memdi-scratch-"));
  }

  @Override
  public void close() {
    try (Stream<Path> files = Files.walk(path)) {
      files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
    } catch (IOException | UncheckedIOException _) {
      // What stays only takes space, and must not hide the result of the work.
    }
  }
}
