package dev.memdi.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The Debian package is installed, upgraded and removed. It makes its start cache, obeys {@code
 * policy-rc.d}, serves and keeps its data. The checks are in {@code debian-package.sh}.
 */
@Tag("long")
@Tag("release")
class DebianPackageIT {
  private static final int NOT_POSSIBLE_HERE = 77;

  @Test
  void isInstalledUpgradedServesAndIsRemoved(@TempDir Path folder) throws Exception {
    Assumptions.assumeTrue(
        System.getProperty("user.name").equals("root")
            && Path.of("/usr/bin/dpkg").toFile().exists(),
        "to install a Debian package takes root, and Debian");
    Process process =
        new ProcessBuilder(
                "unshare",
                "--mount",
                "--net",
                "multi-jvm-tests/debian-package.sh",
                Packages.debian().toString(),
                folder.toString(),
                System.getProperty("java.home"))
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    int exitCode = process.waitFor();
    Assumptions.assumeTrue(exitCode != NOT_POSSIBLE_HERE, output);

    assertThat(exitCode).as(output).isZero();
  }

  @Test
  void copyrightFileHasTheLicenceOfEachJar(@TempDir Path root) throws Exception {
    Assumptions.assumeTrue(Path.of("/usr/bin/dpkg-deb").toFile().exists(), "it takes Debian");
    TestCommand.run(root, List.of("dpkg-deb", "--extract", Packages.debian().toString(), "."));

    Path copyright = root.resolve("usr/share/doc/memdi/copyright");
    Packages.assertLicensesEachJar(copyright, root.resolve("usr/share/memdi/lib"));
    assertThat(copyright)
        .hasSameBinaryContentAs(root.resolve("usr/share/memdi/THIRD-PARTY"))
        .content()
        .contains(Files.readString(Path.of("LICENSE")));
  }
}
