package dev.memdi.recovery.replay;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A new directory for temporary files, which only this user can read. Closing deletes it with all
 * that it holds, and so does the end of the process, as after Ctrl+C.
 */
public final class ScratchDirectory implements AutoCloseable {
  private final Path path;
  private final Thread onExit;

  private ScratchDirectory(Path path) {
    this.path = path;
    this.onExit = new Thread(() -> delete(path.toFile()));
  }

  /** Creates it inside {@code parent}. */
  public static ScratchDirectory below(Path parent) throws IOException {
    var scratch = new ScratchDirectory(Files.createTempDirectory(parent, "memdi-scratch-"));
    try {
      Runtime.getRuntime().addShutdownHook(scratch.onExit);
    } catch (IllegalStateException e) {
      delete(scratch.path.toFile());
      throw new IOException("the process is ending", e);
    }
    return scratch;
  }

  public Path path() {
    return path;
  }

  @Override
  public void close() {
    delete(path.toFile());
    try {
      Runtime.getRuntime().removeShutdownHook(onExit);
    } catch (IllegalStateException _) {
      // The process is ending, and the hook runs.
    }
  }

  /** Never fails: what stays only takes space, and another hook may delete the same files. */
  private static void delete(File file) {
    File[] inside = Files.isSymbolicLink(file.toPath()) ? null : file.listFiles();
    for (int i = 0; inside != null && i < inside.length; i++) {
      delete(inside[i]);
    }
    var _ = file.delete();
  }
}
