package dev.memdi.durable.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileDiskTest {
  @TempDir private Path folder;

  @Test
  void errorNamesAPathThatIsNoDirectory() throws IOException {
    Path file = Files.createFile(folder.resolve("file"));

    assertThatThrownBy(() -> FileDisk.open(file)).hasMessage(file + " is not a directory");
  }

  @Test
  void onlyItsOwnerCanEnterANewDirectory() throws IOException {
    Path data = folder.resolve("new").resolve("data");
    FileDisk.open(data).close();
    assertThat(Files.getPosixFilePermissions(data))
        .isEqualTo(PosixFilePermissions.fromString("rwx------"));
  }

  @Test
  void existingDirectoryKeepsItsMode() throws IOException {
    var shared = PosixFilePermissions.fromString("rwxr-x---");
    FileDisk.open(Files.setPosixFilePermissions(folder, shared)).close();
    assertThat(Files.getPosixFilePermissions(folder)).isEqualTo(shared);
  }

  @Test
  void readerAndNodeKeepEachOtherOut() throws IOException {
    try (Disk _ = FileDisk.open(folder)) {
      assertThatThrownBy(() -> FileDisk.lockForReading(folder)).hasMessageContaining("is in use");
    }
    try (Closeable _ = FileDisk.lockForReading(folder)) {
      assertThatThrownBy(() -> FileDisk.open(folder)).hasMessageContaining("is in use");
    }
    FileDisk.open(folder).close();
  }

  @Test
  void filesOfAnEarlierReleaseBecomePrivateAndOthersStay() throws IOException {
    Path segment = Files.createFile(folder.resolve("journal-1.seg"));
    Path engine = Files.createDirectory(folder.resolve("engine-rocksdb"));
    Path foreign = Files.createFile(folder.resolve("catalog.pdf"));
    for (Path path : List.of(segment, engine, foreign)) {
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxrw-r--"));
    }

    FileDisk.open(folder).close();

    assertThat(List.of(segment, engine, foreign))
        .map(path -> PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
        .containsExactly("rwx------", "rwx------", "rwxrw-r--");
  }
}
