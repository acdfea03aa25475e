package dev.memdi.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.Memdi;
import dev.memdi.Ports;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class StorageMetersTest {
  @Test
  void nodeWithoutAnEngineReportsItsDisk(@TempDir Path data) throws Exception {
    String config =
        """
        memdi.node { data = "%s", http.port = %d }
        memdi.cluster { port = %d, shards = 1, durability = async }
        pekko.coordinated-shutdown.exit-jvm = off
        """;
    int port = Ports.free();
    Memdi node =
        Memdi.start(
            ConfigFactory.parseString(config.formatted(data, port, Ports.free()))
                .withFallback(ConfigFactory.parseResources("memdi-server.conf")));
    try (var page = URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
      assertThat(new String(page.readAllBytes(), StandardCharsets.UTF_8))
          .containsPattern("\nmemdi_disk_free_bytes [1-9]")
          .containsPattern("\nmemdi_disk_size_bytes [1-9]");
    } finally {
      node.system().terminate();
      node.whenTerminated().toCompletableFuture().get(1, TimeUnit.MINUTES);
    }
  }
}
