package dev.memdi;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import dev.memdi.command.WireReply;
import dev.memdi.edge.resp.RawRespClient;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * The contents of the samples of release 0.2.0: each of Redis' types in five sizes and two
 * databases, a script and a function. They are in the default keyspace, in one in RocksDB, and in
 * one that evicts.
 *
 * <p>{@code answers.json} has digests of that release's replies. They were taken from Python's
 * notation for the values, so this class uses it too.
 */
final class RedisTypeSamples {
  static final Config SETTINGS =
      ConfigFactory.parseString(
          "memdi { cluster.shards = 8, node.resp { enabled = on, port = 0 } }");

  private static final String SCRIPT = "return redis.call('get', KEYS[1])";

  private final RawRespClient client;

  private RedisTypeSamples(RawRespClient client) {
    this.client = client;
  }

  /** Starts three nodes on the directories of a sample, and checks all that they had. */
  static void assertOpensWhole(SampleCluster cluster, String sample) throws Exception {
    cluster.unpack(sample);
    String users = cluster.file("users.conf").toString();
    cluster.start(3, SETTINGS.withValue("memdi.access.file", ConfigValueFactory.fromAnyRef(users)));
    assertKeyspacesAreIn(cluster.node(1), "admin");
  }

  static void assertKeyspacesAreIn(Memdi node, String user) throws Exception {
    Map<String, String> found = new TreeMap<>();
    try (RawRespClient client = new RawRespClient(node.serveResp().orElseThrow().getPort())) {
      assertThat(client.call("AUTH", user, "sample password")).isEqualTo("+OK");
      for (String keyspace : List.of("default", "archive", "cache")) {
        for (var answer : new RedisTypeSamples(client).answers(keyspace).entrySet()) {
          found.put(keyspace + answer.getKey(), sha1(answer.getValue()).substring(0, 10));
        }
      }
    }
    Map<String, String> expected =
        new ObjectMapper()
            .readValue(
                SampleCluster.SAMPLES.resolve("0.2.0/answers.json").toFile(),
                new TypeReference<>() {});
    assertThat(found).containsExactlyInAnyOrderEntriesOf(expected);
  }

  private Map<String, String> answers(String keyspace) throws NoSuchAlgorithmException {
    Map<String, String> answers = new TreeMap<>();
    call("CLIENT KEYSPACE " + keyspace);
    for (int database : List.of(0, 3)) {
      call("SELECT " + database);
      for (WireReply key : call("KEYS *").items()) {
        answers.put(
            " %d %s".formatted(database, key.text()),
            tuple(value(key.text()), isOverADay(call("TTL " + key.text()))));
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

  private String value(String key) {
    return switch (call("TYPE " + key).text()) {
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
      default -> read("GET " + key);
    };
  }

  private WireReply call(String line) {
    WireReply reply = client.exactly(List.of(line.split(" ")));
    assertThat(reply.kind()).as(() -> line + ": " + reply).isNotEqualTo('-');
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
