package dev.memdi.multijvm;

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

/** A node process that was started with {@code --warm-up 1s}. */
final class WarmingNode implements AutoCloseable {
  private final int http = Ports.free();
  private final Path folder;
  private final Process node;

  /** A training run that inherited the system property would use the node's journal. */
  WarmingNode(Path folder, Path temporary) throws IOException {
    this.folder = folder;
    Path data = folder.resolve("data");
    List<String> options =
        List.of(
            "-Xmx512m",
            "-XX:ActiveProcessorCount=2",
            "-Djava.io.tmpdir=" + temporary,
            "-Dmemdi-journal.directory=" + data);
    String arguments =
        "node --stop-with-parent --set memdi.cluster.expect=1 --resp 127.0.0.1:0 --warm-up 1s"
            + " --http 127.0.0.1:%d --cluster 127.0.0.1:%d --data %s";
    node =
        MemdiProcess.of(options, List.of(arguments.formatted(http, Ports.free(), data).split(" ")))
            .redirectOutput(folder.resolve("log").toFile())
            .start();
  }

  void awaitReadiness() {
    Await.until(
        "the node",
        () -> Await.unless(get("/health/ready").contains("\"ready\""), "its log is: " + log()));
  }

  @Override
  public void close() {
    var _ = node.destroyForcibly().onExit().join();
  }

  String log() {
    try {
      return Files.readString(folder.resolve("log"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  String get(String path) throws InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + http + path)).build();
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(request, BodyHandlers.ofString()).body();
    } catch (IOException e) {
      return e.toString();
    }
  }
}
