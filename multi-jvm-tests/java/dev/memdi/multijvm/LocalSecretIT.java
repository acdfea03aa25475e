package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Ports;
import dev.memdi.testing.Await;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code memdi local} closes a cluster that has run without a secret. */
@Tag("long")
class LocalSecretIT {
  private final int seed = Ports.free();
  private final List<Node> started = new ArrayList<>();
  private final List<ProcessHandle> local = new ArrayList<>();

  @TempDir private Path folder;

  @AfterEach
  void stop() {
    Node.killAtOnce(started);
    local.forEach(ProcessHandle::destroy); // it stops its node
    local.forEach(process -> process.onExit().join());
  }

  @Test
  void onlyNodesBesideItsSecretJoin() throws Exception {
    Node earlier = start("data/node-1", seed);
    Await.until("the earlier life is ready", () -> Await.unless(earlier.isReady(), earlier.said()));
    assertThat(earlier.send("PUT", "/kv/key", BodyPublishers.ofString("kept")).statusCode())
        .isBetween(200, 204);
    earlier.terminate();

    startLocal();
    Node stranger = start("elsewhere/stranger", Ports.free());
    Node added = start("data/node-2", Ports.free());

    Await.until("the added node is ready", () -> Await.unless(added.isReady(), added.said()));
    assertThat(added.send("GET", "/kv/key").body()).isEqualTo("kept");
    Await.success(
        "the stranger says why", () -> assertThat(stranger.said()).contains("ask for a secret"));
    assertThat(stranger.isReady()).isFalse();
    assertThat(added.cluster().toString()).doesNotContain(stranger.name());
  }

  private void startLocal() throws Exception {
    List<String> arguments = new ArrayList<>(List.of("local", "--nodes=1"));
    arguments.addAll(List.of("--data=" + folder.resolve("data"), "--logs=" + folder));
    arguments.add("--base-cluster-port=" + seed);
    for (String kind : List.of("http", "resp", "replica", "grpc")) {
      arguments.add("--base-%s-port=%d".formatted(kind, Ports.free()));
    }
    Path output = folder.resolve("local.log");
    local.add(
        MemdiProcess.of(List.of(), arguments).redirectOutput(output.toFile()).start().toHandle());
    Await.success(
        "memdi local is ready", () -> assertThat(Files.readString(output)).contains("ready in"));
  }

  /** Starts a node without any option for a secret. It has the name of its directory. */
  private Node start(String directory, int port) throws Exception {
    Path data = folder.resolve(directory);
    Node node =
        new Node(
            data.getFileName().toString(),
            "127.0.0.1:" + port,
            List.of("127.0.0.1:" + seed),
            Map.of("memdi.cluster.expect", "1"),
            "dev.memdi.Main",
            List.of(),
            folder);
    node.keepIn(data);
    started.add(node);
    node.start();
    return node;
  }
}
