package dev.memdi;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.testkit.MemdiTestKit;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sets and hashes over HTTP, in a keyspace with leaders and in leaderless ones. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("cluster")
class HttpCollectionsTest {
  private final HttpClient client = HttpClient.newHttpClient();
  private ActorSystem<Void> system;
  private int port;
  private String keyspace = "default";

  @BeforeAll
  void start() throws Exception {
    system =
        ActorSystem.create(
            Behaviors.empty(),
            "memdi",
            Memdi.configure(
                ConfigFactory.parseString(
                        """
                        memdi {
                          node { name = alone, http.port = 0 }
                          cluster { port = 0, expect = 1, shards = 1 }
                          keyspaces = [
                            { name = default }
                            { name = carts, mode = leaderless }
                            { name = strict, mode = leaderless, merge = siblings, blind = refuse }
                          ]
                        }
                        """)
                    .withFallback(
                        ConfigFactory.parseResources(MemdiTestKit.class, "testkit.conf"))));
    Memdi memdi = Memdi.get(system);
    port = memdi.serveHttp().orElseThrow().getPort();
    memdi.whenReady().toCompletableFuture().get(30, TimeUnit.SECONDS);
  }

  @AfterAll
  void stop() throws Exception {
    client.close();
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  private HttpResponse<String> send(String method, String path, String body) throws Exception {
    String target = path + (path.contains("?") ? "&" : "?") + "keyspace=" + keyspace;
    return client.send(
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + target))
            .method(method, BodyPublishers.ofString(body))
            .build(),
        BodyHandlers.ofString());
  }

  /** The status and the body of an answer. */
  private String get(String path) throws Exception {
    return text(send("GET", path, ""));
  }

  private String post(String path, String body) throws Exception {
    return text(send("POST", path, body));
  }

  private static String text(HttpResponse<String> answer) {
    return (answer.statusCode() + " " + answer.body()).strip();
  }

  @ParameterizedTest
  @ValueSource(strings = {"default", "carts", "strict"})
  void setHasItsMembersInPages(String name) throws Exception {
    keyspace = name;
    String set = "/kv/colors/members";
    assertThat(get(set)).isEqualTo("200 {\"members\":[]}");
    HttpResponse<String> first = send("POST", set, "{\"add\":[\"red\",\"green\",\"red\"]}");
    assertThat(text(first)).isEqualTo("200 {\"added\":2,\"removed\":0}");
    assertThat(first.headers().firstValue("Memdi-Ack")).isPresent();
    assertThat(post(set, "{\"add\":[\"red\",\"blue\"],\"remove\":[\"green\",\"grey\"]}"))
        .isEqualTo("200 {\"added\":1,\"removed\":1}");

    assertThat(get(set)).isEqualTo("200 {\"members\":[\"blue\",\"red\"]}");
    assertThat(get(set + "?limit=1")).isEqualTo("200 {\"members\":[\"blue\"],\"next\":\"blue\"}");
    assertThat(get(set + "?limit=1&after=blue")).isEqualTo("200 {\"members\":[\"red\"]}");
    assertThat(get(set + "?count=true")).isEqualTo("200 {\"count\":2}");
    assertThat(get(set + "/red")).isEqualTo("204");
    assertThat(get(set + "/green")).startsWith("404 ").contains("has no member 'green'");

    assertThat(post(set, "{\"remove\":[\"red\",\"blue\"]}"))
        .isEqualTo("200 {\"added\":0,\"removed\":2}");
    assertThat(get("/kv/colors")).as("the key went with its last member").startsWith("404 ");
  }

  /** As clients do that take an empty text for the end. */
  @ParameterizedTest
  @CsvSource({"default,members", "default,fields", "carts,members", "carts,fields"})
  void pagesReachEveryName(String name, String route) throws Exception {
    keyspace = name;
    String path = "/kv/odd-" + route + "/" + route;
    List<String> names =
        List.of("", "\\u0000", "\\u0000\\u0000", "\\u0000a", "\\u0001", " ", "%", "a");
    String all =
        names.stream()
            .map(text -> "\"" + text + (route.equals("fields") ? "\":\"v\"" : "\""))
            .collect(Collectors.joining(","));
    post(path, (route.equals("fields") ? "{\"set\":{%s}}" : "{\"add\":[%s]}").formatted(all));
    StringBuilder found = new StringBuilder();
    Pattern page = Pattern.compile("200 \\{\"\\w+\":.(.*?)[]}](?:,\"next\":\"(.*)\")?}");
    String after = "";
    do {
      String answer = get(path + "?limit=1&after=" + after);
      Matcher parts = page.matcher(answer);
      assertThat(parts.matches()).as(answer).isTrue();
      found.append(found.isEmpty() ? "" : ",").append(parts.group(1));
      after = Objects.requireNonNullElse(parts.group(2), "");
    } while (!after.isEmpty());
    assertThat(found).hasToString(all);
  }

  @ParameterizedTest
  @ValueSource(strings = {"default", "carts", "strict"})
  void hashHasItsFields(String name) throws Exception {
    keyspace = name;
    String hash = "/kv/user:1/fields";
    assertThat(post(hash, "{\"set\":{\"name\":\"Ada\",\"city\":\"Paris\"}}"))
        .isEqualTo("200 {\"added\":2,\"removed\":0}");
    assertThat(post(hash, "{\"set\":{\"city\":\"London\",\"age\":\"36\"},\"remove\":[\"name\"]}"))
        .isEqualTo("200 {\"added\":1,\"removed\":1}");
    assertThat(get(hash)).isEqualTo("200 {\"fields\":{\"age\":\"36\",\"city\":\"London\"}}");
    assertThat(get(hash + "/city")).isEqualTo("200 London");
    assertThat(get(hash + "/name")).startsWith("404 ").contains("has no field 'name'");

    assertThat(post(hash + "/age/incr", "")).startsWith("200 {\"value\":\"37\",\"revision\":");
    assertThat(post(hash + "/visits/incr?by=-2", "")).startsWith("200 {\"value\":\"-2\"");
    assertThat(post(hash + "/city/incr", ""))
        .startsWith("422 ")
        .contains("the field 'city' of key 'user:1' is not a signed 64-bit integer");
    assertThat(post(hash + "/age/incr?by=" + Long.MAX_VALUE, ""))
        .startsWith("422 ")
        .contains("the increment of the field 'age'", "would overflow");
    assertThat(get(hash + "?count=true")).isEqualTo("200 {\"count\":3}");
  }

  private Optional<String> ttl(String path) throws Exception {
    return send("GET", path, "").headers().firstValue("Memdi-Ttl-Millis");
  }

  @ParameterizedTest
  @CsvSource({
    "default,members,'{\"add\":[\"a\"]}'", "default,fields,'{\"set\":{\"a\":\"b\"}}'",
    "carts,members,'{\"add\":[\"a\"]}'", "carts,fields,'{\"set\":{\"a\":\"b\"}}'"
  })
  void keyHasATtl(String name, String route, String change) throws Exception {
    keyspace = name;
    String path = "/kv/mortal-" + route + "/" + route;
    assertThat(post(path, change)).isEqualTo("200 {\"added\":1,\"removed\":0}");
    assertThat(ttl(path)).isEmpty();
    assertThat(post(path + "?ttl=1h", change)).isEqualTo("200 {\"added\":0,\"removed\":0}");
    assertThat(Long.parseLong(ttl(path).orElseThrow())).isBetween(3_500_000L, 3_600_000L);
    post(path, change.replace("\"a\"", "\"c\""));
    assertThat(ttl(path + "?limit=1")).as("a change without a TTL keeps it").isPresent();
    assertThat(post(path + "?ttl=never", "{}")).isEqualTo("200 {\"added\":0,\"removed\":0}");
    assertThat(ttl(path)).isEmpty();
    assertThat(post(path + "?ttl=1h", "{\"remove\":[\"a\",\"c\"]}"))
        .as("the key is gone before it gets a TTL")
        .isEqualTo("200 {\"added\":0,\"removed\":2}");
    assertThat(post(path + "?ttl=soon", change)).startsWith("400 ");

    send("PUT", "/kv/immortal", "v");
    assertThat(post("/kv/immortal/" + route + "?ttl=1h", "{}")).startsWith("422 ");
    assertThat(post("/kv/immortal/" + route + "?ttl=1h", change)).startsWith("422 ");
    assertThat(ttl("/kv/immortal")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"default", "carts"})
  void keysOfOtherTypesAreLeftAsTheyAre(String name) throws Exception {
    keyspace = name;
    send("PUT", "/kv/text", "hello");
    post("/kv/bag/members", "{\"add\":[\"m\"]}");
    assertThat(post("/kv/text/members", "{\"add\":[\"m\"],\"remove\":[\"n\"]}"))
        .startsWith("422 ")
        .contains("urn:memdi:wrong-type", "holds a string", "so does GET /kv/{key}\"");
    assertThat(get("/kv/text/fields")).startsWith("422 ");
    assertThat(get("/kv/text")).isEqualTo("200 hello");
    assertThat(post("/kv/bag/fields", "{\"set\":{\"f\":\"v\"}}")).startsWith("422 ");
    assertThat(post("/kv/bag/fields/f/incr", "")).startsWith("422 ").contains("holds a set");
    assertThat(get("/kv/bag")).startsWith("422 ").contains("so does GET /kv/{key}/members\"");

    assertThat(get("/kv?prefix=bag")).isEqualTo("200 {\"entries\":[]}");
    assertThat(text(send("DELETE", "/kv/bag", ""))).isEqualTo("204");
    assertThat(get("/kv/bag/members")).isEqualTo("200 {\"members\":[]}");
  }

  /** A slash in a key is encoded, so no such key is taken for one of these routes. */
  @ParameterizedTest
  @ValueSource(strings = {"default", "carts"})
  void keyWithASlashIsAnotherKey(String name) throws Exception {
    keyspace = name;
    send("PUT", "/kv/team%2Fmembers", "a value");
    post("/kv/team/members", "{\"add\":[\"Ada\"]}");
    assertThat(get("/kv/team%2Fmembers")).isEqualTo("200 a value");
    assertThat(get("/kv/team/members")).isEqualTo("200 {\"members\":[\"Ada\"]}");
    assertThat(text(send("PUT", "/kv/team/members", "x")))
        .startsWith("405 ")
        .contains("write a slash in a key as %2F");
  }

  @Test
  void bytesThatAreNoTextAreInBase64() throws Exception {
    keyspace = "default";
    post("/kv/raw/members", "{\"add\":[\"a\"],\"addBase64\":[\"/w==\"]}");
    assertThat(get("/kv/raw/members"))
        .isEqualTo("200 {\"members\":[\"a\"],\"membersBase64\":[\"/w==\"]}");
    assertThat(get("/kv/raw/members/%FF")).isEqualTo("204");
    assertThat(post("/kv/raw/members", "{\"removeBase64\":[\"/w==\",\"YQ==\"]}"))
        .isEqualTo("200 {\"added\":0,\"removed\":2}");

    String fields = "\"%s\":{\"a\":\"1\"},\"%sBase64\":{\"Yg==\":\"/w==\"}}";
    post("/kv/raw/fields", "{" + fields.formatted("set", "set"));
    assertThat(get("/kv/raw/fields")).isEqualTo("200 {" + fields.formatted("fields", "fields"));
  }
}
