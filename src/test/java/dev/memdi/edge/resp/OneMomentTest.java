package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.memdi.KeyValues;
import dev.memdi.MemdiClient;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.TestProfile;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests for many keys see and change eight shards with spread leaders at one moment. */
@Tag("cluster")
@Tag("long")
class OneMomentTest {
  private static final int ROUNDS = TestProfile.count(50, 3000);
  private static final int MANY = 11_000;
  private static final List<String> NAMES = IntStream.range(0, 32).mapToObj(n -> "k" + n).toList();

  private static RespNode nodes;
  private static HttpClient http;

  private final Random random = new Random(TestProfile.firstSeed());

  private interface Round {
    void run(int number) throws Exception;
  }

  @BeforeAll
  static void start() {
    nodes =
        RespNode.startAtPorts(
            3,
            _ ->
                SharedClusters.STEADY
                    + "memdi { cluster.shards = 8, node.http { enabled = on, port = 0 } }");
    http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  }

  @AfterAll
  static void stop() {
    http.close();
    nodes.close();
  }

  @BeforeEach
  void flush() {
    try (RawRespClient client = nodes.raw(0)) {
      assertThat(client.call("FLUSHALL")).isEqualTo("+OK");
    }
  }

  @Test
  void mgetNeverSeesAPartOfAnMset() throws Exception {
    String keys = NAMES.stream().collect(Collectors.joining("\",\"", "{\"keys\":[\"", "\"]}"));
    assertThat(post(0, "/mset", sets(-1)).statusCode()).isEqualTo(200);
    together(
        round ->
            assertThat(post(random.nextInt(3), "/mset", sets(round)).statusCode()).isEqualTo(200),
        round -> {
          JsonNode found = new ObjectMapper().readTree(post(round % 3, "/mget", keys).body());
          assertThat(found.findValuesAsText("value").stream().distinct()).hasSize(1);
        });
  }

  @Test
  void getManyNeverSeesAPartOfASetAll() throws Exception {
    try (MemdiClient client = MemdiClient.connect("memdi://127.0.0.1:" + nodes.port(0))) {
      List<KeyValues> stores = List.of(client.keyValues(), nodes.cluster().keyValues(1));
      together(
          round -> setAll(stores.get(random.nextInt(2)), round),
          round ->
              assertThat(stores.get(round % 2).texts().getMany(NAMES).stream().distinct())
                  .hasSize(1));
    }
  }

  @Test
  void embeddedWritesOfAKeyKeepTheirOrderAroundASetAll() {
    Map<String, String> expected = new HashMap<>();
    KeyValues store = nodes.cluster().keyValues(1);
    for (int round = 0; round < ROUNDS; round++) {
      List<CompletionStage<?>> writes = new ArrayList<>();
      for (int write = 0; write < 6; write++) {
        String value = round + "." + write;
        Map<Key, Bytes> values = new HashMap<>();
        for (int keys = random.nextBoolean() ? 1 : 8; keys > 0; keys--) {
          String name = NAMES.get(random.nextInt(8));
          values.put(Key.utf8(name), Bytes.utf8(value));
          expected.put(name, value);
        }
        writes.add(store.setAll(values));
      }
      writes.forEach(write -> write.toCompletableFuture().join());
      expected.forEach((name, value) -> assertThat(store.texts().get(name)).contains(value));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"KEYS *", "DBSIZE"})
  void renamedKeyIsSeenOnce(String command) throws Exception {
    try (RawRespClient writer = nodes.raw(1);
        RawRespClient reader = nodes.raw(2)) {
      assertThat(writer.call("SET", "at:0", "v")).isEqualTo("+OK");
      assertThat(
              writer.call(
                  "ACL", "SETUSER", "reader", "on", ">secret", "%R~at:*", "+keys", "+dbsize"))
          .isEqualTo("+OK");
      assertThat(writer.call("SET", "hidden", "v")).isEqualTo("+OK");
      Await.value("the user", () -> reader.call("AUTH", "reader", "secret"), "+OK"::equals);
      AtomicInteger at = new AtomicInteger();
      together(
          _ -> {
            String from = "at:" + at.get();
            String to = "at:" + at.addAndGet(1 + random.nextInt(9));
            assertThat(writer.call("RENAME", from, to)).isEqualTo("+OK");
          },
          _ -> assertThat(reader.call(command.split(" "))).matches(":1|\\[at:\\d+]"));
    }
  }

  @Test
  void manyKeysOfAPrefixAreCountedUnderLocks() throws Exception {
    try (RawRespClient writer = nodes.raw(1);
        RawRespClient reader = amongManyKeys("prefix", "%R~at:*")) {
      long before = revisionOfA();
      together(
          _ -> assertThat(writer.call("SET", "b", "v")).isEqualTo("+OK"),
          _ -> assertThat(reader.call("DBSIZE")).isEqualTo(":" + MANY));
      assertThat(revisionOfA() - before).isGreaterThan(2);
    }
  }

  @Test
  void fewReadableKeysAmongManyAreFoundWithoutLocks() throws Exception {
    try (RawRespClient writer = nodes.raw(1);
        RawRespClient reader = amongManyKeys("pattern", "%R~*:7")) {
      long before = revisionOfA();
      together(
          1,
          _ -> assertThat(writer.call("SET", "b", "v")).isEqualTo("+OK"),
          _ -> {
            assertThat(reader.call("DBSIZE")).isEqualTo(":1");
            assertThat(reader.call("KEYS", "*")).isEqualTo("[at:7]");
          });
      assertThat(revisionOfA() - before).isLessThan(4);
    }
  }

  /** Locks show in the revisions of this shard, since {@code b} is in another. */
  private static long revisionOfA() {
    var written = nodes.cluster().keyValues(0).set(Key.utf8("a"), Bytes.EMPTY);
    return written.toCompletableFuture().join().revision().index();
  }

  /** Loads more keys than a coordinator may list, and signs in as a new user. */
  private static RawRespClient amongManyKeys(String user, String rule) {
    for (int from = 0; from < MANY; from += 1000) {
      List<Operation.Set> sets =
          IntStream.range(from, from + 1000)
              .mapToObj(n -> Operation.Set.of(Key.utf8("at:" + n), Bytes.EMPTY))
              .toList();
      var loaded = nodes.cluster().keyValues(0).execute(new Operation.SetMany(sets));
      assertThat(loaded.toCompletableFuture().join()).isInstanceOf(Outcome.Done.class);
    }
    RawRespClient client = nodes.raw(2);
    assertThat(client.call("ACL", "SETUSER", user, "on", ">secret", rule, "+keys", "+dbsize"))
        .isEqualTo("+OK");
    Await.value("the user", () -> client.call("AUTH", user, "secret"), "+OK"::equals);
    return client;
  }

  /** The writer's deletes and the reader's locks both pass a full keyspace. */
  @Test
  void fullKeyspaceIsListedAndCountedWhileKeysAreDeleted() throws Exception {
    try (RawRespClient writer = nodes.raw(1);
        RawRespClient reader = nodes.raw(2)) {
      setAll(nodes.cluster().keyValues(0), 1);
      assertThat(writer.call("CONFIG", "SET", "maxmemory", "1")).isEqualTo("+OK");
      try {
        Await.value("the quota", () -> writer.call("APPEND", "k0", "v"), it -> it.startsWith("-"));
        together(
            _ -> assertThat(writer.call("DEL", "none")).isEqualTo(":0"),
            _ -> {
              assertThat(reader.call("DBSIZE")).isEqualTo(":" + NAMES.size());
              assertThat(reader.call("KEYS", "k31")).isEqualTo("[k31]");
            });
      } finally {
        assertThat(writer.call("CONFIG", "SET", "maxmemory", "0")).isEqualTo("+OK");
        for (int node = 0; node < 3; node++) {
          int at = node;
          Await.that(
              "the end of the quota",
              () -> !nodes.cluster().node(at).routers().byDefault().isMemoryFull());
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"+mset, 200", "+set, 403"})
  void msetNeedsItsOwnCommand(String rule, int status) throws Exception {
    try (RawRespClient client = nodes.raw(0)) {
      String user = "user" + status;
      assertThat(client.call("ACL", "SETUSER", user, "on", ">secret", "~*", rule)).isEqualTo("+OK");
      Await.value("the user", () -> client.call("AUTH", user, "secret"), "+OK"::equals);
      String login =
          Base64.getEncoder().encodeToString((user + ":secret").getBytes(StandardCharsets.UTF_8));
      HttpRequest request =
          request(0, "/mset", sets(1)).header("Authorization", "Basic " + login).build();
      assertThat(http.send(request, HttpResponse.BodyHandlers.ofString()).statusCode())
          .isEqualTo(status);
    }
  }

  @Test
  void bulkLoadSetsAllKeys() throws Exception {
    assertThat(post(0, "/mset?atomic=false", sets(7)).statusCode()).isEqualTo(200);
    assertThat(nodes.cluster().keyValues(1).texts().getMany(NAMES))
        .allMatch(it -> it.orElseThrow().equals("7"));
  }

  private static void together(Round write, Round read) throws Exception {
    together(ROUNDS, write, read);
  }

  /** Runs both until each has done its rounds, so neither may starve the other. */
  private static void together(int rounds, Round write, Round read) throws Exception {
    AtomicInteger unfinished = new AtomicInteger(2);
    AtomicBoolean ended = new AtomicBoolean();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Callable<Boolean>> both =
          List.of(
              () -> repeat(rounds, write, unfinished, ended),
              () -> repeat(rounds, read, unfinished, ended));
      for (Future<Boolean> one : threads.invokeAll(both)) {
        one.get();
      }
    }
  }

  private static boolean repeat(
      int rounds, Round round, AtomicInteger unfinished, AtomicBoolean ended) throws Exception {
    try {
      for (int number = 0; !ended.get(); number++) {
        round.run(number);
        if (number == rounds && unfinished.decrementAndGet() == 0) {
          break;
        }
      }
      return true;
    } finally {
      ended.set(true);
    }
  }

  private static void setAll(KeyValues store, int value) {
    store
        .setAll(NAMES.stream().collect(Collectors.toMap(Key::utf8, _ -> Bytes.utf8("" + value))))
        .toCompletableFuture()
        .join();
  }

  private static String sets(int value) {
    return NAMES.stream()
        .map(name -> "{\"key\":\"%s\",\"value\":\"%d\"}".formatted(name, value))
        .collect(Collectors.joining(",", "{\"sets\":[", "]}"));
  }

  private static HttpResponse<String> post(int node, String path, String body)
      throws IOException, InterruptedException {
    return http.send(request(node, path, body).build(), HttpResponse.BodyHandlers.ofString());
  }

  private static HttpRequest.Builder request(int node, String path, String body) {
    return HttpRequest.newBuilder(nodes.cluster().httpUri(node).resolve(path))
        .POST(HttpRequest.BodyPublishers.ofString(body));
  }
}
