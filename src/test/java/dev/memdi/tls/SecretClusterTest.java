package dev.memdi.tls;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.testkit.MemdiTestKit;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("cluster")
@Tag("long")
class SecretClusterTest {
  @Test
  void nodesWithASecretServeTogether(@TempDir Path directory) throws Exception {
    Path secret = Files.writeString(directory.resolve("secret"), "mdi_" + "a".repeat(43));
    String settings =
        "memdi.cluster { authentication = on, secret-file = \"%s\" }".formatted(secret);
    try (MemdiTestKit cluster = MemdiTestKit.start(2, ConfigFactory.parseString(settings))) {
      assertThat(Tls.of(cluster.node(0).system()).hasSecret()).isTrue();
      cluster.keyValues(0).set(Key.utf8("k"), Bytes.utf8("v")).toCompletableFuture().join();
      assertThat(cluster.keyValues(1).get(Key.utf8("k")).toCompletableFuture().join()).isPresent();
    }
  }
}
