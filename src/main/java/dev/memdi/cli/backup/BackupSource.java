package dev.memdi.cli.backup;

import dev.memdi.cli.client.CommandEnvironment;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.cli.terminal.StandardStreams;
import dev.memdi.recovery.archive.store.ArchiveStore;
import dev.memdi.recovery.archive.store.ArchiveStores;
import dev.memdi.recovery.archive.store.S3File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Makes a backup a local file, since a restore reads it once to check it, and again to write. */
final class BackupSource {
  /** The name of standard input or output. */
  static final String PIPE = "-";

  private BackupSource() {}

  /** Returns the file itself, or a copy in {@code scratch} of an object or a pipe. */
  static Path fetch(
      String source, CommandEnvironment environment, ScratchFile scratch, ProgressPrinter printer)
      throws IOException {
    TransferProgress progress = new TransferProgress(source, "received", printer);
    if (source.equals(PIPE)) {
      InputStream in =
          environment
              .streams()
              .in()
              .filter(it -> !it.equals(System.in) || StandardStreams.terminal().isEmpty())
              .orElseThrow(() ->
                  new IOException("standard input is a terminal: redirect it, or name a file"));
      return copy(in, scratch, progress);
    } else if (ArchiveStores.isUrl(source)) {
      try (S3File object = S3File.open(source, environment.variables());
          OutputStream out = scratch.open()) {
        object.download(out, progress);
      } catch (ArchiveStore.MissingException e) {
        throw new IOException(
            e.getMessage() + ": give the whole name of a backup. For an archive, add --time", e);
      }
      return scratch.path();
    }
    Path file = Path.of(source);
    if (Files.isDirectory(file)) {
      throw new IOException(file + " is a directory, not a backup. For an archive, add --time");
    } else if (Files.isRegularFile(file) || !Files.exists(file)) {
      return file;
    }
    try (InputStream namedPipe = Files.newInputStream(file)) {
      return copy(namedPipe, scratch, progress);
    }
  }

  private static Path copy(InputStream in, ScratchFile scratch, TransferProgress progress)
      throws IOException {
    try (OutputStream out = scratch.open()) {
      progress.copy(in, out, 0);
    }
    return scratch.path();
  }
}
