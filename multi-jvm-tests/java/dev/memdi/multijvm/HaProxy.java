package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** HAProxy with the shipped {@code conf/haproxy.cfg}, in which only the addresses are replaced. */
final class HaProxy implements AutoCloseable {
  private final int port = Ports.free();
  private final Process process;

  /** Starts it in front of three nodes. Its configuration and its log go into {@code folder}. */
  HaProxy(List<Node> nodes, Path folder) throws IOException {
    String config = Files.readString(Path.of("conf", "haproxy.cfg"));
    config = replace(config, "bind :6379", "bind 127.0.0.1:" + port);
    for (int i = 0; i < nodes.size(); i++) {
      Node node = nodes.get(i);
      String address = "127.0.0.1:%d port %d".formatted(node.respPort(), node.url("/").getPort());
      config = replace(config, "10.0.0.%d:6379".formatted(i + 1), address);
    }
    assertThat(config).as("a configuration without other machines").doesNotContain("10.0.0.");
    Path file = Files.writeString(folder.resolve("haproxy.cfg"), config);
    process =
        new ProcessBuilder("haproxy", "-db", "-f", file.toString())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("haproxy.log").toFile())
            .start();
  }

  private static String replace(String config, String shipped, String local) {
    assertThat(config).containsOnlyOnce(shipped);
    return config.replace(shipped, local);
  }

  int port() {
    return port;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
