package dev.memdi;

import static dev.memdi.SampleClient.isOverADay;
import static dev.memdi.SampleClient.items;
import static dev.memdi.SampleClient.truth;
import static dev.memdi.SampleClient.tuple;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import dev.memdi.command.WireReply;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The contents of the samples since release 0.2.0: each of Redis' types in five sizes and two
 * databases, a script and a function. They are in the default keyspace, in one in RocksDB, and in
 * one that evicts. 0.3.0 adds strings in pieces, and a user and settings in the catalog. 0.4.0 adds
 * JSON documents, Bloom filters, the {@link SearchSamples} and the {@link PersistenceSamples}.
 * 0.5.0 adds writes whose JSON paths have regular expressions, the default dialect and postponed
 * growth. 0.6.0 adds the newer options of Redis 8 and Valkey, {@code redis.undo}, pops with and
 * without tickets, and the {@link LockSamples}. In its killed cluster, one ticket is still open.
 *
 * <p>{@code answers.json} has digests of that release's replies. They were taken from Python's
 * notation for the values, which {@link SampleClient} writes.
 */
final class RedisTypeSamples {
  static final Config SETTINGS =
      ConfigFactory.parseString(
          "memdi { cluster.shards = 8, node.resp { enabled = on, port = 0 } }");

  private static final String PASSWORD = "sample password";
  private static final String SCRIPT = "return redis.call('get', KEYS[1])";

  private record Question(String keyspace, String command) {}

  private static final Map<String, Question> OF_CATALOG =
      Map.of(
          "catalog: a user", new Question("default", "ACL GETUSER shop"),
          "catalog: dialect", new Question("default", "FT.CONFIG GET DEFAULT_DIALECT"),
          "catalog: events", new Question("default", "CONFIG GET notify-keyspace-events"),
          "catalog: redeliver", new Question("cache", "CONFIG GET redeliver"));

  private final SampleClient client;

  private RedisTypeSamples(SampleClient client) {
    this.client = client;
  }

  /** Starts three nodes on the directories of a sample, and checks all that they had. */
  static void assertOpensWhole(SampleCluster cluster, String release, String sample)
      throws Exception {
    cluster.unpack(release + "/" + sample);
    String users = cluster.file("users.conf").toString();
    cluster.start(
        3,
        settingsOf(release).withValue("memdi.access.file", ConfigValueFactory.fromAnyRef(users)));
    assertAnswers(cluster.node(1), "admin", answersOf(release));
  }

  /** Restores a backup into one new node, and checks it. */
  static void assertRestoresBackup(SampleCluster cluster, String release, String backup)
      throws Exception {
    cluster.start(1, settingsOf(release));
    cluster.restore(release + "/" + backup);
    assertKeyspacesAreIn(cluster.node(0), release);
  }

  /** Restores the last point of the release's archive into one new node, and checks it. */
  static void assertRestoresArchive(SampleCluster cluster, String release) throws Exception {
    cluster.unpack(release + "/archive.tar.zst");
    cluster.start(1, settingsOf(release));
    cluster.restore(cluster.file("archive").toString(), "--time", "latest");
    assertKeyspacesAreIn(cluster.node(0), release);
  }

  /** Each sample has its release's default for the shards. */
  private static Config settingsOf(String release) {
    return List.of("0.2.0", "0.3.0").contains(release)
        ? SETTINGS
        : SETTINGS.withValue("memdi.cluster.shards", ConfigValueFactory.fromAnyRef("auto"));
  }

  /** Checks a restored cluster. Backups and archives have neither the catalog nor revisions. */
  static void assertKeyspacesAreIn(Memdi node, String release) throws Exception {
    Map<String, String> expected = answersOf(release);
    expected
        .keySet()
        .removeIf(name -> name.startsWith("catalog: ") || name.startsWith("directory: "));
    assertAnswers(node, "default", expected);
  }

  private static Map<String, String> answersOf(String release) throws IOException {
    return new ObjectMapper()
        .readValue(
            SampleCluster.SAMPLES.resolve(release + "/answers.json").toFile(),
            new TypeReference<>() {});
  }

  private static void assertAnswers(Memdi node, String user, Map<String, String> expected)
      throws Exception {
    Map<String, String> found = new TreeMap<>();
    int port = node.serveResp().orElseThrow().getPort();
    try (RawRespClient connection = new RawRespClient(port)) {
      // The first sign-in hashes the password, which on a busy machine can outlast the timeout
      // with which the plugins connect.
      assertThat(connection.call("AUTH", user, PASSWORD)).isEqualTo("+OK");
      // Before the keys are read: a projection that has lost its offset changes the hash "sold".
      if (expected.containsKey("journal")) {
        String url =
            "memdi://%s:%s@127.0.0.1:%d".formatted(user, PASSWORD.replace(" ", "%20"), port);
        List<String> stored =
            PersistenceSamples.read(
                url,
                expected.containsKey("default 0 sold"),
                expected.containsKey("a grouped projection"));
        found.put("journal", stored.stream().map("'found %s'"::formatted).toList().toString());
      }
      if (expected.containsKey("catalog: growth")) {
        found.put("catalog: growth", growth(node, user));
      }
      SampleClient client = new SampleClient(connection);
      found.putAll(new RedisTypeSamples(client).answers(expected.keySet()));
      if (expected.containsKey("locks")) {
        found.putAll(LockSamples.answers(node, client, expected.keySet()));
      }
    }
    for (var answer : found.entrySet()) {
      answer.setValue(sha1(answer.getValue()).substring(0, 10));
    }
    assertThat(found).containsExactlyInAnyOrderEntriesOf(expected);
  }

  /** Returns each keyspace's shards, and whether its growth is automatic and is postponed. */
  private static String growth(Memdi node, String user) throws IOException, InterruptedException {
    int port = node.serveHttp().orElseThrow().getPort();
    String credentials =
        Base64.getEncoder().encodeToString((user + ":" + PASSWORD).getBytes(UTF_8));
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/cluster/reshardings"))
            .header("Authorization", "Basic " + credentials)
            .build();
    try (HttpClient http = HttpClient.newHttpClient()) {
      HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
      assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
      return new ObjectMapper()
          .readTree(response.body())
          .path("keyspaces")
          .valueStream()
          .map(keyspace ->
              tuple(
                  "'" + keyspace.path("keyspace").asText() + "'",
                  keyspace.path("shards").asText(),
                  truth(keyspace.path("auto").asBoolean()),
                  truth(keyspace.toString().contains("postponed"))))
          .sorted()
          .toList()
          .toString();
    }
  }

  /** Reads all keys, and asks those further questions that the release has answered. */
  private Map<String, String> answers(Set<String> answered) throws NoSuchAlgorithmException {
    Map<String, String> found = new TreeMap<>();
    BiConsumer<String, Supplier<String>> ask =
        (name, question) -> {
          if (answered.contains(name)) {
            found.put(name, question.get());
          }
        };
    if (answered.contains("cache 0 unconfirmed")) {
      client.call("CLIENT KEYSPACE cache");
      Await.value("the open ticket's element", () -> client.read("LLEN unconfirmed"), "3"::equals);
    }
    SearchSamples search = new SearchSamples(client);
    for (String keyspace : List.of("default", "archive", "cache")) {
      contents(keyspace).forEach((name, answer) -> found.put(keyspace + name, answer));
      client.call("SELECT 0");
      search.questions().forEach((name, question) -> ask.accept(keyspace + ": " + name, question));
      ask.accept(keyspace + ": pending entries", this::pendingEntries);
      ask.accept(
          keyspace + ": undo",
          () -> tuple(client.refusal("FCALL regret 1 calls"), client.read("GET calls")));
      ask.accept(keyspace + ": TTLs of HSETEX", this::ttlsOfFields);
    }
    client.call("CLIENT KEYSPACE default");
    ask.accept(
        "a grouped projection",
        () ->
            tuple(
                client.read("HGET pekko:projection:sold:grouped position"),
                value("sold in groups")));
    ask.accept("catalog: alldbs", () -> client.read("ACL DRYRUN valkey GET n"));
    ask.accept("languages", search::languages);
    ask.accept("catalog: rights", search::rights);
    OF_CATALOG.forEach((name, question) -> {
      client.call("CLIENT KEYSPACE " + question.keyspace());
      ask.accept(name, () -> client.read(question.command()));
    });
    return found;
  }

  /** Returns what each way to trim a stream has left, without the idle times. */
  private String pendingEntries() {
    return Stream.of("KEEPREF", "DELREF", "ACKED")
        .flatMap(policy -> Stream.of("XADD " + policy, "XTRIM " + policy))
        .map(key ->
            client.call(List.of("XPENDING", key, "g", "-", "+", "10")).items().stream()
                .map(entry -> items(entry).toList())
                .map(entry -> tuple(entry.get(0), entry.get(1), entry.get(3)))
                .toList())
        .toList()
        .toString();
  }

  private String ttlsOfFields() {
    return client.call("HTTL session FIELDS 2 first second").items().stream()
        .map(SampleClient::isOverADay)
        .toList()
        .toString();
  }

  private Map<String, String> contents(String keyspace) throws NoSuchAlgorithmException {
    Map<String, String> answers = new TreeMap<>();
    client.call("CLIENT KEYSPACE " + keyspace);
    for (int database : List.of(0, 3)) {
      client.call("SELECT " + database);
      for (WireReply key : client.call("KEYS *").items()) {
        if (!key.text().startsWith("pekko:")) {
          answers.put(
              " %d %s".formatted(database, key.text()),
              tuple(value(key.text()), isOverADay(client.call(List.of("TTL", key.text())))));
        }
      }
      answers.put(
          " %d: a field's TTL".formatted(database),
          isOverADay(client.call("HTTL hash10 FIELDS 1 m0").items().getFirst()));
    }
    answers.put(
        ": scripts",
        tuple(client.read("EVALSHA " + sha1(SCRIPT) + " 1 n"), client.read("FCALL answer 0")));
    answers.put(": eviction", client.read("CONFIG GET maxmemory-policy"));
    return answers;
  }

  private String value(String key) {
    return switch (client.call(List.of("TYPE", key)).text()) {
      case "list" -> client.read("LRANGE", key, "0", "-1");
      case "set" -> items(client.call(List.of("SMEMBERS", key))).sorted().toList().toString();
      case "hash" ->
          items(client.call(List.of("HGETALL", key)))
              .gather(Gatherers.windowFixed(2))
              .map(field -> tuple(field.getFirst(), field.getLast()))
              .sorted()
              .toList()
              .toString();
      case "zset" -> client.read("ZRANGE", key, "0", "-1", "WITHSCORES");
      case "stream" ->
          tuple(
              client.read("XRANGE", key, "-", "+"),
              client.read("XPENDING", key, "g"),
              client.read("XINFO", "GROUPS", key));
      case "MBbloom--" ->
          tuple(
              client.read(
                  IntStream.range(0, 1000)
                      .mapToObj(Integer::toString)
                      .collect(joining(" ", "BF.MEXISTS " + key + " ", ""))),
              client.read("BF.CARD", key));
      case "ReJSON-RL" -> client.read("JSON.GET", key);
      default -> client.read("GET", key);
    };
  }

  private static String sha1(String text) throws NoSuchAlgorithmException {
    return HexFormat.of()
        .formatHex(MessageDigest.getInstance("SHA-1").digest(text.getBytes(UTF_8)));
  }
}
