package dev.memdi.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import dev.memdi.MemdiClient;
import dev.memdi.Ports;
import dev.memdi.api.Key;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.grpc.v1.GetRequest;
import dev.memdi.grpc.v1.KeyValueGrpc;
import dev.memdi.testing.Await;
import dev.memdi.tls.TestCertificates;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/** Runs the files in conf for monitoring and backups against one node of the container image. */
@Tag("long")
@Tag("programs")
class MonitoringIT {
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String SECRET = "secret-of-the-admin";
  private static final String AUTHENTICATED =
      "Basic " + Base64.getEncoder().encodeToString(("admin:" + SECRET).getBytes(UTF_8));
  private static final Pattern SELECTOR =
      Pattern.compile("\\b(?:up\\b|(?:memdi|jvm|process|system)_\\w+)(?:\\{[^}]*})?");
  private static final Pattern LABEL = Pattern.compile("\\{\\{ ?(?:\\$labels\\.)?(\\w+) ?}}");
  private static final String ARCHIVER_ADDRESS = "127.0.0.1:9381";
  private static final String STANDBY_ADDRESS = "127.0.0.1:9382";
  private static final List<String> LINKS = List.of("memdi.jar", "lib", "memdi.aot", "conf");

  private static final int http = Ports.free();
  private static final int resp = Ports.free();
  private static final int grpc = Ports.free();
  private static final List<Process> processes = new ArrayList<>();
  @TempDir private static Path folder;

  private final int prometheus = Ports.free();
  private final int archiver = Ports.free();
  private final int standby = Ports.free();

  /** The node has TLS, an engine and a leaderless keyspace, since some metrics need these. */
  @BeforeAll
  static void startNode() throws IOException {
    Path jar = MemdiProcess.JAR.toAbsolutePath();
    Files.createSymbolicLink(folder.resolve("memdi.jar"), jar);
    Files.createSymbolicLink(folder.resolve("lib"), jar.resolveSibling("lib"));
    Files.createSymbolicLink(folder.resolve("memdi.aot"), jar.resolveSibling("memdi.aot"));
    Files.createSymbolicLink(folder.resolve("conf"), Path.of("conf").toAbsolutePath());
    Files.writeString(
        folder.resolve("node.conf"),
        TestCertificates.in(folder).config().root().render().replaceAll("^\\{|}\\s*$", "")
            + """
            memdi.tls.clients = optional
            memdi.node { data = data, http.port = %d, resp { enabled = on, port = %d }, grpc { enabled = on, port = %d } }
            memdi.cluster { port = %d, expect = 1, replicas = 1, shards = 2, durability = sync }
            memdi.access { file = users.conf, create-admin = on }
            memdi.keyspaces = [ { name = default }, { name = archive, engine = rocksdb }, { name = carts, mode = leaderless } ]
            """
                .formatted(http, resp, grpc, Ports.free()));
    start(
        "node",
        Map.of("MEMDI_ADMIN_SECRET", SECRET, "MEMDI_LOG_FORMAT", "json"),
        "conf/container-start",
        "node",
        "--config",
        "node.conf",
        "--stop-with-parent");
    Await.until(
        "the node is ready",
        () ->
            Await.unless(
                send("GET", http, "/health/ready").statusCode() == 200,
                Files.readString(folder.resolve("node.log"))));
  }

  @AfterAll
  static void stop() throws InterruptedException, IOException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
    for (String link : LINKS) {
      Files.delete(folder.resolve(link)); // JUnit warns of each that is left
    }
  }

  private static Process start(String name, Map<String, String> environment, String... command)
      throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectOutput(folder.resolve(name + ".out").toFile())
            .redirectError(folder.resolve(name + ".log").toFile());
    builder.environment().put("PATH", MemdiProcess.JAVA.getParent() + ":" + System.getenv("PATH"));
    builder.environment().put("JDK_JAVA_OPTIONS", "-Xmx256m -XX:TieredStopAtLevel=1");
    builder.environment().putAll(environment);
    processes.add(builder.start());
    return processes.getLast();
  }

  private static HttpResponse<String> send(String method, int port, String path)
      throws IOException, InterruptedException {
    return HTTP.send(
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .header("Authorization", AUTHENTICATED)
            .method(method, HttpRequest.BodyPublishers.noBody())
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private static Map<String, Double> metrics() throws IOException, InterruptedException {
    return send("GET", http, "/metrics")
        .body()
        .lines()
        .filter(line -> !line.startsWith("#"))
        .collect(
            Collectors.toMap(
                line -> line.substring(0, line.lastIndexOf(' ')),
                line -> Double.valueOf(line.substring(line.lastIndexOf(' ') + 1))));
  }

  /** Five Redis commands, and a hit and a miss with each other protocol. */
  private static void useEachProtocol() throws IOException, InterruptedException {
    try (RawRespClient redis = new RawRespClient(resp)) {
      assertThat(redis.call("AUTH", "admin", SECRET)).isEqualTo("+OK");
      var _ =
          redis.pipeline(
              List.of(
                  List.of("SET", "a", "1"),
                  List.of("SET", "brief", "1", "PX", "1"),
                  List.of("GET", "a"),
                  List.of("GET", "b")));
    }
    assertThat(send("GET", http, "/kv/a").statusCode()).isEqualTo(200);
    assertThat(send("GET", http, "/kv/b").statusCode()).isEqualTo(404);
    ManagedChannel channel =
        Grpc.newChannelBuilderForAddress("127.0.0.1", grpc, InsecureChannelCredentials.create())
            .build();
    try {
      Metadata headers = new Metadata();
      headers.put(
          Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), AUTHENTICATED);
      var stub =
          KeyValueGrpc.newBlockingStub(channel)
              .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
      for (String key : List.of("a", "b")) {
        var _ = stub.get(GetRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
      }
    } finally {
      channel.shutdownNow();
    }
    try (MemdiClient java = MemdiClient.connect("memdi://admin:" + SECRET + "@127.0.0.1:" + resp)) {
      assertThat(java.keyValues().get(Key.utf8("a")).toCompletableFuture().join()).isPresent();
      assertThat(java.keyValues().get(Key.utf8("b")).toCompletableFuture().join()).isEmpty();
    }
  }

  @Test
  void eachProtocolCountsItsRequestsHitsAndMisses() throws Exception {
    Map<String, Double> before = metrics();
    useEachProtocol();

    Await.until(
        "all is counted",
        () -> {
          Map<String, Double> after = metrics();
          Function<String, Double> more = name -> after.get(name) - before.get(name);
          String bucket = "memdi_request_duration_seconds_bucket{protocol=\"%s\",le=\"16.777216\"}";
          List<Double> counted =
              Stream.of(
                      bucket.formatted("http"),
                      bucket.formatted("grpc"),
                      bucket.formatted("java"),
                      "memdi_keyspace_hits_total",
                      "memdi_keyspace_misses_total")
                  .map(more)
                  .toList();
          return Await.unless(
              counted.equals(List.of(2.0, 2.0, 2.0, 4.0, 4.0))
                  && more.apply(bucket.formatted("redis")) >= 5
                  && more.apply("memdi_expired_keys_total") >= 1,
              "counted: " + counted);
        });
  }

  @Test
  void prometheusAnswersEachQueryOfTheDashboardAndTheAlerts() throws Exception {
    int earlier = processes.size();
    try {
      int far = startSecondCluster();
      startService("archive", http, "ARCHIVE_TARGET", ARCHIVER_ADDRESS, archiver);
      startPrometheus();
      Await.until(
          "each keyspace is archived",
          () -> {
            String log = Files.readString(folder.resolve("archive.out"));
            return Await.unless(
                log.lines().filter(line -> line.contains(": stored a ")).count() >= 3
                    && query("memdi_archive_age_seconds").size() == 3,
                log + Files.readString(folder.resolve("archive.log")));
          });
      startService("standby", far, "STANDBY_ARCHIVE", STANDBY_ADDRESS, standby);
      Await.until(
          "both keyspaces with leaders are followed",
          () ->
              Await.unless(
                  query("memdi_standby_lag_seconds < 60").size() == 2,
                  Files.readString(folder.resolve("standby.out"))
                      + Files.readString(folder.resolve("standby.log"))));
      assertEachQueryIsAnswered();
    } finally {
      for (Process process : processes.subList(earlier, processes.size())) {
        process.destroyForcibly().waitFor();
      }
    }
  }

  /** Returns its HTTP port. */
  private static int startSecondCluster() throws IOException {
    int port = Ports.free();
    Files.writeString(
        folder.resolve("far.conf"),
        """
        memdi.node { data = far, http.port = %d }
        memdi.cluster { port = %d, expect = 1, replicas = 1 }
        memdi.access { file = far-users.conf, create-admin = on }
        """
            .formatted(port, Ports.free()));
    String node = "exec conf/container-start node --config far.conf --stop-with-parent";
    start("far", Map.of("MEMDI_ADMIN_SECRET", SECRET), "sh", "-c", node);
    Await.until(
        "the second cluster is ready",
        () ->
            Await.unless(
                send("GET", port, "/health/ready").statusCode() == 200,
                Files.readString(folder.resolve("far.log"))));
    return port;
  }

  /** Runs a unit's command with its variables, and with those of an environment file. */
  private static void startService(
      String name, int node, String archiveVariable, String usualMetrics, int metrics)
      throws IOException {
    String unit = Files.readString(Path.of("conf/memdi-" + name + ".service"));
    Map<String, String> environment = new HashMap<>();
    Pattern.compile("(?m)^Environment=(\\w+)=(.*)$")
        .matcher(unit)
        .results()
        .forEach(found -> environment.put(found.group(1), found.group(2)));
    assertThat(environment.put(name.toUpperCase(Locale.ROOT) + "_METRICS", "127.0.0.1:" + metrics))
        .isEqualTo(usualMetrics);
    environment.putAll(
        Map.of(
            "MEMDI_URL",
            "http://127.0.0.1:" + node,
            "MEMDI_USER",
            "admin",
            "MEMDI_SECRET",
            SECRET,
            archiveVariable,
            "archived",
            "TMPDIR",
            folder.toString()));
    Matcher command = Pattern.compile("(?m)^ExecStart=/usr/bin/memdi (.*)$").matcher(unit);
    assertThat(command.find()).isTrue();
    start(name, environment, "sh", "-c", "exec conf/container-start " + command.group(1));
  }

  private void assertEachQueryIsAnswered() throws Exception {
    var _ = metrics(); // pauses are counted from now on
    assertThat(
            start(
                    "gc",
                    Map.of(),
                    MemdiProcess.JAVA.resolveSibling("jcmd").toString(),
                    "" + processes.getFirst().pid(),
                    "GC.run")
                .waitFor())
        .isZero();
    for (String series :
        List.of(
            "jvm_gc_pause_seconds_sum", "memdi_engine_disk_free_bytes", "memdi_leaderless_keys")) {
      Await.until(
          series,
          () -> Await.unless(!query("rate(" + series + "[1m])").isEmpty(), "no two samples"));
    }
    useEachProtocol();
    Await.until(
        "a sample after the requests",
        () ->
            Await.unless(
                query("rate(memdi_request_duration_seconds_count[1m]) > 0").size() == 4, "none"));

    JsonNode dashboard = JSON.readTree(Path.of("conf/grafana-dashboard.json").toFile());
    List<JsonNode> targets = dashboard.findParents("expr");
    assertThat(targets).hasSizeGreaterThan(20);
    for (JsonNode target : targets) {
      assertAnswered(target.get("expr").asText(), target.get("legendFormat").asText());
    }
    for (JsonNode variable : dashboard.at("/templating/list")) {
      Matcher values =
          Pattern.compile("label_values\\((.*), (\\w+)\\)").matcher(variable.get("query").asText());
      if (variable.get("type").asText().equals("query")) {
        assertThat(values.matches()).isTrue();
        assertAnswered(values.group(1), "{{" + values.group(2) + "}}");
      }
    }
    JsonNode rules =
        JSON.readTree(send("GET", prometheus, "/api/v1/rules").body()).at("/data/groups/0/rules");
    assertThat(rules).hasSizeGreaterThan(10);
    for (JsonNode rule : rules) {
      assertThat(rule.get("health").asText()).as("%s", rule).isEqualTo("ok");
      // without its threshold, a rule must have a value on a node that is well
      assertAnswered(
          rule.get("query").asText().replaceFirst(" (<|>|==) [\\d.]+$", ""),
          rule.at("/annotations/summary").asText());
    }
    assertThat(query("ALERTS{severity=\"critical\",alertstate=\"firing\"}")).isEmpty();
  }

  private void startPrometheus() throws IOException {
    Files.copy(Path.of("conf/prometheus-alerts.yml"), folder.resolve("prometheus-alerts.yml"));
    Files.writeString(folder.resolve("secret.txt"), SECRET);
    Files.writeString(
        folder.resolve("prometheus.yml"),
        Files.readString(Path.of("conf/prometheus.yml"))
            .replaceAll("#(?=[\\w-])", "")
            .replace(ARCHIVER_ADDRESS, "127.0.0.1:" + archiver)
            .replace(STANDBY_ADDRESS, "127.0.0.1:" + standby)
            .replace("username: prometheus", "username: admin")
            .replace("15s", "1s")
            .replaceFirst("targets: .*", "targets: [\"127.0.0.1:" + http + "\"]"));
    start(
        "prometheus",
        Map.of(),
        "prometheus",
        "--config.file=prometheus.yml",
        "--storage.tsdb.path=series",
        "--web.listen-address=127.0.0.1:" + prometheus);
  }

  /** Each metric of the query exists, and it has results with the labels that a text shows. */
  private void assertAnswered(String template, String text)
      throws IOException, InterruptedException {
    String query =
        template
            // a single node has no peers, so another histogram stands in for their round trips
            .replace("memdi_peer_round_trip_seconds", "memdi_fsync_seconds")
            .replace("$job", "memdi")
            .replace("$instance", ".*")
            .replace("$__rate_interval", "1m");
    for (String selector : SELECTOR.matcher(query).results().map(MatchResult::group).toList()) {
      assertThat(query(selector)).as("%s in %s", selector, query).isNotEmpty();
    }
    List<String> labels = LABEL.matcher(text).results().map(found -> found.group(1)).toList();
    assertThat(query(query))
        .as(query)
        .isNotEmpty()
        .allSatisfy(series -> {
          assertThat(series.at("/value/1").asText()).isNotEqualTo("NaN");
          assertThat(labels).allMatch(it -> it.equals("peer") || series.get("metric").has(it));
        });
  }

  private JsonNode query(String query) throws IOException, InterruptedException {
    var answer = send("GET", prometheus, "/api/v1/query?query=" + URLEncoder.encode(query, UTF_8));
    if (answer.statusCode() != 200) {
      throw new IOException(query + ": " + answer.body());
    }
    return JSON.readTree(answer.body()).at("/data/result");
  }

  @Test
  void eachLineOfTheLogIsJson() throws IOException {
    List<JsonNode> lines = new ArrayList<>();
    String log = Files.readString(folder.resolve("node.log"));
    for (String line : log.substring(0, log.lastIndexOf('\n')).lines().toList()) {
      if (!line.startsWith("NOTE: Picked up JDK_JAVA_OPTIONS")) { // by the JVM's launcher
        lines.add(JSON.readTree(line));
      }
    }
    assertThat(lines)
        .anySatisfy(line ->
            assertThat(line.fieldNames())
                .toIterable()
                .containsExactly(
                    "timestamp",
                    "level",
                    "threadName",
                    "loggerName",
                    "formattedMessage",
                    "throwable"));
  }

  @Test
  void systemdServiceMakesABackupAndDeletesOldOnes() throws Exception {
    String commands =
        Pattern.compile("(?m)^ExecStart=/bin/sh -c '(.*)'$")
            .matcher(Files.readString(Path.of("conf/memdi-backup.service")))
            .results()
            .map(found -> found.group(1).replace("$$", "$").replace("%%", "%"))
            .collect(Collectors.joining("\n"));
    String memdi = "memdi() { java -cp ../memdi.jar dev.memdi.Main \"$@\"; }\n";
    assertBacksUp("by-systemd", "sh", "-ec", "cd by-systemd\n" + memdi + commands);
  }

  @Test
  void cronJobMakesABackupAndDeletesOldOnes() throws Exception {
    List<Object> parts = new ArrayList<>();
    new Yaml()
        .loadAll(
            Files.readString(Path.of("conf/kubernetes-backup.yaml"))
                .replace("/backups", "by-kubernetes"))
        .forEach(parts::add);
    JsonNode command =
        JSON.valueToTree(parts.getLast())
            .at("/spec/jobTemplate/spec/template/spec/containers/0/command");
    assertBacksUp("by-kubernetes", JSON.convertValue(command, String[].class));
  }

  private static void assertBacksUp(String name, String... command) throws Exception {
    Path backups = Files.createDirectory(folder.resolve(name));
    Path old =
        Files.setLastModifiedTime(
            Files.createFile(backups.resolve("old.backup")),
            FileTime.from(Instant.now().minus(Duration.ofDays(15))));
    Path recent = Files.createFile(backups.resolve("recent.backup"));
    Function<String, Map<String, String>> with =
        secret ->
            Map.of(
                "MEMDI_URL",
                "http://127.0.0.1:" + http,
                "MEMDI_USER",
                "admin",
                "MEMDI_SECRET",
                secret);

    assertThat(start(name, with.apply("wrong"), command).waitFor()).isNotZero();
    assertThat(backups.toFile().list()).containsExactlyInAnyOrder("old.backup", "recent.backup");

    assertThat(start(name, with.apply(SECRET), command).waitFor())
        .as(Files.readString(folder.resolve(name + ".log")))
        .isZero();
    assertThat(old).doesNotExist();
    assertThat(recent).exists();
    assertThat(backups)
        .isDirectoryContaining(file ->
            file.getFileName().toString().matches("\\d{8}T\\d{6}Z\\.backup")
                && file.toFile().length() > 0);
  }
}
