package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.access.FirstAdmin;
import dev.memdi.access.UserFileEditor;
import dev.memdi.api.KeyspaceLayout;
import dev.memdi.durable.DataDirectory;
import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The power fails right after a start, and the file system loses all unsynced data. The data
 * directory must still name its owner, and the first user must keep its secret.
 */
@Tag("long")
@Tag("programs")
class CutOffDiskIT {
  private static final KeyspaceLayout ONE = KeyspaceLayout.parse("default:8:sync").orElseThrow();
  private static final KeyspaceLayout OTHER = KeyspaceLayout.parse("default:4:sync").orElseThrow();
  private static final KeyspaceLayout TWO =
      KeyspaceLayout.parse("default:8:sync,cache:4:memory").orElseThrow();

  @ParameterizedTest
  @ValueSource(strings = {"ext4", "xfs"})
  void aDataDirectoryOpensAfterALossOfPower(String type) throws Exception {
    try (LoopDisk disk = LoopDisk.make(type)) {
      Path first = disk.path().resolve("made/for/n1");
      start(first, ONE);
      Path upgraded = Files.createDirectory(disk.path().resolve("upgraded"));
      Files.writeString(upgraded.resolve("memdi.properties"), "format=1\nnode=n1\nshards=8\n");
      start(upgraded, ONE);
      Path restarted = disk.path().resolve("restarted");
      start(restarted, ONE);
      start(restarted, TWO);

      Path users = disk.path().resolve("access/users.conf");
      FirstAdmin.create(users);

      disk.cutPower();

      assertIsHeldFor(first, ONE);
      assertIsHeldFor(upgraded, ONE);
      assertIsHeldFor(restarted, TWO);
      assertThat(Files.readString(FirstAdmin.secretFile(users))).matches("\\S{20,}\n");
      assertThat(new UserFileEditor(users).users()).hasSize(1);
    }
  }

  private static void start(Path directory, KeyspaceLayout keyspaces) throws IOException {
    try (Disk disk = FileDisk.open(directory)) {
      var data = new DataDirectory(disk);
      assertThat(data.claim("n1", keyspaces)).isEmpty();
      data.note("n1", keyspaces);
    }
  }

  private static void assertIsHeldFor(Path directory, KeyspaceLayout keyspaces) throws IOException {
    try (Disk disk = FileDisk.open(directory)) {
      var data = new DataDirectory(disk);
      assertThat(data.claim("n1", keyspaces)).isEmpty();
      assertThat(data.claim("n2", keyspaces)).as("owner of " + directory).isPresent();
      assertThat(data.claim("n1", OTHER)).as("keyspaces of " + directory).isPresent();
    }
  }
}
