package dev.memdi;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Changes;
import dev.memdi.api.Key;
import dev.memdi.api.Revision;
import dev.memdi.testkit.MemdiTestKit;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** HTTP and the Java API in a keyspace without leaders. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("cluster")
class LeaderlessHttpTest {
  private static final String REFUSED = "needs a leader: use a keyspace that is not leaderless";

  private final HttpClient client = HttpClient.newHttpClient();
  private ActorSystem<Void> system;
  private Memdi memdi;
  private int port;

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
                            { name = sizes, mode = leaderless, ack = one }
                            { name = lists, mode = leaderless, merge = siblings }
                            { name = strict, mode = leaderless, merge = siblings, blind = refuse }
                          ]
                        }
                        """)
                    .withFallback(
                        ConfigFactory.parseResources(MemdiTestKit.class, "testkit.conf"))));
    memdi = Memdi.get(system);
    port = memdi.serveHttp().orElseThrow().getPort();
    memdi.whenReady().toCompletableFuture().get(30, TimeUnit.SECONDS);
  }

  @AfterAll
  void stop() throws Exception {
    client.close();
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  private HttpResponse<String> send(String method, String path, String body, String... headers)
      throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .method(method, BodyPublishers.ofString(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return client.send(request.build(), BodyHandlers.ofString());
  }

  private static String context(HttpResponse<String> read) {
    return read.headers().firstValue("Memdi-Context").orElseThrow();
  }

  @Test
  void valuesWrittenAtOnceAreShownAndReplacedByTheirContext() throws Exception {
    String key = "/kv/milk?keyspace=lists";
    assertThat(context(send("GET", key, ""))).isNotEmpty();
    send("PUT", key, "1 l");
    assertThat(send("GET", key, "").body()).isEqualTo("1 l");
    send("PUT", key, "2 l");
    HttpResponse<String> both = send("GET", key, "");
    assertThat(both.statusCode()).isEqualTo(300);
    assertThat(both.body())
        .startsWith("{\"versions\":[{\"value\":\"2 l\",\"revision\":")
        .contains("{\"value\":\"1 l\"", "\"context\":\"" + context(both) + "\"");
    assertThat(revisionText(both)).hasSize(19);

    assertThat(send("PUT", key, "3 l", "Memdi-Context", context(both)).statusCode()).isEqualTo(200);
    HttpResponse<String> joined = send("GET", key, "");
    assertThat(joined.body()).isEqualTo("3 l");
    assertThat(send("DELETE", key, "", "Memdi-Context", context(joined)).statusCode())
        .isEqualTo(204);
    assertThat(send("GET", key, "").statusCode()).isEqualTo(404);

    assertThat(send("PUT", key, "x", "Memdi-Context", "rubbish").body())
        .contains("urn:memdi:invalid", "context");
    assertThat(send("PUT", "/kv/milk", "x", "Memdi-Context", context(both)).body())
        .contains("keyspace default has leaders: use If-Match");
  }

  @Test
  void javaScriptCanUseTheRevisionOfEachAnswerInCondition() throws Exception {
    String in = "?keyspace=carts";
    String batch =
        "{\"conditions\":[{\"key\":\"js\",\"revision\":\"%s\"}],"
            + "\"operations\":[{\"op\":\"set\",\"key\":\"js\",\"value\":\"1\"}]}";
    List<Callable<HttpResponse<String>>> requests =
        List.of(
            () -> send("POST", "/kv/js/incr" + in, ""),
            () -> send("POST", "/kv/js/append" + in, "1"),
            () -> send("POST", "/mset" + in, "{\"sets\":[{\"key\":\"js\",\"value\":\"1\"}]}"),
            () -> send("POST", "/mget" + in, "{\"keys\":[\"js\"]}"),
            () -> send("GET", "/kv" + in + "&prefix=js", ""),
            () -> send("PUT", "/kv/js" + in, "1", "If-None-Match", "*"));
    for (Callable<HttpResponse<String>> request : requests) {
      String first = revisionText(request.call());
      String second = revisionText(send("POST", "/batch" + in, batch.formatted(first)));
      assertThat(send("PUT", "/kv/js" + in, "1", "If-Match", '"' + second + '"').statusCode())
          .isEqualTo(200);
      assertThat(send("POST", "/batch" + in, batch.formatted(first)).statusCode()).isEqualTo(412);
    }
    assertThat(send("POST", "/batch" + in, batch.formatted("7e18")).statusCode()).isEqualTo(400);
  }

  /** The string beside the number, with the same digits. */
  private static String revisionText(HttpResponse<String> answer) {
    String both = "(?s).*\"revision\":(\\d+),\"revisionText\":\"\\1\".*";
    assertThat(answer.body()).matches(both);
    return answer.body().replaceAll(both, "$1");
  }

  @Test
  void readAsksAsManyReplicasAsItIsTold() throws Exception {
    HttpResponse<String> write = send("PUT", "/kv/q?keyspace=carts&ack=all", "1");
    assertThat(write.headers().firstValue("Memdi-Ack")).hasValue("all");
    assertThat(write.headers().firstValue("Memdi-Copies")).hasValue("1/1");
    HttpResponse<String> read = send("GET", "/kv/q?keyspace=carts&read=quorum", "");
    assertThat(read.body()).isEqualTo("1");
    assertThat(send("GET", "/kv/q?read=quorum", "").body())
        .contains("keyspace default has leaders: its reads are linearizable or local");
  }

  @Test
  void keysAreWrittenReadAndListed() throws Exception {
    HttpResponse<String> written = send("PUT", "/kv/a?keyspace=carts&ack=one", "1");
    assertThat(written.statusCode()).isEqualTo(201);
    assertThat(written.headers().firstValue("Memdi-Ack")).contains("one");
    assertThat(send("GET", "/kv/a?keyspace=carts", "").body()).isEqualTo("1");
    assertThat(send("GET", "/kv?keyspace=carts", "").body()).contains("\"key\":\"a\"");
    assertThat(send("GET", "/kv/a", "").statusCode()).isEqualTo(404);
    assertThat(send("DELETE", "/kv/a?keyspace=carts", "").statusCode()).isEqualTo(204);
    assertThat(send("GET", "/kv/a?keyspace=carts", "").statusCode()).isEqualTo(404);
  }

  @Test
  void listOfKeyspacesHasItsModeAndSize() throws Exception {
    assertThat(send("PUT", "/kv/size?keyspace=sizes", "123").statusCode()).isEqualTo(201);
    assertThat(send("GET", "/cluster/keyspaces", "").body())
        .contains("\"keyspace\":\"default\"", "\"mode\":\"leader\",\"redeliver\":\"on\"}")
        .contains(
            "{\"keyspace\":\"sizes\",\"firstShard\":16778240,\"shards\":16,"
                + "\"durability\":\"memory\",\"onMajorityLoss\":\"continue\",\"ack\":\"one\","
                + "\"read\":\"one\",\"mode\":\"leaderless\",\"merge\":\"last\",\"keys\":1,\"bytes\":7}");
  }

  @Test
  void watchesTellOfChanges() throws Exception {
    KeyValues carts = memdi.keyspace("carts");
    BlockingQueue<Changes.Event> heard = new LinkedBlockingQueue<>();
    Watch watch =
        carts.watch(Bytes.utf8("w"), heard::add, _ -> {}).toCompletableFuture().get(30, SECONDS);
    try {
      send("PUT", "/kv/other?keyspace=carts", "1");
      long revision = revisionOf(send("PUT", "/kv/w?keyspace=carts", "1"));
      assertThat(heard.poll(30, SECONDS))
          .isEqualTo(
              new Changes.Event(
                  Key.utf8("w"),
                  new Revision(revision),
                  Optional.of(Bytes.utf8("1")),
                  List.of(Cause.SET)));
      send("DELETE", "/kv/w?keyspace=carts", "");
      assertThat(heard.poll(30, SECONDS).causes()).containsExactly(Cause.DELETE);
    } finally {
      watch.close();
    }
  }

  @Test
  void watchesOverHttpResumeAndTellOfWhatTheyMayHaveMissed() throws Exception {
    try (Stream<String> first = watch("")) {
      Iterator<String> lines = first.iterator();
      String token = next(lines, "id: ");
      send("PUT", "/kv/watched?keyspace=carts", "1");
      assertThat(next(lines, "data: "))
          .contains("\"revisionText\":", "\"key\":\"watched\",\"value\":\"1\"");
      send("PUT", "/kv/watched?keyspace=carts", "2");
      try (Stream<String> resumed = watch("&from=" + token)) {
        Iterator<String> again = resumed.iterator();
        assertThat(next(again, "data: ")).contains("\"value\":\"1\"");
        assertThat(next(again, "data: ")).contains("\"value\":\"2\"");
      }
      String ofAnotherNode = token.replaceAll("[0-9]+", "7");
      try (Stream<String> moved = watch("&from=" + ofAnotherNode)) {
        assertThat(next(moved.iterator(), "event: ")).isEqualTo("gap");
      }
    }
  }

  private Stream<String> watch(String parameters) throws Exception {
    URI uri =
        URI.create(
            "http://127.0.0.1:" + port + "/watch?keyspace=carts&prefix=watched" + parameters);
    return client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofLines()).body();
  }

  private static String next(Iterator<String> lines, String field) {
    while (lines.hasNext()) {
      String line = lines.next();
      if (line.startsWith(field)) {
        return line.substring(field.length());
      }
    }
    throw new AssertionError("the watch has ended without " + field);
  }

  private static long revisionOf(HttpResponse<String> written) {
    return Long.parseLong(written.headers().firstValue("ETag").orElseThrow().replace("\"", ""));
  }

  @Test
  void writesThatDependOnTheirKeysWork() throws Exception {
    assertThat(send("POST", "/kv/c/append?keyspace=carts", "1").statusCode()).isEqualTo(200);
    HttpResponse<String> found = send("GET", "/kv/c?keyspace=carts&read=linearizable", "");
    assertThat(found.body()).isEqualTo("1");
    String cas = "{\"expected\":\"%s\",\"new\":\"%s\"}";
    assertThat(send("POST", "/kv/c/cas?keyspace=carts", cas.formatted("1", "2")).statusCode())
        .isEqualTo(200);
    assertThat(send("POST", "/kv/c/cas?keyspace=carts", cas.formatted("1", "3")).statusCode())
        .isEqualTo(412);
    assertThat(send("GET", "/kv/c?keyspace=carts", "").body()).isEqualTo("2");
  }

  @Test
  void refusalOfAWriteWithoutContextHasThePresentOne() throws Exception {
    String key = "/kv/milk?keyspace=strict";
    HttpResponse<String> refused = send("PUT", key, "1 l");
    assertThat(refused.statusCode()).isEqualTo(409);
    assertThat(refused.body()).contains("urn:memdi:context-missing");
    assertThat(send("PUT", key, "1 l", "Memdi-Context", context(refused)).statusCode())
        .isEqualTo(201);
    HttpResponse<String> kept = send("DELETE", key, "");
    assertThat(kept.statusCode()).isEqualTo(409);
    assertThat(send("DELETE", key, "", "Memdi-Context", context(kept)).statusCode()).isEqualTo(204);
  }

  @Test
  void whatNeedsALeaderIsRefused() throws Exception {
    assertThat(send("POST", "/kv/n/incr?keyspace=carts", "").body()).startsWith("{\"value\":\"1\"");
    HttpResponse<String> list = send("GET", "/kv?keyspace=carts&read=linearizable", "");
    assertThat(list.statusCode()).isEqualTo(422);
    assertThat(list.body()).contains("urn:memdi:needs-leader", "a linearizable list or count");
    assertThat(send("PUT", "/kv/n?ack=one", "1").body())
        .contains("urn:memdi:ack-unavailable", "use leader or quorum");

    KeyValues carts = memdi.keyspace("carts");
    assertThatThrownBy(() -> carts.quorumGet(Key.utf8("n")).awaitQuorum(5, TimeUnit.SECONDS))
        .hasMessageContaining("a quorum read " + REFUSED);
  }
}
