package dev.memdi.durable.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.OtherJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The lock of a data directory keeps other processes out. */
@Tag("long")
class FileDiskLockTest {
  @TempDir private Path folder;

  /** The main class of another process. */
  public static final class Opening {
    private Opening() {}

    public static void main(String[] directory) {
      try (Disk disk = FileDisk.open(Path.of(directory[0]))) {
        System.out.println("opened " + disk.place());
      } catch (IOException e) {
        System.out.println(e.getMessage());
      }
    }
  }

  @Test
  void refusedOpenInThisProcessLeavesTheLockToItsOwner() throws Exception {
    Path link = folder.resolve("link");
    Path directory = Files.createDirectory(folder.resolve("data"));
    Files.createSymbolicLink(link, directory);
    try (Disk disk = FileDisk.open(directory)) {
      assertThatThrownBy(() -> FileDisk.open(directory)).hasMessageContaining("is in use");
      assertThatThrownBy(() -> FileDisk.open(link)).hasMessageContaining("is in use");

      assertThat(OtherJvm.run(Opening.class, List.of(), directory)).contains("is in use");
      assertThat(disk.usableBytes()).isPositive();
    }
    FileDisk.open(link).close();
  }
}
