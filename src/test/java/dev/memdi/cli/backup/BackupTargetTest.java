package dev.memdi.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.recovery.backup.BackupWriter;
import dev.memdi.recovery.backup.Part;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup replaces only regular files. */
@Tag("long")
class BackupTargetTest {
  private static final Part.Header HEADER =
      new Part.Header(
          List.of(new Part.Keyspace("default", 1, new TreeMap<>())), 1_700_000_000_000L);

  @TempDir private Path directory;

  @Test
  void nothingButAFileIsReplaced() throws Exception {
    Path pipe = directory.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    Path nowhere = Files.createSymbolicLink(directory.resolve("nowhere"), Path.of("missing"));
    Path toPipe = Files.createSymbolicLink(directory.resolve("to-pipe"), pipe);

    assertIsRefused(pipe, pipe + " is a pipe, a socket or a device, not a regular file");
    assertIsRefused(toPipe, toPipe + " is a pipe, a socket or a device, not a regular file");
    assertIsRefused(nowhere, nowhere + " is a symbolic link without a target");
    assertIsRefused(directory, directory + " is a directory, not a regular file");
  }

  private static void assertIsRefused(Path file, String why) {
    assertThatThrownBy(() -> BackupWriter.create(file, HEADER).close())
        .isInstanceOf(IOException.class)
        .hasMessage(why);
  }
}
