package dev.memdi.durable.compression;

import com.github.luben.zstd.util.Native;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Loads the native zstd library and reports whether it is available. The library has to be unpacked
 * into an executable file. That fails where temporary files are read-only or not executable. If it
 * only failed at the first use, the resulting error would end the process.
 */
public final class Zstandard {
  /** Subdirectory that exists while the library is being loaded. */
  private static final String UNPACKED = "zstd-library";

  private static Optional<String> problem = Optional.empty();

  private Zstandard() {}

  /**
   * Loads the library, once for this process. Unpacks it in {@code folder} or, if no file there can
   * be executed, in the library's default place.
   *
   * @param folder must not be used by others
   * @return the reason why zstd is unavailable, if it is
   */
  public static synchronized Optional<String> load(Path folder) {
    if (!Native.isLoaded()) {
      Path unpacked = folder.resolve(UNPACKED);
      problem = attempt(() -> loadFrom(unpacked));
      if (problem.isPresent()) {
        Optional<String> elsewhere = attempt(Native::load);
        problem = elsewhere.map(why -> "%s; %s".formatted(problem.orElse(""), why));
      }
    }
    return problem;
  }

  /**
   * Loads the library by way of a directory that others use too, and only if the default place
   * fails.
   */
  public static void loadBeside(Path file) throws IOException {
    Path parent = file.toAbsolutePath().getParent();
    if (!isThere() && parent != null && Files.isWritable(parent)) {
      Path folder = Files.createTempDirectory(parent, ".memdi-");
      var _ = load(folder);
      Files.delete(folder);
    }
  }

  /** Whether zstd is available; tries to load it if that was not done yet. */
  public static synchronized boolean isThere() {
    if (!Native.isLoaded() && problem.isEmpty()) {
      problem = attempt(Native::load);
    }
    return Native.isLoaded();
  }

  /**
   * Checks that compressed data can be read.
   *
   * @throws IOException if zstd is unavailable
   */
  public static void require(String file) throws IOException {
    if (!isThere()) {
      throw new IOException(file + " is compressed, and zstd can't be loaded");
    }
  }

  private interface Loading {
    void run() throws IOException;
  }

  private static Optional<String> attempt(Loading loading) {
    try {
      loading.run();
      return Optional.empty();
    } catch (IOException | LinkageError e) {
      String why = String.valueOf(e.getMessage());
      return Optional.of(why.lines().findFirst().orElse(e.toString()));
    }
  }

  /**
   * Deletes the unpacked file, which is not needed once it is loaded, and any that a killed process
   * left.
   */
  private static void loadFrom(Path unpacked) throws IOException {
    delete(unpacked);
    Files.createDirectory(unpacked);
    try {
      Native.load(unpacked.toFile());
    } finally {
      delete(unpacked);
    }
  }

  private static void delete(Path unpacked) throws IOException {
    if (Files.isDirectory(unpacked)) {
      try (Stream<Path> files = Files.list(unpacked)) {
        for (Path file : files.toList()) {
          Files.delete(file);
        }
      }
      Files.delete(unpacked);
    }
  }
}
