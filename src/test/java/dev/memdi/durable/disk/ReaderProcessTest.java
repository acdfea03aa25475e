package dev.memdi.durable.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class ReaderProcessTest {
  @Test
  void anotherProcessReadsAllOfADeletedFile(@TempDir Path folder) throws IOException {
    Path file = LinuxDeletedFileTest.largeFileIn(folder);
    int size = (int) Files.size(file);
    Process cat = new ProcessBuilder("cat", file.toString()).start();
    try (FileDisk disk = FileDisk.open(folder);
        InputStream copy = cat.getInputStream()) {
      assertThat(copy.read()).isZero(); // it has the file open, and waits for its full pipe
      DeletedFile deleted = disk.unlink("file").orElseThrow();
      assertThat(deleted.shrink(size / 2)).isFalse();
      deleted.close();
      assertThat(copy.readAllBytes()).hasSize(size - 1);
    } finally {
      cat.destroy();
    }
  }
}
