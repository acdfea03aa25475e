package dev.memdi.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.Ports;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/** The kit beside an {@code application.conf} that is meant for production. */
@Timeout(180)
@Tag("cluster")
@Tag("long")
class ApplicationSettingsTest {
  private static final String APPLICATION =
      """
      include classpath("memdi-cluster.conf")
      shop.currency = EUR
      memdi.node { name = shop-1, data = "%1$s/data", resp { enabled = on, port = %2$d } }
      memdi.node.http.port = %3$d
      memdi.cluster { port = %4$d, durability = sync, registries = ["127.0.0.1:%3$d"] }
      memdi-journal.directory = "%1$s/journal"
      memdi-cluster-journal.url = "memdi://127.0.0.1:%2$d"
      pekko.actor.provider = local
      pekko.cluster.seed-nodes = ["pekko://shop@127.0.0.1:%4$d"]
      """;

  @TempDir Path classPath;
  @TempDir Path production;
  private final int productionPort = Ports.free();

  @Test
  void nodesIgnoreTheDirectoriesPortsAndSeedsOfTheApplication() throws IOException {
    Path data;
    try (MemdiTestKit cluster = inApplication(() -> MemdiTestKit.start(2))) {
      assertThat(cluster.keyValues(0).texts().increment("visits", 1)).isEqualTo(1);
      assertThatThrownBy(() -> new Socket("127.0.0.1", productionPort).close())
          .isInstanceOf(ConnectException.class);
      assertThat(cluster.node(0).serveResp().orElseThrow().getPort()).isNotEqualTo(productionPort);
      assertThat(get(cluster.redisUri(1))).isEqualTo("1");
      assertThatThrownBy(() -> cluster.httpUri(0)).hasMessageContaining("http.enabled = on");

      Config config = cluster.node(0).system().settings().config();
      assertThat(config.getString("shop.currency")).isEqualTo("EUR");
      assertThat(config.getString("memdi-cluster-journal.url")).isEmpty();
      data = Path.of(config.getString("memdi.node.data"));
      assertThat(data).isNotEmptyDirectory();
    }
    assertThat(production).isEmptyDirectory();
    assertThat(data).doesNotExist();
  }

  @Test
  void explicitDirectoryAndPortsAreUsedAtEachStart(@TempDir Path own) throws IOException {
    int redis = Ports.free();
    int http = Ports.free();
    Config settings =
        ConfigFactory.parseString(
            "memdi.node { data = \"%s\", resp.port = %d, http.port = %d }"
                .formatted(own, redis, http));
    try (MemdiTestKit cluster = inApplication(() -> MemdiTestKit.start(1, settings))) {
      cluster.keyValues(0).texts().increment("visits", 1);
      cluster.kill(0);
      inApplication(() -> {
        cluster.restart(0);
        return cluster;
      });

      assertThat(get(URI.create("redis://127.0.0.1:" + redis))).isEqualTo("1");
      new Socket("127.0.0.1", http).close();
      assertThat(cluster.node(0).serveResp().orElseThrow().getPort()).isEqualTo(redis);
    }
    assertThat(own).isNotEmptyDirectory();
    assertThat(production).isEmptyDirectory();
  }

  @Test
  void extensionTakesOnlyTheTestsOwnValuesFromALoadedConfiguration() throws IOException {
    Files.writeString(
        classPath.resolve("test.conf"), "include \"application.conf\"\nshop.currency = CHF");

    Config own = inApplication(() -> Sandbox.withoutInherited(ConfigFactory.load("test")));

    assertThat(own.entrySet()).hasSize(1);
    assertThat(own.getString("shop.currency")).isEqualTo("CHF");
  }

  @Test
  void extensionAlsoFiltersAConfigurationWithSubstitutions() throws IOException {
    Config given = ConfigFactory.parseString("shop.label = ${shop.currency}-prices");

    Config own =
        inApplication(() -> Sandbox.withoutInherited(given.withFallback(ConfigFactory.load())));

    assertThat(own.root().keySet()).contains("shop");
    assertThat(own.hasPath("memdi.node.data")).isFalse();
  }

  private static String get(URI uri) {
    try (Jedis jedis = new Jedis(uri, 60_000)) {
      return jedis.get("visits");
    }
  }

  private <T> T inApplication(Supplier<T> action) throws IOException {
    Files.writeString(
        classPath.resolve("application.conf"),
        APPLICATION.formatted(production, productionPort, Ports.free(), Ports.free()));
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(new URLClassLoader(new URL[] {classPath.toUri().toURL()}, before));
    try {
      return action.get();
    } finally {
      thread.setContextClassLoader(before);
    }
  }
}
