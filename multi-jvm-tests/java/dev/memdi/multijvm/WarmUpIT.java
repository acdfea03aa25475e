package dev.memdi.multijvm;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Ports;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A node warms up before it starts, or in the background. */
@Tag("long")
@Isolated("needs spare CPU time")
class WarmUpIT {
  private final int http = Ports.free();
  private @Nullable Process node;

  @TempDir private Path folder;

  @AfterEach
  void stop() throws InterruptedException {
    if (node != null) {
      node.destroyForcibly().waitFor();
    }
  }

  @Test
  void trainingRunLeavesNoKeysNoFilesAndNoLogLines() throws Exception {
    Path temporary = Files.createDirectory(folder.resolve("temporary"));

    start(temporary, "1s");

    assertThat(log()).contains("warming up for 1000 ms", "warmed up after");
    assertThat(log()).doesNotContain("training-");
    assertThat(get("/kv")).doesNotContain("cache:", "page-");
    assertThat(temporary).isDirectoryNotContaining("glob:**memdi-training*");
  }

  @Test
  void nodeStartsAlsoIfTheTrainingRunFails() throws Exception {
    start(folder.resolve("missing"), "1s");

    assertThat(log()).contains("the warm-up failed");
  }

  @Test
  void nodeServesAndStopsDuringAWarmUpInTheBackground() throws Exception {
    Path temporary = Files.createDirectory(folder.resolve("temporary"));
    start(temporary, "auto");
    Await.until(
        "the warm-up",
        () -> Await.unless(log().contains("warming up while"), "the log is: " + log()));

    assertThat(get("/health/ready")).contains("\"ready\"");
    requireNonNull(node).getOutputStream().close();

    assertThat(node.waitFor()).isZero();
    assertThat(log()).doesNotContain("the warm-up failed", "memdi-scratch");
    assertThat(temporary).isDirectoryNotContaining("glob:**memdi-scratch*");
  }

  /** A training run that inherited the system property would use the node's journal. */
  private void start(Path temporary, String warmUp) throws Exception {
    Path data = folder.resolve("data");
    List<String> options =
        List.of(
            "-Xmx512m",
            "-XX:ActiveProcessorCount=2",
            "-Djava.io.tmpdir=" + temporary,
            "-Dmemdi-journal.directory=" + data);
    String arguments =
        "node --stop-with-parent --set memdi.cluster.expect=1 --resp 127.0.0.1:0 --warm-up "
            + warmUp
            + " --http 127.0.0.1:%d --cluster 127.0.0.1:%d --data %s";
    node =
        MemdiProcess.of(options, List.of(arguments.formatted(http, Ports.free(), data).split(" ")))
            .redirectOutput(folder.resolve("log").toFile())
            .start();
    Await.until(
        "the node",
        () -> Await.unless(get("/health/ready").contains("\"ready\""), "its log is: " + log()));
  }

  private String log() {
    try {
      return Files.readString(folder.resolve("log"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String get(String path) throws InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + http + path)).build();
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(request, BodyHandlers.ofString()).body();
    } catch (IOException e) {
      return e.toString();
    }
  }
}
