package dev.memdi.edge.http.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.access.Access;
import dev.memdi.access.FixedAccess;
import dev.memdi.edge.http.HttpEdgeFixture;
import dev.memdi.edge.http.ObservedWaits;
import dev.memdi.edge.http.RawHttpClient;
import dev.memdi.routing.BlockingCall;
import dev.memdi.routing.Routers;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharesClusters;
import java.io.IOException;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The route for commands, in front of a real node. */
@Tag("cluster")
@SharesClusters
class CommandRouteTest extends HttpEdgeFixture {
  private final FixedAccess access = new FixedAccess();
  private ObservedWaits waits;

  @Override
  public Routers routers() {
    if (waits == null) {
      waits = new ObservedWaits(); // the shared node does not run yet when this class is created
    }
    return new Routers(List.of(waits));
  }

  @Override
  public Access access() {
    return access;
  }

  @BeforeEach
  void allowAll() {
    access.reset();
    access.withAnonymous("read,write");
    waits.calls.clear();
  }

  private static String body(String line) {
    return "{\"words\": [\"" + line.replace(" ", "\", \"") + "\"]}";
  }

  private Answer run(String query, String line, String... headers) {
    return post("/command" + query, body(line), headers);
  }

  @Test
  void scriptRunsWithThePermissionsOfItsCaller() {
    access.withAnonymous("read,write default/a");
    String eval = "EVAL return(redis.call('incr',ARGV[1])) 0 ";
    assertThat(run("", eval + "a").text()).startsWith("{\"reply\":1}");
    assertThat(run("", eval + "b").text()).startsWith("{\"reply\":{\"error\":\"ERR ACL failure");
    assertThat(run("", "SCRIPT FLUSH").status()).isEqualTo(401);
  }

  @Test
  void writeWithAConditionRunsOnlyAtThatRevisionOfItsKey() {
    run("", "JSON.SET conditional $ [1,2]");
    String tag = get("/kv/conditional").header("ETag");
    assertThat(run("", "JSON.DEL conditional $[0]", "If-Match", tag).status()).isEqualTo(200);
    assertThat(run("", "JSON.DEL conditional $[0]", "If-Match", tag).status()).isEqualTo(412);
    assertThat(get("/kv/conditional").text()).isEqualTo("[2]");

    for (String other : List.of("GET a", "MSET a 1 b 2", "BLPOP a 1", "EVAL return(1) 1 a")) {
      assertThat(run("", other, "If-Match", tag).status()).as(other).isEqualTo(400);
    }
  }

  @Test
  void errorsSayHowToSendNumbersDocumentsAndSearches() {
    for (String value : List.of("1", "{\"a\":1}")) {
      String words = "{\"words\":[\"JSON.SET\",\"k\",\"$\",%s]}".formatted(value);
      assertThat(post("/command", words).text()).contains("words[3] is not a string");
    }
    assertThat(run("", "ft.search i *").text()).contains("POST /resp");
  }

  @Test
  void examplesAnswerAsThePageSays() throws IOException {
    List<MatchResult> rows =
        Pattern.compile("\\| `(\\{\"words\".*)` \\| `(.*)` \\|")
            .matcher(Files.readString(Path.of("docs", "http.md")))
            .results()
            .toList();
    assertThat(rows).hasSizeGreaterThan(3);
    rows.forEach(row -> post("/command", row.group(1)).isJson(200, row.group(2)));
  }

  @Test
  void optionsApplyToTheKindOfTheCommand() {
    assertThat(run("?ack=quorum&read=local", "HSET options f v").is(200).header("Memdi-Ack"))
        .isEqualTo("quorum");
    run("?read=local", "HGETALL options").isJson(200, "{\"reply\":[[\"f\",\"v\"]]}");
    run("?ack=disk", "HSET options f w").isProblem(422, "ack-unavailable", "refused", "memory");
  }

  @Test
  void commandUsesKeysOfSeveralShards() {
    run("", "MSETNX any:a 1 any:b 2 any:c 3").isJson(200, "{\"reply\":1}");
    run("", "MGET any:a any:b any:c").isJson(200, "{\"reply\":[\"1\",\"2\",\"3\"]}");
  }

  @Test
  void conditionOfDelexNeedsThePermissionToRead() {
    access.withAnonymous("write");
    run("", "DELEX guess").isJson(200, "{\"reply\":0}");
    assertThat(run("", "DELEX guess IFEQ 1").text()).contains("read").doesNotContain("reply");
  }

  @Test
  void badCommandsAreRefused() {
    run("", "SET text 1").is(200);
    run("", "LLEN text").isProblem(422, "wrong-type", "refused", "holds a string");
    run("", "LPUSH text").isProblem(400, "invalid", "refused", "wrong number of arguments");
    run("", "FLUSHALL").isProblem(400, "invalid", "refused", "unknown command");
    run("", "EXISTS" + " a".repeat(1001)).isProblem(400, "invalid", "refused", "1001 keys");
    run("", "LLEN " + "k".repeat(70_000)).is(413);
    post("/command", "{\"words\": [\"LLEN\", 1]}").is(400);
    post("/command", "{\"words\": []}").is(400);
  }

  @Test
  void eachKeyNeedsItsPermission() {
    access.withAnonymous("write default/mine");
    run("", "RPUSH mine a").is(200);
    run("", "LPOP mine").is(401);
    run("", "BLPOP mine 0").is(401);
    run("", "RPUSH other a").is(401);
  }

  @Test
  void blockingCommandWaitsForAnElementOrTheTimeout() throws Exception {
    run("?timeout=200ms", "BLPOP late 0").isJson(200, "{\"reply\":null}");
    waits.calls.clear();
    var answer =
        client.sendAsync(
            request(
                    "POST",
                    "/command?timeout=1m",
                    body("BLPOP late 0").getBytes(StandardCharsets.UTF_8))
                .build(),
            BodyHandlers.ofString());
    waits.nextWaiting();
    run("", "RPUSH late a").is(200);
    assertThat(answer.get().body().strip()).isEqualTo("{\"reply\":[\"late\",\"a\"]}");
  }

  @Test
  void clientThatHasGoneTakesNothing() throws Exception {
    BlockingCall call;
    try (RawHttpClient gone = new RawHttpClient(connect())) {
      String body = body("BLPOP gone 0");
      gone.send(
          "POST /command?timeout=1m HTTP/1.1\r\nHost: localhost\r\nContent-Length: "
              + body.length()
              + "\r\n\r\n"
              + body);
      call = waits.nextWaiting();
    }
    Await.that("the wait has ended", () -> !call.isWaiting());
    run("", "RPUSH gone a").is(200);
    run("", "LLEN gone").isJson(200, "{\"reply\":1}");
  }

  @Test
  void respRouteNamesTheSettingIfThereIsNoRedisServer() {
    post("/resp", "PING\r\n").isProblem(409, "impossible", "refused", "runs no Redis commands");
  }
}
