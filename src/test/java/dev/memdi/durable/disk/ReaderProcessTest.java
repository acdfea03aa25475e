package dev.memdi.durable.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.OtherJvm;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  @ParameterizedTest
  @ValueSource(strings = {"loaded", "saved"})
  void firstDeletedFileOfAProcessShrinksInSteps(String how, @TempDir Path folder) throws Exception {
    LinuxDeletedFileTest.largeFileIn(folder); // skips other file systems
    Path data = Files.createDirectory(folder.resolve(how));
    assertThat(OtherJvm.run(FirstDeletion.class, List.of(), data)).isEqualTo("true");
  }

  /** Loads or saves a large snapshot, and deletes it once the background work has ended. */
  static final class FirstDeletion {
    private FirstDeletion() {}

    static void main(String[] arguments) throws IOException, InterruptedException {
      Path data = Path.of(arguments[0]);
      try (var sparse = new RandomAccessFile(data.resolve("old").toFile(), "rw")) {
        sparse.setLength(100 << 20);
      }
      try (FileDisk disk = FileDisk.open(data)) {
        if (data.endsWith("loaded")) {
          disk.open("old").close();
        } else {
          disk.rename("old", "new");
        }
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
          if (thread.getName().equals("memdi-linker")) {
            thread.join();
          }
        }
        System.out.println(disk.unlink(disk.list().getFirst()).isPresent());
      }
    }
  }
}
