package dev.memdi.cli.keys;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.access.FirstAdmin;
import dev.memdi.access.UserFileEditor;
import dev.memdi.cli.terminal.StandardStreams;
import dev.memdi.config.DurableFile;
import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.disk.FileDisk;
import dev.memdi.durable.disk.SmallFile;
import dev.memdi.recovery.backup.BackupReader;
import dev.memdi.recovery.backup.BackupWriter;
import dev.memdi.recovery.backup.Part;
import dev.memdi.testing.WindowsLikeFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.jline.terminal.impl.LineDisciplineTerminal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** memdi writes its files also where directories can't be opened and permissions are not POSIX. */
class WindowsFilesTest {
  @TempDir private Path folder;

  private Path onWindows(String name) {
    return WindowsLikeFiles.of(folder.resolve(name));
  }

  @Test
  void dataDirectoryIsCreatedAndWritten() throws IOException {
    try (Disk disk = FileDisk.open(onWindows("new/data"))) {
      new SmallFile(disk, "file").write("kept".getBytes(UTF_8));
      disk.linkInto(List.of("file"), "aside");
    }

    assertThat(folder.resolve("new/data/aside/file")).hasContent("kept");
  }

  @Test
  void backupIsFinished() throws IOException {
    Part.Header header =
        new Part.Header(List.of(new Part.Keyspace("default", 1, new TreeMap<>())), 7);
    try (BackupWriter writer = BackupWriter.create(onWindows("backup"), header)) {
      writer.beginShard(new Part.Shard(0, 9, 7));
      writer.endShard();
      writer.finish();
    }

    assertThat(BackupReader.read(folder.resolve("backup"), (_, _, _) -> {}).header())
        .isEqualTo(header);
  }

  @Test
  void firstUserIsCreated() throws IOException {
    FirstAdmin.create(onWindows("users.conf"));

    assertThat(new UserFileEditor(folder.resolve("users.conf")).users())
        .extracting(UserFileEditor.Entry::name)
        .containsExactly(FirstAdmin.NAME);
  }

  @Test
  void replKeepsItsHistory() throws IOException {
    PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
    try (LineDisciplineTerminal terminal =
        new LineDisciplineTerminal("test", "ansi", OutputStream.nullOutputStream(), UTF_8)) {
      terminal.processInputBytes("exit\n".getBytes(UTF_8));
      new Repl(new TreeMap<>(), StandardStreams.ofProcess(), nowhere, nowhere)
          .run(terminal, onWindows(".memdi/history"));
    }

    assertThat(folder.resolve(".memdi/history")).content().contains("exit");
  }

  /** A write must not count as durable if the fsync was left out for another reason. */
  @Test
  void otherFailuresToOpenADirectoryAreReported() {
    assertThatThrownBy(() -> DurableFile.forceName(folder.resolve("gone/file")))
        .isInstanceOf(NoSuchFileException.class);
  }
}
