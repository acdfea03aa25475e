package dev.memdi.durable.compression;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.Zstd;
import dev.memdi.OtherJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The library is loaded once for a process, so each case has one of its own. */
@Tag("long")
class ZstandardTest {
  @TempDir private Path folder;

  /** The main class of the other processes. */
  public static final class Loading {
    private Loading() {}

    public static void main(String[] folder) {
      boolean told = Zstandard.load(Path.of(folder[0])).isPresent();
      boolean compresses = Zstandard.isThere() && Zstd.compress(new byte[1000]).length < 100;
      System.out.printf("%s, %s", told ? "told why not" : "loaded", compresses);
    }
  }

  private static String load(Path folder) throws IOException, InterruptedException {
    Path missing = folder.resolve("no temporary files");
    return OtherJvm.run(Loading.class, List.of("-Djava.io.tmpdir=" + missing), folder);
  }

  @Test
  void loadingNeedsNoTemporaryDirectoryAndLeavesNothing() throws Exception {
    Files.createDirectory(folder.resolve("zstd-library")); // of a process that was killed

    assertThat(load(folder)).isEqualTo("loaded, true");
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void failureToLoadIsReportedAndHarmless() throws Exception {
    assertThat(load(folder.resolve("missing"))).isEqualTo("told why not, false");
  }
}
