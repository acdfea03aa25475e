package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Git on Windows usually has {@code core.autocrlf=true}. Such a clone must be like any other. */
@Tag("long")
class LineEndsIT {
  private static final Path HERE = Path.of(".");

  @Test
  void cloneWithWindowsLineEndsHasTheSameBytesAndItsScriptsRun(@TempDir Path clone)
      throws Exception {
    TestCommand.run(HERE, List.of("git", "clone", "-c", "core.autocrlf=true", ".", "" + clone));

    // Each line has the line ends in the repository, those in the clone, and the file's name.
    assertThat(TestCommand.run(clone, List.of("git", "ls-files", "--eol")).lines())
        .isNotEmpty()
        .allMatch(line -> line.matches("i/(lf|none|-text) +w/\\1 .*"));

    // The clone gets this build, so that its launcher does not build again.
    Path target = Files.createDirectory(clone.resolve("target"));
    Files.copy(MemdiProcess.JAR, target.resolve("memdi.jar"));
    TestCommand.run(
        HERE, List.of("cp", "-R", "" + MemdiProcess.JAR.resolveSibling("lib"), "" + target));
    String version = System.getProperty("test.version");
    assertThat(askForVersion(clone, "memdi")).contains(version);

    // The image has the jar and the libraries beside conf/.
    Files.move(target.resolve("memdi.jar"), clone.resolve("memdi.jar"));
    Files.move(target.resolve("lib"), clone.resolve("lib"));
    assertThat(askForVersion(clone, "conf/container-start")).contains(version);
  }

  private static String askForVersion(Path clone, String script) throws Exception {
    ProcessBuilder run = new ProcessBuilder(clone.resolve(script).toString(), "--version");
    run.environment().put("MEMDI_JAVA_HOME", System.getProperty("java.home"));
    run.environment()
        .put("PATH", MemdiProcess.JAVA.getParent() + File.pathSeparator + System.getenv("PATH"));
    return TestCommand.run(run.directory(clone.toFile()));
  }
}
