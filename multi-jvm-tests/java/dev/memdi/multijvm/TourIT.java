package dev.memdi.multijvm;

import static org.assertj.core.api.Assumptions.assumeThat;

import dev.memdi.documents.ShellPage;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands that new users type, and compares the output with the page. */
@Tag("long")
@Tag("programs")
class TourIT {
  @BeforeAll
  static void commandsAreInstalled() throws Exception {
    assumeThat(ShellPage.run("curl --version; redis-cli --version"))
        .as("the commands that the pages use")
        .contains("curl ", "redis-cli ");
  }

  @Test
  void readmeCommandsPrintWhatThePageShows(@TempDir Path directory) throws Exception {
    assumeThat(ShellPage.run("command -v grpcurl || true")).as("grpcurl").isNotBlank();
    Path readme = Path.of("README.md");
    Files.writeString(directory.resolve("shop.conf"), ShellPage.example(readme, "hocon"));
    try (PageRunner runner = new PageRunner(directory)) {
      // First, since it leaves the cluster whole for the next page.
      ShellPage.compare(Path.of("docs", "grpc.md"), runner);
      ShellPage.compare(readme, runner);
    }
  }

  @Test
  void httpCommandsPrintWhatThePagesShow(@TempDir Path directory) throws Exception {
    try (PageRunner runner = new PageRunner(directory)) {
      var _ = runner.answer("./memdi local", "…\nCtrl-C stops all nodes.");
      // In this order, since the metrics count a request of the first page.
      ShellPage.compare(Path.of("docs", "http.md"), runner);
      ShellPage.compare(Path.of("docs", "http-cluster.md"), runner);
    }
  }

  @Test
  void tourCommandsPrintWhatThePagesShow(@TempDir Path directory) throws Exception {
    try (PageRunner runner = new PageRunner(directory)) {
      ShellPage.compare(Path.of("docs", "tour.md"), runner);
      ShellPage.compare(Path.of("docs", "keyspaces.md"), runner);
      ShellPage.compare(Path.of("docs", "leaderless.md"), runner);
      ShellPage.compare(Path.of("docs", "cli.md"), runner);
    }
  }
}
