package dev.memdi;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.cli.admin.Ended;
import dev.memdi.cli.admin.HttpOf;
import dev.memdi.cli.admin.KeyspaceCommand;
import dev.memdi.cli.admin.ShardCommands;
import dev.memdi.cli.backup.BackupCommand;
import dev.memdi.cli.backup.RestoreCommand;
import dev.memdi.command.RandomCalls;
import dev.memdi.edge.grpc.GrpcEdgeFixture;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.engine.ObservedEngine;
import dev.memdi.grpc.v1.GetRequest;
import dev.memdi.grpc.v1.IncrementRequest;
import dev.memdi.grpc.v1.KeyValueGrpc;
import dev.memdi.grpc.v1.ScanRequest;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testkit.MemdiTestKit;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The life of a keyspace in RocksDB, on three of four nodes. Each test flushes its data first, so
 * that requests find it in the engine only.
 */
@Tag("cluster")
@Tag("long")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class EngineFeaturesTest {
  private static final String SETTINGS =
      """
      memdi.node { data = "%s", resp { enabled = on, port = 0 }, grpc { enabled = on, port = 0 } }
      memdi.cluster { shards = 1, durability = sync }
      memdi.placement.balance = off
      memdi.requests.timeout = 1m
      memdi.raft.snapshot { log-entries = 10, chunk-bytes = 16KiB }
      """;
  private static final String ARCHIVE = "archive";

  /** An engine is closed when all actors have ended, so no request waits for that. */
  private static final Pattern MAY_BLOCK =
      Pattern.compile("memdi-engine-dispatchers|blocking-io|^close of the engine on");

  /** More than a flush deletes one by one. */
  private static final Map<String, String> FIELDS =
      IntStream.range(0, 1500).boxed().collect(toMap(i -> "field-" + i, i -> "value-" + i));

  @TempDir private static Path folder;

  private ObservedEngine.Use engines;
  private MemdiTestKit cluster;
  private String url;
  private Texts archive;

  @BeforeAll
  void start() throws Exception {
    engines = ObservedEngine.below(folder);
    cluster =
        MemdiTestKit.start(
            4,
            node ->
                ConfigFactory.parseString(
                    SharedClusters.STEADY + SETTINGS.formatted(folder.resolve("node-" + node))));
    url = HttpOf.url(cluster.node(0));
    run(new KeyspaceCommand.Create(), ARCHIVE, "--engine", ObservedEngine.class.getName());
    archive = cluster.node(0).keyspace(ARCHIVE).texts();
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private void run(Object command, String... arguments) {
    Ended ended =
        Ended.run(
            command,
            Stream.concat(Stream.of("--at", url), Stream.of(arguments)).toArray(String[]::new));
    assertThat(ended.code()).as(ended.err()).isZero();
  }

  /**
   * Returns when all earlier writes have left the heap of each replica. The first flush may have
   * begun before them, and the third begins only after the cells of the second were dropped.
   */
  private void flush() {
    Map<String, Long> before = engines.syncs();
    Await.until(
        "three flushes of each store",
        () -> {
          archive.set("filler", "x");
          Map<String, Long> now = engines.syncs();
          return Await.unless(
              now.size() == 3
                  && now.keySet().stream()
                      .allMatch(store ->
                          now.getOrDefault(store, 0L) >= before.getOrDefault(store, 0L) + 3),
              now.toString());
        });
  }

  private void assertEngineReturned(String... keys) {
    for (String key : keys) {
      assertThat(engines.returned()).as(key).anyMatch(row -> row.endsWith(key));
    }
  }

  private String http(String method, String target) throws IOException, InterruptedException {
    try (HttpClient client = HttpClient.newHttpClient()) {
      URI uri = URI.create(url).resolve(target + "keyspace=" + ARCHIVE);
      HttpResponse<String> answer =
          client.send(
              HttpRequest.newBuilder(uri)
                  .version(HttpClient.Version.HTTP_1_1)
                  .method(method, HttpRequest.BodyPublishers.noBody())
                  .build(),
              HttpResponse.BodyHandlers.ofString());
      return answer.statusCode() + " " + answer.body();
    }
  }

  private RawRespClient redis() {
    RawRespClient client = new RawRespClient(cluster.node(1).serveResp().orElseThrow().getPort());
    assertThat(client.call("CLIENT", "KEYSPACE", ARCHIVE)).isEqualTo("+OK");
    return client;
  }

  @Test
  @Order(1)
  void eachProtocolReadsAndChangesFlushedKeys() throws Exception {
    List<String> keys = List.of("by-grpc", "by-http", "by-java", "by-redis");
    keys.forEach(key -> archive.set(key, "41"));
    flush();

    assertThat(archive.compareAndSet("by-java", "41", "42")).isTrue();
    assertThat(http("GET", "/kv/by-http?")).isEqualTo("200 41");
    assertThat(http("POST", "/kv/by-http/incr?")).startsWith("200").contains("42");
    try (RawRespClient redis = redis()) {
      assertThat(redis.call("GET", "by-redis")).isEqualTo("41");
      assertThat(redis.call("INCR", "by-redis")).isEqualTo(":42");
    }
    ManagedChannel channel =
        GrpcEdgeFixture.channelTo(cluster.node(2).serveGrpc().orElseThrow().getPort());
    try {
      var grpc = KeyValueGrpc.newBlockingStub(channel);
      var get = GetRequest.newBuilder().setKeyspace(ARCHIVE).setKey(copyFromUtf8("by-grpc"));
      assertThat(grpc.get(get.build()).getEntry().getValue().toStringUtf8()).isEqualTo("41");
      var increment = IncrementRequest.newBuilder().setKeyspace(ARCHIVE).setKey(get.getKey());
      assertThat(grpc.increment(increment.build()).getValue()).isEqualTo(42);
      assertEngineReturned(keys.toArray(String[]::new));
      flush();

      var scan = ScanRequest.newBuilder().setKeyspace(ARCHIVE).setPrefix(copyFromUtf8("by-"));
      assertThat(grpc.scan(scan.build()).getEntriesList())
          .map(entry -> entry.getKey().toStringUtf8() + "=" + entry.getValue().toStringUtf8())
          .containsExactly("by-grpc=42", "by-http=42", "by-java=42", "by-redis=42");
    } finally {
      channel.shutdownNow();
    }
    assertThat(http("DELETE", "/kv/by-http?")).startsWith("20");
    flush();
    assertThat(http("GET", "/kv/by-http?")).startsWith("404");
    assertThat(count("by-")).isEqualTo(3);
  }

  private long count(String prefix) {
    return cluster.node(0).keyspace(ARCHIVE).count(Bytes.utf8(prefix)).toCompletableFuture().join();
  }

  @Test
  @Order(2)
  void flushedHashesAndSetsAreReadChangedAndDeleted() throws Exception {
    archive.hashes().setAll("hash", FIELDS);
    archive.hashes().setAll("large", FIELDS);
    archive.sets().addAll("set", List.of("ann", "bob", "cy"));
    flush();

    assertThat(archive.hashes().getAll("hash")).isEqualTo(FIELDS);
    try (RawRespClient redis = redis()) {
      assertThat(redis.call("HLEN", "hash")).isEqualTo(":1500");
      assertThat(redis.call("SADD", "set", "bob", "di")).isEqualTo(":1");
      assertThat(redis.call("SREM", "set", "ann")).isEqualTo(":1");
      assertThat(redis.call("SRANDMEMBER", "set")).isIn("bob", "cy", "di");
      assertThat(redis.call("DEL", "large")).isEqualTo(":1");
      assertThat(redis.call("HSET", "large", "field-1", "new")).isEqualTo(":1");
      flush();

      assertThat(redis.call("HGETALL", "large")).isEqualTo("[field-1, new]");
      assertThat(redis.call("SMEMBERS", "set")).isEqualTo("[bob, cy, di]");
    }
    assertThat(http("GET", "/kv/set/members?"))
        .startsWith("200")
        .contains("bob")
        .doesNotContain("ann");
    assertEngineReturned("field-1499", "di");
  }

  @Test
  @Order(3)
  void watchSeesTheChangeAndTheExpiryOfFlushedKeys() throws Exception {
    archive.set("watched-long", "old", Duration.ofHours(1));
    archive.set("watched-short", "old", Duration.ofHours(1));
    flush();
    BlockingQueue<Object> seen = new LinkedBlockingQueue<>();
    try (Watch _ = archive.watch("watched-", seen::add, seen::add)) {
      assertThat(archive.ttl("watched-long").orElseThrow()).isGreaterThan(Duration.ofMinutes(50));
      assertThat(archive.compareAndSet("watched-long", "old", "new")).isTrue();
      assertThat(seen.poll(1, TimeUnit.MINUTES))
          .isEqualTo(new Texts.Change("watched-long", Optional.of("new")));

      archive.set("watched-short", "last", Duration.ofSeconds(2));
      flush();
      assertThat(seen.poll(1, TimeUnit.MINUTES))
          .isEqualTo(new Texts.Change("watched-short", Optional.of("last")));
      assertThat(seen.poll(1, TimeUnit.MINUTES))
          .isEqualTo(new Texts.Change("watched-short", Optional.empty()));
    }
    flush();
    assertThat(count("watched-")).isEqualTo(1);
  }

  @Test
  @Order(4)
  void quotaCountsFlushedKeys() {
    archive.set("within", "x");
    flush();
    run(new KeyspaceCommand.Limit(), ARCHIVE, "--keys", Long.toString(count("")));

    assertThatThrownBy(() -> archive.set("beyond", "x"))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("quota");
    assertThat(archive.delete("within")).isTrue();
    Await.success("room for a key", () -> archive.setIfAbsent("beyond", "x"));
    run(new KeyspaceCommand.Limit(), ARCHIVE, "--none");
  }

  @Test
  @Order(5)
  void movedReplicaHasTheDataAndTheOldOneFreesItsDisk() {
    archive.hashes().setAll("moved", FIELDS);
    var _ =
        cluster
            .node(0)
            .keyspace(ARCHIVE)
            .execute(RandomCalls.writes(1))
            .toCompletableFuture()
            .join();
    List<Result> types = readAllTypes(0, Consistency.LINEARIZABLE);
    flush();
    int from = IntStream.range(0, 4).filter(this::hasRows).findFirst().orElseThrow();
    int to = IntStream.range(0, 4).filter(node -> !hasRows(node)).findFirst().orElseThrow();
    int shard = cluster.node(0).routers().home(ARCHIVE).keyspace().first();

    run(new ShardCommands.Move(), Integer.toString(shard), "node-" + from, "node-" + to);
    run(new ShardCommands.Moves(), "--wait");

    Await.that("the store of the old replica is deleted", () -> !hasRows(from));
    flush();
    assertThat(hasRows(to)).isTrue();
    Texts local = cluster.node(to).keyspace(ARCHIVE).with(Consistency.LOCAL).texts();
    assertThat(local.hashes().getAll("moved")).isEqualTo(FIELDS);
    assertThat(readAllTypes(to, Consistency.LOCAL)).isEqualTo(types);
  }

  private List<Result> readAllTypes(int node, Consistency consistency) {
    KeyValues keys = cluster.node(node).keyspace(ARCHIVE).with(consistency);
    return Stream.of("LRANGE {t}l 0 -1", "ZREVRANGE {t}z 0 -1 WITHSCORES", "XINFO STREAM {t}x FULL")
        .map(line -> keys.execute(new Operation.Call(RandomCalls.of(line).call())))
        .map(outcome -> ((Outcome.Done) outcome.toCompletableFuture().join()).result())
        .toList();
  }

  private boolean hasRows(int node) {
    // a walk fails if a file is deleted meanwhile
    return Await.success(
        "the files of node " + node,
        () -> {
          try (Stream<Path> all = Files.walk(folder.resolve("node-" + node))) {
            return all.anyMatch(path -> path.toString().endsWith(".sst"));
          }
        });
  }

  @Test
  @Order(6)
  void dropFreesTheDisksAndRestoreBringsTheKeyspaceBack() {
    archive.hashes().setAll("saved-hash", FIELDS);
    archive.sets().addAll("saved-set", List.of("a", "b"));
    archive.set("saved", "value", Duration.ofHours(1));
    flush();
    long keys = count("");
    List<Result> types = readAllTypes(0, Consistency.LINEARIZABLE);
    String file = folder.resolve("backup").toString();
    run(new BackupCommand(), file);

    run(new KeyspaceCommand.Drop(), ARCHIVE, "--yes");
    Await.that("all stores are deleted", () -> IntStream.range(0, 4).noneMatch(this::hasRows));
    assertThat(engines.syncs()).as("open stores").isEmpty();

    run(new RestoreCommand(), "--create-keyspaces", file);
    archive = cluster.node(0).keyspace(ARCHIVE).texts();
    flush();
    assertThat(count("")).isEqualTo(keys);
    assertThat(readAllTypes(0, Consistency.LINEARIZABLE)).isEqualTo(types);
    assertThat(archive.hashes().getAll("saved-hash")).isEqualTo(FIELDS);
    assertThat(archive.sets().members("saved-set")).isEqualTo(Set.of("a", "b"));
    assertThat(archive.getMany(List.of("saved"))).containsExactly(Optional.of("value"));
    assertThat(archive.ttl("saved").orElseThrow()).isGreaterThan(Duration.ofMinutes(50));
  }

  @Test
  @Order(7)
  void onlyThreadsThatMayBlockHaveCalledTheEngine() {
    archive.set("last", "x");
    flush();
    var _ = archive.get("last");
    IntStream.range(0, 4).forEach(cluster::stop);

    assertThat(engines.calls().keySet())
        .map(call -> call.substring(0, call.indexOf(" on ")))
        .contains("new", "open", "get", "write", "sync", "close", "close of the engine");
    assertThat(engines.calls().entrySet())
        .filteredOn(call -> !MAY_BLOCK.matcher(call.getKey()).find())
        .map(call -> call.getKey() + " " + Arrays.toString(call.getValue().getStackTrace()))
        .isEmpty();
  }
}
