package dev.memdi;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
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
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The contents of the samples since release 0.2.0: each of Redis' types in five sizes and two
 * databases, a script and a function. They are in the default keyspace, in one in RocksDB, and in
 * one that evicts. 0.3.0 adds strings in pieces, and a user and settings in the catalog. 0.4.0 adds
 * JSON documents, Bloom filters, search indexes and the {@link PersistenceSamples}.
 *
 * <p>{@code answers.json} has digests of that release's replies. They were taken from Python's
 * notation for the values, so this class uses it too.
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
          "catalog: events", new Question("default", "CONFIG GET notify-keyspace-events"),
          "catalog: redeliver", new Question("cache", "CONFIG GET redeliver"));

  private final RawRespClient client;

  private RedisTypeSamples(RawRespClient client) {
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

  /** Checks a restored cluster. Backups and archives do not have the catalog. */
  static void assertKeyspacesAreIn(Memdi node, String release) throws Exception {
    Map<String, String> expected = answersOf(release);
    expected.keySet().removeAll(OF_CATALOG.keySet());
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
    try (RawRespClient client = new RawRespClient(port)) {
      assertThat(client.call("AUTH", user, PASSWORD)).isEqualTo("+OK");
      RedisTypeSamples samples = new RedisTypeSamples(client);
      for (String keyspace : List.of("default", "archive", "cache")) {
        samples.answers(keyspace).forEach((name, answer) -> found.put(keyspace + name, answer));
        if (expected.containsKey(keyspace + ": search")) {
          found.put(keyspace + ": search", samples.searches());
        }
      }
      OF_CATALOG.forEach((name, question) -> {
        if (expected.containsKey(name)) {
          samples.call("CLIENT KEYSPACE " + question.keyspace());
          found.put(name, samples.read(question.command()));
        }
      });
    }
    if (expected.containsKey("journal")) {
      String url = "memdi://%s:%s@127.0.0.1:%d".formatted(user, PASSWORD.replace(" ", "%20"), port);
      List<String> stored = PersistenceSamples.read(url);
      found.put("journal", stored.stream().map("'found %s'"::formatted).toList().toString());
    }
    for (var answer : found.entrySet()) {
      answer.setValue(sha1(answer.getValue()).substring(0, 10));
    }
    assertThat(found).containsExactlyInAnyOrderEntriesOf(expected);
  }

  private Map<String, String> answers(String keyspace) throws NoSuchAlgorithmException {
    Map<String, String> answers = new TreeMap<>();
    call("CLIENT KEYSPACE " + keyspace);
    for (int database : List.of(0, 3)) {
      call("SELECT " + database);
      for (WireReply key : call("KEYS *").items()) {
        if (!key.text().startsWith("pekko:")) {
          answers.put(
              " %d %s".formatted(database, key.text()),
              tuple(value(key.text()), isOverADay(call(List.of("TTL", key.text())))));
        }
      }
      answers.put(
          " %d: a field's TTL".formatted(database),
          isOverADay(call("HTTL hash10 FIELDS 1 m0").items().getFirst()));
    }
    answers.put(
        ": scripts", tuple(read("EVALSHA " + sha1(SCRIPT) + " 1 n"), read("FCALL answer 0")));
    answers.put(": eviction", read("CONFIG GET maxmemory-policy"));
    return answers;
  }

  /** Asks for text and numbers, for vectors, and through an alias for tags and places. */
  private String searches() {
    call("SELECT 0");
    ByteBuffer taste = ByteBuffer.allocate(8).order(LITTLE_ENDIAN).putFloat(4.2f).putFloat(1);
    String vector = new String(taste.array(), ISO_8859_1);
    WireReply roasted = search("teas", "roast @price:[0 9]", "SORTBY", "price");
    WireReply similar =
        search(
            "teas",
            "*=>[KNN 2 @taste $v AS d]",
            "PARAMS",
            "2",
            "v",
            vector,
            "SORTBY",
            "d",
            "DIALECT",
            "2");
    WireReply near = search("stores", "@city:{c1} @place:[8 50 60 km]");
    return tuple(
        notation(roasted), notation(similar), items(near).skip(1).sorted().toList().toString());
  }

  private WireReply search(String index, String query, String... options) {
    Stream<String> command = Stream.of("FT.SEARCH", index, query, "NOCONTENT");
    return call(Stream.concat(command, Stream.of(options)).toList());
  }

  private String value(String key) {
    return switch (call(List.of("TYPE", key)).text()) {
      case "list" -> read("LRANGE " + key + " 0 -1");
      case "set" -> items(call("SMEMBERS " + key)).sorted().toList().toString();
      case "hash" ->
          items(call("HGETALL " + key))
              .gather(Gatherers.windowFixed(2))
              .map(field -> tuple(field.getFirst(), field.getLast()))
              .sorted()
              .toList()
              .toString();
      case "zset" -> read("ZRANGE " + key + " 0 -1 WITHSCORES");
      case "stream" ->
          tuple(
              read("XRANGE " + key + " - +"),
              read("XPENDING " + key + " g"),
              read("XINFO GROUPS " + key));
      case "MBbloom--" ->
          tuple(
              read(
                  IntStream.range(0, 1000)
                      .mapToObj(Integer::toString)
                      .collect(joining(" ", "BF.MEXISTS " + key + " ", ""))),
              read("BF.CARD " + key));
      // Only the names of these two types have spaces.
      case "ReJSON-RL" -> notation(call(List.of("JSON.GET", key)));
      default -> notation(call(List.of("GET", key)));
    };
  }

  private WireReply call(String line) {
    return call(List.of(line.split(" ")));
  }

  private WireReply call(List<String> arguments) {
    WireReply reply = client.exactly(arguments);
    assertThat(reply.kind()).as(() -> arguments + ": " + reply).isNotEqualTo('-');
    return reply;
  }

  private String read(String line) {
    return notation(call(line));
  }

  private static Stream<String> items(WireReply array) {
    return array.items().stream().map(RedisTypeSamples::notation);
  }

  private static String notation(WireReply reply) {
    return switch (reply.kind()) {
      case '*' -> items(reply).toList().toString();
      case ':' -> reply.text();
      case '$' -> "None";
      default -> quoted(reply.text());
    };
  }

  private static String quoted(String bytes) {
    char quote = bytes.contains("'") && !bytes.contains("\"") ? '"' : '\'';
    String special = "\t\n\r\\" + quote;
    StringBuilder text = new StringBuilder("b").append(quote);
    for (int i = 0; i < bytes.length(); i++) {
      char next = bytes.charAt(i);
      if (special.indexOf(next) >= 0) {
        text.append('\\').append(("tnr\\" + quote).charAt(special.indexOf(next)));
      } else if (next < ' ' || next > '~') {
        text.append("\\x").append(HexFormat.of().toHexDigits((byte) next));
      } else {
        text.append(next);
      }
    }
    return text.append(quote).toString();
  }

  private static String tuple(String... parts) {
    return "(" + String.join(", ", parts) + ")";
  }

  /** The TTLs were ten years when the samples were made. */
  private static String isOverADay(WireReply seconds) {
    return Long.parseLong(seconds.text()) > 86_400 ? "True" : "False";
  }

  private static String sha1(String text) throws NoSuchAlgorithmException {
    return HexFormat.of()
        .formatHex(MessageDigest.getInstance("SHA-1").digest(text.getBytes(UTF_8)));
  }
}
