package dev.memdi.cli.admin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.ZstdInputStream;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testing.Await;
import dev.memdi.testkit.MemdiCluster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Three nodes on disk, and the search for marker values in their files. */
abstract class ErasedCluster {
  private static final String ZSTD = "\050\265\057\375";

  @RegisterExtension final MemdiCluster memdi;
  private final Random random = new Random(1);
  private final Map<String, String> markers = new TreeMap<>();

  ErasedCluster(String settings) {
    memdi =
        MemdiCluster.ofNodes(3)
            .withDataOnDisk()
            .withSettings("memdi.requests.timeout = 30s\n" + settings);
  }

  /** Letters without a pattern, in which a compression finds nothing to repeat. */
  String marker(String name) {
    var letters = random.ints(48, 'a', 'z' + 1).mapToObj(Character::toString);
    return markers.computeIfAbsent(name, _ -> String.join("", letters.toList()));
  }

  Path data(int node) {
    return Path.of(memdi.node(node).system().settings().config().getString("memdi.node.data"));
  }

  /** The markers in the files of all nodes, each with the kind of its file. */
  Set<String> found() {
    return Await.success("a look during which no file is deleted", this::look);
  }

  private Set<String> look() throws IOException {
    Set<String> found = new TreeSet<>();
    for (int node = 0; node < 3; node++) {
      Path data = data(node);
      try (Stream<Path> files = Files.walk(data)) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          String kind = data.relativize(file).toString().split("-", -1)[0];
          String text = contentOf(file);
          markers.forEach((name, marker) -> {
            if (text.contains(marker.substring(8, 40))) {
              found.add(name + " in " + kind);
            }
          });
        }
      }
    }
    return found;
  }

  /** The bytes of a file, and those of each zstd frame in it. */
  private static String contentOf(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    String raw = new String(bytes, ISO_8859_1);
    var frames = new ByteArrayOutputStream();
    for (int at = raw.indexOf(ZSTD); at >= 0; at = raw.indexOf(ZSTD, at + 1)) {
      try (var in = new ZstdInputStream(new ByteArrayInputStream(bytes, at, bytes.length - at))) {
        for (int next = in.read(); next >= 0; next = in.read()) {
          frames.write(next);
        }
      } catch (IOException _) {
        // what follows the frame is none
      }
    }
    return raw + frames.toString(ISO_8859_1);
  }

  RawRespClient client(int node, String keyspace) {
    RawRespClient client = new RawRespClient(memdi.redisUri(node).getPort());
    call(client, "CLIENT", "KEYSPACE", keyspace);
    return client;
  }

  static String call(RawRespClient client, String... command) {
    String reply = client.call(command);
    assertThat(reply).as(command[0]).doesNotStartWith("-");
    return reply;
  }

  Ended compact() {
    return Ended.run(new CompactCommand(), "--at", memdi.httpUri(0).toString());
  }

  String awaitRewrite(int node) {
    try (RawRespClient client = client(node, "default")) {
      return Await.value(
          "the end of the run",
          () -> client.call("INFO", "persistence"),
          info -> info.contains("aof_rewrite_in_progress:0"));
    }
  }
}
