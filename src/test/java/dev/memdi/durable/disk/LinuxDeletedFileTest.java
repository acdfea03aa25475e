package dev.memdi.durable.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.memdi.testing.Await;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LinuxDeletedFileTest {
  private static final int MIB = 1 << 20;

  @TempDir private Path folder;
  private FileDisk disk;
  private Path file;

  @BeforeEach
  void create() throws IOException {
    disk = FileDisk.open(folder);
    file = largeFileIn(folder);
  }

  /** Returns when large files there can be freed in steps. */
  static Path largeFileIn(Path folder) throws IOException {
    assumeTrue(List.of("ext4", "xfs").contains(Files.getFileStore(folder).type()));
    Path file = Files.write(folder.resolve("file"), new byte[3 * MIB]);
    Await.value("the native calls", () -> LinuxDeletedFile.open(file), Optional::isPresent)
        .orElseThrow()
        .close();
    return file;
  }

  @AfterEach
  void close() throws IOException {
    disk.close();
  }

  /** Deletes the file, and returns how many steps have left some of it. */
  private int steps() throws IOException {
    DeletedFile deleted = disk.unlink("file").orElseThrow();
    assertThat(disk.list()).isEmpty();
    int steps = 0;
    while (deleted.shrink(MIB)) {
      steps++;
    }
    deleted.close();
    assertThat(deleted.shrink(MIB)).isFalse();
    return steps;
  }

  @Test
  void unusedFileShrinksInSteps() throws IOException {
    assertThat(steps()).isEqualTo(2);
  }

  @Test
  void quarantinedFileKeepsItsData() throws IOException {
    disk.linkInto(List.of("file"), "damaged");
    assertThat(steps()).isZero();
    assertThat(folder.resolve("damaged/file")).hasSize(3 * MIB);
  }

  @Test
  void readerKeepsItsData() throws IOException {
    try (InputStream reader = Files.newInputStream(file)) {
      assertThat(steps()).isZero();
      assertThat(reader.readAllBytes()).hasSize(3 * MIB);
    }
  }

  @Test
  void targetOfASymbolicLinkKeepsItsData(@TempDir Path elsewhere) throws IOException {
    Path target = Files.move(file, elsewhere.resolve("target"));
    Files.createSymbolicLink(file, target);
    assertThat(steps()).isZero();
    assertThat(target).hasSize(3 * MIB);
  }

  @Test
  void newFileWithTheSameNameKeepsItsData() throws IOException {
    DeletedFile deleted = disk.unlink("file").orElseThrow();
    Files.write(file, new byte[3 * MIB]);
    assertThat(deleted.shrink(MIB)).isTrue();
    deleted.close();
    assertThat(file).hasSize(3 * MIB);
  }

  @Test
  void closingTwiceSparesTheNextOwnerOfTheDescriptor() throws IOException {
    DeletedFile first = LinuxDeletedFile.open(file).orElseThrow();
    first.close();
    DeletedFile second = disk.unlink("file").orElseThrow();
    assertThat(first.shrink(MIB)).isFalse();
    first.close();
    assertThat(second.shrink(MIB)).isTrue();
    second.close();
  }
}
