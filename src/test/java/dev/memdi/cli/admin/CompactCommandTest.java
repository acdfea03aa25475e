package dev.memdi.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.MemdiClient;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code memdi compact} and {@code BGREWRITEAOF} on three nodes, and what their files hold. */
@Timeout(400)
@Tag("cluster")
@Tag("long")
class CompactCommandTest extends ErasedCluster {
  private static final List<String> KEYSPACES = List.of("default", "rocks", "carts", "pairs");
  private static final String SETTINGS =
      """
      memdi.keyspaces = [
        {name = default, shards = 2}
        {name = rocks, shards = 1, engine = rocksdb}
        {name = carts, mode = leaderless, durability = async}
        {name = pairs, mode = leaderless, copies = 2, engine = rocksdb}]
      """;

  CompactCommandTest() {
    super(SETTINGS);
  }

  private void write() {
    for (String keyspace : KEYSPACES) {
      try (RawRespClient client = client(0, keyspace)) {
        call(client, "SET", "kept", "value");
        call(client, "SET", "string", marker(keyspace + " string"));
        call(client, "SET", "changed", marker(keyspace + " changed"));
        call(client, "SET", "mortal", marker(keyspace + " mortal"));
        call(client, "HSET", "hash", "field", marker(keyspace + " hash"));
      }
    }
    try (RawRespClient client = client(0, "rocks")) {
      call(client, "FT.CREATE index PREFIX 1 doc: SCHEMA tag TAG SORTABLE".split(" "));
      call(client, "HSET", "doc:", "tag", marker("indexed"));
      for (int i = 0; i < 600; i++) { // an index keeps its latest documents in the heap
        client.send("HSET", "doc:" + i, "tag", "t");
      }
      for (int i = 0; i < 600; i++) {
        assertThat(client.read()).isEqualTo(":1");
      }
    }
  }

  /** Shards keep the last decision, the last outcome of a Java client, and unconfirmed pops. */
  private void delete() throws Exception {
    try (RawRespClient client = client(0, "rocks")) {
      call(client, "FT.SEARCH", "index", "@tag:{t}"); // makes the index write its files
    }
    for (String keyspace : KEYSPACES) {
      try (RawRespClient client = client(0, keyspace)) {
        call(client, "DEL", "string", "hash", "doc:");
        call(client, "SET", "changed", "other");
        call(client, "PEXPIRE", "mortal", "1");
      }
    }
    try (RawRespClient first = client(1, "default");
        RawRespClient second = client(2, "default");
        MemdiClient java = MemdiClient.connect("memdi://" + memdi.redisUri(1).getAuthority())) {
      String script = "redis.call('SET', KEYS[1], ARGV[1]) redis.call('SET', KEYS[2], ARGV[1])";
      call(first, "EVAL", script, "2", "a", "b", marker("script")); // these are in two shards
      call(first, "DEL", "a");
      call(first, "DEL", "b");
      call(first, "SET", "taken", marker("taken"));
      call(first, "RPUSH", "list", marker("popped"));
      java.keyValues().call("GETDEL", "taken").toCompletableFuture().get();
      assertThat(call(second, "BLPOP", "list", "0")).contains(marker("popped"));
    }
  }

  @Test
  void noFileHasADeletedValueAfterwardsAndOtherKeysSurviveARestart() throws Exception {
    write();
    assertThat(compact().code()).isZero(); // moves the values into snapshots and stores
    delete();
    assertThat(found())
        .contains("default string in snapshot", "carts hash in snapshot", "indexed in search")
        .contains("rocks string in engine", "pairs changed in engine", "pairs mortal in engine")
        .contains("script in journal", "taken in journal", "popped in journal");

    AtomicBoolean writes = new AtomicBoolean(true);
    var writer = CompletableFuture.runAsync(() -> writeWhile(writes));
    Ended ended = compact();
    writes.set(false);
    writer.get();
    assertThat(ended.code()).as(ended.err()).isZero();
    assertThat(ended.out()).contains("No node's files have a value that was deleted");
    assertThat(found()).isEmpty();

    memdi.restartAll();
    for (String keyspace : KEYSPACES) {
      try (RawRespClient client = client(1, keyspace)) {
        Await.that("the kept key", () -> client.call("GET", "kept").contains("value"));
      }
    }
    try (RawRespClient client = client(1, "rocks")) {
      assertThat(call(client, "FT.SEARCH index @tag:{t} LIMIT 0 0".split(" "))).contains("600");
    }
  }

  private void writeWhile(AtomicBoolean writes) {
    try (RawRespClient leaders = client(0, "rocks");
        RawRespClient leaderless = client(0, "carts")) {
      while (writes.get()) {
        call(leaders, "INCR", "count");
        call(leaderless, "INCR", "count");
      }
    }
  }

  @Test
  void aQuarantinedLogOrANodeThatIsDownMakesItFail() throws Exception {
    Path damaged = Files.createDirectory(data(1).resolve("damaged-log"));
    Ended ended = compact();
    assertThat(ended.code()).isOne();
    assertThat(ended.err()).contains("node node-1 could not finish", "damaged-log");
    assertThat(awaitRewrite(2)).contains("aof_last_bgrewrite_status:err");
    awaitRewrite(1);
    Files.delete(damaged);

    try (RawRespClient client = client(1, "default")) {
      call(client, "SET", "taken", marker("taken"));
      call(client, "GETDEL", "taken");
      assertThat(client.call("BGREWRITEAOF"))
          .isEqualTo("+Background append only file rewriting started");
      assertThat(client.call("BGREWRITEAOF"))
          .isEqualTo("-ERR Background append only file rewriting already in progress");
    }
    assertThat(awaitRewrite(0)).contains("aof_last_bgrewrite_status:ok");
    assertThat(found()).isEmpty();

    memdi.stop(2);
    ended = compact();
    assertThat(ended.code()).isOne();
    assertThat(ended.err()).contains("node node-2 is down");
    assertThat(awaitRewrite(1)).contains("aof_last_bgrewrite_status:err");
  }
}
