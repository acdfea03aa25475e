package dev.memdi.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BoringSslTest {
  @TempDir Path directory;

  private Path maps(String library) throws IOException {
    return Files.writeString(
        directory.resolve("maps"), "ffff8a1f0000-ffff8a292000 r-xp 00000000 00:2f 131 " + library);
  }

  @Test
  void libraryIsNotLoadedWithMusl() throws IOException {
    assertThat(BoringSsl.whyNot(maps("/lib/ld-musl-aarch64.so.1\n"), () -> fail("it was loaded")))
        .contains("it needs glibc, and this JVM runs with musl");
  }

  @Test
  void libraryIsTriedElsewhere() throws IOException {
    assertThat(BoringSsl.whyNot(maps("/usr/lib/ld-linux-aarch64.so.1\n"), Optional::empty))
        .isEmpty();
    assertThat(BoringSsl.whyNot(directory.resolve("none"), () -> Optional.of(new Error("no"))))
        .contains("java.lang.Error: no");
  }
}
