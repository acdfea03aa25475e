package dev.memdi.cli.backup;

import dev.memdi.recovery.replay.ScratchDirectory;
import java.io.Closeable;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A temporary file for a backup on its way, in a directory that only this user can read. */
public final class ScratchFile implements Closeable {
  private final Path parent;
  private @Nullable ScratchDirectory directory;

  /**
   * @param environment may name the place in {@code TMPDIR}
   */
  public ScratchFile(Map<String, String> environment) {
    String named = environment.getOrDefault("TMPDIR", "");
    parent = Path.of(named.isEmpty() ? System.getProperty("java.io.tmpdir") : named);
  }

  /** The directory for temporary files that the user has chosen. */
  public Path parent() {
    return parent;
  }

  /** The file's directory. Whatever else is put there is deleted with it. */
  public Path directory() throws IOException {
    if (directory == null) {
      try {
        directory = ScratchDirectory.below(parent);
      } catch (IOException e) {
        throw failure(e);
      }
    }
    return directory.path();
  }

  /** Returns the name of the file, which the caller creates. */
  public Path path() throws IOException {
    return directory().resolve("backup");
  }

  /** Explains a failed write of the file. */
  IOException failure(Throwable cause) {
    String why = cause instanceof FileSystemException ? "" : " (" + cause.getMessage() + ")";
    return new IOException(
        "can't write a temporary file in %s%s: set TMPDIR to a directory with space for the backup"
            .formatted(parent, why),
        cause);
  }

  /** Creates the file. Its failures name the directory. */
  OutputStream open() throws IOException {
    return new FilterOutputStream(Files.newOutputStream(path())) {
      @Override
      public void write(byte[] bytes, int at, int length) throws IOException {
        try {
          out.write(bytes, at, length);
        } catch (IOException e) {
          throw failure(e);
        }
      }
    };
  }

  @Override
  public void close() {
    if (directory != null) {
      directory.close();
    }
  }
}
