package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.memdi.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/**
 * The Dockerfile is built, and the services of compose.yaml run as a cluster. It is one test, since
 * the build takes most of the time. docs/internals/deployment.md lists what it leaves out.
 */
@Tag("long")
@Tag("release")
class ImageIT {
  private static final int KEYS = 100;

  @TempDir private Path logs;
  private final List<ComposeService> nodes = new ArrayList<>();
  private Buildah buildah;
  private String secret;

  @BeforeEach
  void createNamespaces() throws Exception {
    buildah = new Buildah();
  }

  @AfterEach
  void removeNamespaces() throws Exception {
    if (buildah != null) {
      buildah.close();
    }
    nodes.forEach(node -> System.out.println(node.log()));
  }

  @Test
  void containersOfComposeFormAClusterAndSurviveAKill() throws Exception {
    String built = buildAndCreateContainers();
    System.out.println(built);
    ComposeService first = nodes.get(0);
    ComposeService second = nodes.get(1);

    first.start();
    assertThat(first.isHealthy()).as("without the others").isFalse();
    start(nodes.subList(1, nodes.size()));
    first.awaitHealthy();
    assertThat(first.user()).isEqualTo(10001);
    assertThat(first.exec("cat", "THIRD-PARTY").lines())
        .contains(first.exec("sh", "-c", "cd lib && echo *.jar").split(" ", -1));
    assertThat(redis(first, "ping")).startsWith("NOAUTH");
    secret = first.exec("cat", "/access/admin-secret");
    for (ComposeService node : nodes) {
      assertThat(node.exec("sh", "-c", "echo /data/had-*")).contains("had-secret");
    }
    write(first, "before");
    first.exec(memdi("keyspace", "create", "cold", "--engine=rocksdb", "--shards=1"));
    Await.success("a write to RocksDB", () -> http(first, "/kv/a?keyspace=cold", "-XPUT", "-dice"));

    first.kill();
    write(second, "meanwhile");
    assertHas(second, "before");
    start(List.of(first));
    assertHas(first, "before", "meanwhile");

    // Like "docker compose down" and "up". Now no other node can make up for a volume.
    assertThat(nodes.stream().map(ComposeService::stop).toList())
        .as("stopped in time")
        .allMatch(CompletableFuture::join);
    for (ComposeService node : nodes) {
      node.recreate();
    }
    start(nodes);
    assertHas(nodes.getLast(), "before", "meanwhile");
    assertThat(http(first, "/kv/a?keyspace=cold")).isEqualTo("ice");

    // With this option, Java fails if the start cache is missing or does not fit.
    assertThat(first.exec("env", "JDK_JAVA_OPTIONS=-XX:AOTMode=on", "conf/container-start", "-V"))
        .contains("memdi");
  }

  private String buildAndCreateContainers() throws Exception {
    Object compose = new Yaml().load(Files.readString(Path.of("compose.yaml")));
    JsonNode services = new ObjectMapper().valueToTree(compose).path("services");
    String output = buildah.build(services.findParent("build").get("image").asText());
    Map<String, String> addresses = new LinkedHashMap<>();
    services
        .fieldNames()
        .forEachRemaining(name -> addresses.put(name, "10.0.0." + (addresses.size() + 1)));
    for (String name : addresses.keySet()) {
      nodes.add(new ComposeService(buildah, name, services.get(name), addresses, logs));
    }
    assertThat(nodes).hasSize(3);
    return output;
  }

  private static void start(List<ComposeService> some) throws Exception {
    for (ComposeService node : some) {
      node.start();
    }
    some.forEach(ComposeService::awaitHealthy);
  }

  private String[] memdi(String... arguments) {
    List<String> command =
        new ArrayList<>(List.of("env", "MEMDI_SECRET=" + secret, "conf/container-start"));
    command.addAll(List.of(arguments));
    return command.toArray(String[]::new);
  }

  /** After a kill, a write may time out before the election. */
  private void write(ComposeService node, String value) {
    StringBuilder command = new StringBuilder("mset");
    for (int i = 0; i < KEYS; i++) {
      command.append(" %1$s-%2$d %1$s".formatted(value, i));
    }
    Await.success("a write", () -> assertThat(redis(node, command.toString())).isEqualTo("OK"));
  }

  private void assertHas(ComposeService node, String... values) throws Exception {
    for (String value : values) {
      StringBuilder command = new StringBuilder("mget");
      for (int i = 0; i < KEYS; i++) {
        command.append(" %s-%d".formatted(value, i));
      }
      assertThat(redis(node, command.toString()).lines()).hasSize(KEYS).containsOnly(value);
    }
  }

  private String redis(ComposeService node, String command) throws Exception {
    String authentication = secret == null ? "" : "env REDISCLI_AUTH=" + secret + " ";
    return buildah.run(
        (authentication + "redis-cli -h " + node.address() + " " + command).split(" "));
  }

  private String http(ComposeService node, String path, String... options) throws Exception {
    String url = "http://" + node.address() + ":3001" + path;
    List<String> curl =
        new ArrayList<>(List.of("curl", "-sS", "--fail-with-body", "-uadmin:" + secret, url));
    curl.addAll(List.of(options));
    return buildah.run(curl.toArray(String[]::new));
  }
}
