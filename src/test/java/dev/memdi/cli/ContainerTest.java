package dev.memdi.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.Main;
import dev.memdi.OtherJvm;
import dev.memdi.Ports;
import dev.memdi.access.Secrets;
import dev.memdi.api.Bytes;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.NodeRole;
import dev.memdi.cluster.PortRole;
import dev.memdi.config.AccessSettings;
import dev.memdi.config.SecretSettings;
import dev.memdi.config.SecretSettings.Authentication;
import dev.memdi.config.Settings;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.util.Environment;
import org.yaml.snakeyaml.Yaml;

/** What the image and compose.yaml start nodes with. */
@Tag("long")
class ContainerTest {
  private static final String START = "conf/container-start";
  private static final String MANIFEST = "conf/kubernetes.yaml";
  private static final String HEALTH = "conf/container-health";

  @Test
  void imageTakesTheSameCollectorEverywhere() throws Exception {
    assertThat(flags("-XX:ActiveProcessorCount=1"))
        .contains("MaxTenuringThreshold = 0", "UseG1GC = true");
  }

  @ParameterizedTest
  @CsvSource({
    "max, '', 70",
    "9223372036854771712, '', 70", // no limit, in the first version of cgroups
    "1073741824, '', 70",
    "2147483648, '', 72",
    "4294967296, '', 84",
    "4294967296, -Dmemdi.engine.memory=1GiB, 70",
    "17179869184, '', 92",
    "42949672960, '', 77",
    "68719476736, '', 94"
  })
  void heapLeavesOfALimitWhatTheProcessNeeds(
      String limit, String options, int percent, @TempDir Path tools) throws Exception {
    pretendLimit(limit, tools);

    assertThat(flags(options, tools)).contains("MaxRAMPercentage = " + percent + ".000000");
  }

  @ParameterizedTest
  @CsvSource({"--config FILE", "--config=FILE"})
  void engineInASettingsFileKeepsItsMemory(String arguments, @TempDir Path tools) throws Exception {
    pretendLimit("4294967296", tools);
    Path file = Files.writeString(tools.resolve("my.conf"), "memdi.cluster.engine = rocksdb");
    var words = Stream.of(arguments.split(" ")).map(it -> it.replace("FILE", file.toString()));

    assertThat(flags(words, "", tools)).contains("MaxRAMPercentage = 70.000000");
  }

  private static void pretendLimit(String limit, Path tools) throws Exception {
    Path cat = tools.resolve("cat");
    Files.writeString(
        cat, "#!/bin/sh\n[ $1 = /proc/meminfo ] && echo 'MemTotal:  99000000 kB' || echo " + limit);
    assertThat(cat.toFile().setExecutable(true)).isTrue();
  }

  @Test
  void optionsOfTheUserCountMoreThanThoseOfTheImage() throws Exception {
    assertThat(flags("-XX:MaxRAMPercentage=50 -XX:MaxTenuringThreshold=4 -XX:+UseSerialGC"))
        .contains("MaxRAMPercentage = 50.000000", "MaxTenuringThreshold = 4", "UseSerialGC = true");
  }

  /** A restarted container may have a new address. The JVM fixes the times at its first look-up. */
  @Test
  void dnsCacheIsShortAlsoIfTheNodeLooksUpItsOwnAddress() throws Exception {
    List<String> options =
        List.of("-XX:TieredStopAtLevel=1", "--add-opens=java.base/sun.net=ALL-UNNAMED");

    assertThat(OtherJvm.run(DnsCacheTimes.class, options, "localhost:" + Ports.free()))
        .isEqualTo("2 s, 1 s");
  }

  /** Prints for how long the JVM caches names and their absence, after a node's look-ups. */
  static final class DnsCacheTimes {
    private DnsCacheTimes() {}

    public static void main(String[] address) throws ReflectiveOperationException {
      Main.main(
          "node --check --http=127.0.0.1:0 --cluster=%1$s --dns=%1$s"
              .formatted(address[0])
              .split(" ", -1));
      Class<?> policy = Class.forName("sun.net.InetAddressCachePolicy");
      System.out.printf(
          "%s s, %s s%n",
          policy.getMethod("get").invoke(null), policy.getMethod("getNegative").invoke(null));
    }
  }

  @Test
  void imageHasWhatItStarts() throws IOException {
    assertThat(Path.of(START)).isExecutable();
    assertThat(Path.of(HEALTH)).isExecutable();
    assertThat(Files.readString(Path.of("Dockerfile")))
        .contains(
            "ENTRYPOINT [\"/opt/memdi/" + START + "\"]",
            "CMD [\"/opt/memdi/" + HEALTH + "\"]",
            "COPY conf/container.conf " + START + " " + HEALTH);
  }

  @Test
  void imageHasRocksDbForItsOwnCpuOnly(@TempDir Path folder) throws Exception {
    String script = "src/packaging/trim-rocksdb";
    Path whole =
        Path.of(Environment.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    Path jar = Files.copy(whole, folder.resolve("rocksdbjni.jar"));
    ProcessBuilder trim = new ProcessBuilder(script, jar.toString());
    trim.environment().put("JAVA_HOME", System.getProperty("java.home"));

    assertThat(trim.start().waitFor()).isZero();

    try (ZipFile trimmed = new ZipFile(jar.toFile())) {
      assertThat(trimmed.stream().map(ZipEntry::getName))
          .contains("META-INF/MANIFEST.MF", "org/rocksdb/RocksDB.class")
          .filteredOn(name -> name.endsWith(".so"))
          .containsExactly(Environment.getJniLibraryFileName("rocksdb"));
    }
    assertThat(Path.of("Dockerfile")).content().contains("COPY " + script, "RUN ./trim-rocksdb");
    assertThat(Path.of(".dockerignore")).content().contains("!" + script);
  }

  @Test
  void imageHasTheLicencesOfMemdiAndItsLibraries() {
    assertThat(Path.of("Dockerfile"))
        .content()
        .containsSubsequence(
            "COPY pom.xml LICENSE",
            "COPY src/packaging/ThirdParty.java",
            "COPY src/packaging/licenses",
            "-Dthird-party.skip=false",
            "COPY --from=build /memdi/LICENSE /memdi/target/THIRD-PARTY ./");
    assertThat(Path.of(".dockerignore"))
        .content()
        .contains("!LICENSE\n", "!src/packaging/ThirdParty.java\n", "!src/packaging/licenses\n");
  }

  private static Settings settings(Map<String, String> environment) {
    return Settings.from(
        ConfigFactory.parseFile(new File("conf/container.conf"))
            .withFallback(ConfigFactory.parseMap(environment))
            .withFallback(ConfigFactory.load())
            .resolve());
  }

  private static AccessSettings access(Map<String, String> environment) {
    return settings(environment).access();
  }

  /** A new node of a cluster without users would otherwise refuse the clients of the others. */
  @Test
  void containerNeedsUsersUnlessItsClusterHasNone() {
    assertThat(access(Map.of()).createAdmin()).isTrue();
    assertThat(access(Map.of()).file()).isEqualTo("/data/access/users.conf");
    assertThat(access(Map.of("MEMDI_CREATE_ADMIN", "off", "MEMDI_USERS_FILE", "")).isLimited())
        .isFalse();
    assertThat(access(Map.of("MEMDI_ANONYMOUS", "admin")).anonymous()).isEqualTo("admin");
  }

  /** The variables are unset in an upgrade, whose nodes restart one at a time. */
  @Test
  void variablesChooseTheSecretOfTheNodes() {
    assertThat(settings(Map.of()).secret()).isEqualTo(new SecretSettings(Authentication.AUTO, ""));
    var chosen =
        Map.of("MEMDI_CLUSTER_AUTHENTICATION", "on", "MEMDI_CLUSTER_SECRET_FILE", "/run/s");
    assertThat(settings(chosen).secret())
        .isEqualTo(new SecretSettings(Authentication.ON, "/run/s"));
  }

  /** Docker's store may refuse an image that is built several times at once. */
  @Test
  void composeBuildsTheImageOnceAndSharesTheMemoryBetweenTheNodes() throws IOException {
    JsonNode services = compose().path("services");

    assertThat(services.findValues("build")).hasSize(1);
    assertThat(services.findValuesAsText("image")).hasSize(3).containsOnly("memdi");
    assertThat(services.findValuesAsText("JDK_JAVA_OPTIONS"))
        .hasSize(3)
        .containsOnly("-XX:MaxRAMPercentage=25");
  }

  @Test
  void composeAnnouncesThePortsThatItPublishes() throws IOException {
    for (JsonNode service : compose().path("services")) {
      String announced = announced(service.at("/environment/MEMDI_RESP_ADVERTISE").asText());
      assertThat(service.path("ports")).extracting(JsonNode::asText).contains(announced + ":6379");
      String sentinel = service.at("/environment/MEMDI_SENTINEL_ADVERTISE").asText();
      assertThat(service.path("ports")).extracting(JsonNode::asText).contains(sentinel + ":26379");
    }
  }

  @Test
  void replicaPortHasTheHostThatRedisClientsGetOrAnAddressOfItsOwn() {
    var open = Map.of("MEMDI_RESP_REPLICA", "on", "MEMDI_RESP_ADVERTISE", "kv.shop:6379");
    assertThat(PortRole.REPLICA.encode(settings(open)))
        .contains("memdi-resp-replica/kv.shop%3A6380");
    var mapped = Map.of("MEMDI_RESP_REPLICA", "on", "MEMDI_RESP_REPLICA_ADVERTISE", "nat:7000");
    assertThat(PortRole.REPLICA.encode(settings(mapped))).contains("memdi-resp-replica/nat%3A7000");
    assertThat(PortRole.REPLICA.encode(settings(Map.of()))).as("by default").isEmpty();
  }

  @Test
  void sentinelPortHasTheHostThatRedisClientsGet() {
    var open = Map.of("MEMDI_SENTINEL", "on", "MEMDI_RESP_ADVERTISE", "kv.shop:6379");
    assertThat(PortRole.SENTINEL.encode(settings(open))).contains("memdi-sentinel/kv.shop%3A26379");
    assertThat(PortRole.SENTINEL.encode(settings(Map.of()))).as("by default").isEmpty();
  }

  @Test
  void imageComposeAndManifestOfferTheGrpcPort() throws IOException {
    Config grpc = ConfigFactory.parseFile(new File("conf/container.conf"));
    int port = grpc.getInt("memdi.node.grpc.port");

    assertThat(grpc.getBoolean("memdi.node.grpc.enabled")).isTrue();
    assertThat(Files.readString(Path.of("Dockerfile"))).containsPattern("EXPOSE .*" + port);
    for (JsonNode service : compose().path("services")) {
      assertThat(service.path("ports")).anyMatch(one -> one.asText().endsWith(":" + port));
    }
    assertThat(Files.readString(Path.of(MANIFEST)))
        .contains("grpc\n      port: " + port, "- port: " + port, "containerPort: " + port);
  }

  @Test
  void manifestAnnouncesNamesThatOtherNamespacesResolve() throws IOException {
    Map<String, String> pod = Map.of("metadata.name", "memdi-0", "metadata.namespace", "shop");
    Map<String, String> environment = new HashMap<>();
    for (Object part : new Yaml().loadAll(Files.readString(Path.of(MANIFEST)))) {
      JsonNode tree = new ObjectMapper().valueToTree(part);
      for (JsonNode variable : tree.at("/spec/template/spec/containers/0/env")) {
        String field = variable.at("/valueFrom/fieldRef/fieldPath").asText();
        String value = pod.getOrDefault(field, variable.path("value").asText());
        for (Map.Entry<String, String> earlier : environment.entrySet()) {
          value = value.replace("$(" + earlier.getKey() + ")", earlier.getValue());
        }
        environment.put(variable.path("name").asText(), value);
      }
    }

    assertThat(announced(environment.getOrDefault("MEMDI_RESP_ADVERTISE", "")))
        .isEqualTo("memdi-0.memdi.shop.svc:6379");
  }

  private static String announced(String variable) {
    Settings settings = settings(Map.of("MEMDI_RESP_ADVERTISE", variable));
    return NodeRole.of(new NodeId("a", 1), settings).resp().orElseThrow();
  }

  /** Any other secret counts as a password, which clients can't use without a user's name. */
  @Test
  void manifestMakesASecretOfTheGeneratedForm() throws Exception {
    String word =
        Files.readAllLines(Path.of(MANIFEST)).stream()
            .filter(line -> line.contains("--from-literal=secret="))
            .map(line -> line.substring(line.indexOf('"')))
            .findFirst()
            .orElseThrow();

    Process shell = new ProcessBuilder("sh", "-c", "printf %s " + word).start();
    Bytes secret = Bytes.wrap(shell.getInputStream().readAllBytes());

    assertThat(secret.utf8()).matches("[\\w-]+");
    assertThat(Secrets.isGenerated(secret)).isTrue();
  }

  private static JsonNode compose() throws IOException {
    Object content = new Yaml().load(Files.readString(Path.of("compose.yaml")));
    return new ObjectMapper().valueToTree(content);
  }

  /**
   * What the JVM makes of its options; it finds no memdi beside them, and ends.
   *
   * @param tools folders whose programs replace those of the machine
   */
  private static List<String> flags(String options, Path... tools) throws Exception {
    return flags(Stream.empty(), options, tools);
  }

  private static List<String> flags(Stream<String> arguments, String options, Path... tools)
      throws Exception {
    List<String> command = Stream.concat(Stream.of(START, "node"), arguments).toList();
    ProcessBuilder start = new ProcessBuilder(command).redirectErrorStream(true);
    Map<String, String> environment = start.environment();
    environment.put("JDK_JAVA_OPTIONS", options + " -XX:+PrintFlagsFinal");
    Stream.concat(Stream.of(Path.of(System.getProperty("java.home"), "bin")), Stream.of(tools))
        .forEach(
            it -> environment.merge("PATH", it + File.pathSeparator, (rest, own) -> own + rest));
    Process java = start.start();
    String said = new String(java.getInputStream().readAllBytes(), UTF_8);
    java.waitFor();
    return said.lines()
        .map(line -> line.strip().split("\\s+"))
        .filter(words -> words.length > 3 && words[2].equals("="))
        .map(words -> words[1] + " = " + words[3])
        .toList();
  }
}
