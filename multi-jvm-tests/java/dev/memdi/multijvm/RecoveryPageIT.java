package dev.memdi.multijvm;

import static org.assertj.core.api.Assumptions.assumeThat;

import dev.memdi.documents.ShellPage;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Goes through the disasters of docs/recovery.md. The page reads the keys after each recovery. */
@Tag("long")
@Tag("programs")
class RecoveryPageIT {
  @Test
  void eachRecoveryBringsTheKeysBack(@TempDir Path directory) throws Exception {
    assumeThat(ShellPage.run("curl --version; redis-cli --version"))
        .as("the commands that the page uses")
        .contains("curl ", "redis-cli ");
    try (PageRunner runner = new PageRunner(directory)) {
      ShellPage.compare(Path.of("docs", "recovery.md"), runner);
    }
  }
}
