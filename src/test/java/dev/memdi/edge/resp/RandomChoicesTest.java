package dev.memdi.edge.resp;

import static dev.memdi.edge.resp.KeyReaders.write;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.command.WireReply;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharesClusters;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Random keys and elements have equal chances, whatever their names and shards are. */
@Timeout(120)
@Tag("cluster")
@SharesClusters
class RandomChoicesTest {
  private static final int KEYS = 200;
  private static final int DRAWS = 1000;

  @Test
  void keysHaveEqualChancesAtAnyNodeAndInEachDatabase() {
    try (RespNode nodes = RespNode.sharedThree();
        RawRespClient client = nodes.raw(1)) {
      checkDatabases(client);
    }
  }

  @Test
  @Tag("long")
  void keysInRocksDbHaveEqualChances(@TempDir Path data) {
    String settings =
        "memdi.node.data = \"%s\"\nmemdi.keyspaces = [{name = default, durability = async, engine = rocksdb}]";
    try (RespNode node = RespNode.start(1, settings.formatted(data));
        RawRespClient client = node.raw(0)) {
      checkDatabases(client);
    }
  }

  private static void checkDatabases(RawRespClient client) {
    for (String database : List.of("3", "0")) {
      client.call("SELECT", database);
      assertThat(client.call("RANDOMKEY")).isEqualTo("nil");
      fill(client, "SET @ 1");
      write(client, "SET gone:# 1 PX 1", 0, 100);
      for (KeyReaders way : KeyReaders.values()) {
        Await.that("the expiry", () -> client.call("DBSIZE").equals(":" + KEYS));
        assertUniform(way.call(client, "RANDOMKEY", DRAWS));
      }
    }
  }

  @Test
  void leaderlessKeysHaveEqualChancesAmongTombstonesAndElements() {
    try (RespNode node = RespNode.sharedOne();
        RawRespClient client = node.raw(0)) {
      client.call("CLIENT", "KEYSPACE", "carts");
      fill(client, "SADD @ a b c");
      write(client, "SET gone:# 1", 0, 100);
      write(client, "DEL gone:#", 0, 100);
      assertUniform(KeyReaders.ALONE.call(client, "RANDOMKEY", DRAWS));
    }
  }

  @Test
  @Tag("long")
  void leaderlessKeysInRocksDbHaveEqualChances(@TempDir Path data) {
    String keyspace = "{name = carts, mode = leaderless, durability = async, engine = rocksdb}";
    String settings =
        "memdi.node.data = \"%s\"\nmemdi.keyspaces = [{name = default}, %s]"
            .formatted(data, keyspace);
    try (RespNode node = RespNode.start(1, settings);
        RawRespClient client = node.raw(0)) {
      assertThat(client.call("CLIENT", "KEYSPACE", "carts")).isEqualTo("+OK");
      fill(client, "SET @ 1");
      assertUniform(KeyReaders.ALONE.call(client, "RANDOMKEY", DRAWS));
    }
  }

  @Test
  @Tag("long")
  void withRedirectsANodeDrawsAmongTheKeysThatItLists() {
    try (RespNode nodes = RespNode.startRedirecting(3)) {
      for (int node = 0; node < 3; node++) {
        try (RawRespClient client = nodes.raw(node)) {
          client.call("CLUSTER", "SLOTS");
          IntStream.range(0, 30).forEach(i -> client.call("SET", "key:" + i, "1"));
          List<WireReply> own = KeyReaders.ALONE.call(client, "KEYS *").items();
          assertThat(own).hasSizeBetween(1, 29);
          assertThat(KeyReaders.ALONE.call(client, "RANDOMKEY", DRAWS))
              .extracting(WireReply::text)
              .hasSameElementsAs(own.stream().map(WireReply::text).toList());
        }
      }
    }
  }

  @Test
  void findsTheOnlyKeyAmongExpiredAndForbiddenOnes() {
    try (RespNode node = RespNode.sharedOne();
        RawRespClient admin = node.raw(0);
        RawRespClient user = node.raw(0)) {
      admin.call("ACL SETUSER finder on >word ~*:own +randomkey".split(" "));
      user.call("AUTH", "finder", "word");
      write(admin, "SET key:# 1", 0, 3000);
      assertThat(user.call("RANDOMKEY")).isEqualTo("nil");
      admin.call("SET", "key:1:own", "1");
      assertThat(user.call("RANDOMKEY")).isEqualTo("key:1:own");
      write(admin, "PEXPIRE key:# 1", 0, 3000);
      Await.that("the expiry", () -> admin.call("DBSIZE").equals(":1"));
      for (KeyReaders way : KeyReaders.values()) {
        assertThat(way.call(admin, "RANDOMKEY").text()).isEqualTo("key:1:own");
      }
      admin.call("ACL", "DELUSER", "finder");
    }
  }

  @Test
  void aScriptDrawsAmongTheKeysAsItHasChangedThem() {
    String script =
        """
        if ARGV[1] == 'flush' then redis.call('flushdb') end
        for i = 0, 99 do redis.call('del', 'old:' .. i) end
        for i = 0, 19 do redis.call('set', 'cache:' .. i, 1) end
        for i = 0, 119 do redis.call('set', 'session:{one}' .. i, 1) end
        for i = 0, 59 do redis.call('set', 'session:' .. i, 1) end
        local keys = {}
        for i = 1, 1000 do keys[i] = redis.call('randomkey') end
        return keys
        """;
    try (RespNode node = RespNode.sharedOne();
        RawRespClient client = node.raw(0)) {
      write(client, "SET session:# 1", 0, 60);
      for (String mode : List.of("keep", "flush")) {
        write(client, "SET old:# 1", 0, 100);
        assertUniform(client.exactly(List.of("EVAL", script, "0", mode)).items());
      }
    }
  }

  @Test
  void aUserDrawsOnlyAmongItsKeys() {
    try (RespNode node = RespNode.sharedOne();
        RawRespClient admin = node.raw(0);
        RawRespClient user = node.raw(0)) {
      fill(admin, "SET @ 1");
      write(admin, "SET other:# 1", 0, 100);
      write(admin, "SET cache#x 1", 0, 200);
      String rules = "ACL SETUSER drawer on >word ~cach?:* ~session:* +@all";
      assertThat(admin.call(rules.split(" "))).isEqualTo("+OK");
      assertThat(user.call("AUTH", "drawer", "word")).isEqualTo("+OK");
      assertUniform(KeyReaders.ALONE.call(user, "RANDOMKEY", DRAWS));
      assertUniform(KeyReaders.IN_SCRIPT.call(user, "RANDOMKEY", DRAWS));
      admin.call("ACL", "DELUSER", "drawer");
    }
  }

  @Test
  void elementsHaveEqualChances() {
    try (RespNode node = RespNode.sharedOne();
        RawRespClient client = node.raw(0)) {
      List.of("SADD s @", "HSET h @ 1", "ZADD z 1 @").forEach(add -> fill(client, add));
      for (KeyReaders way : KeyReaders.values()) {
        for (String command : List.of("SRANDMEMBER s", "HRANDFIELD h", "ZRANDMEMBER z")) {
          assertUniform(way.call(client, command, DRAWS));
          assertUniform(way.call(client, command + " -" + DRAWS).items());
          assertUniform(
              way.call(client, command + " 5", DRAWS / 5).stream()
                  .flatMap(five -> five.items().stream())
                  .toList());
        }
      }
      String pop = "local m = redis.call('spop', 's') redis.call('sadd', 's', m) return m";
      assertUniform(client.pipeline(Collections.nCopies(DRAWS, List.of("EVAL", pop, "1", "s"))));
    }
  }

  /** The names share long prefixes, and one shard has most of them. */
  private static void fill(RawRespClient client, String add) {
    write(client, add.replace("@", "cache:#"), 0, 20);
    write(client, add.replace("@", "session:{one}#"), 0, 120);
    write(client, add.replace("@", "session:#"), 0, 60);
  }

  /** A node chooses its own seeds. Fair draws exceed these bounds once in a billion runs. */
  static void assertUniform(List<WireReply> draws) {
    Map<String, Long> times =
        draws.stream().collect(Collectors.groupingBy(WireReply::text, Collectors.counting()));
    assertThat(draws.size()).isEqualTo(DRAWS);
    assertThat(times.keySet()).allMatch(name -> name.matches("(cache|session):.*"));
    double expected = (double) DRAWS / KEYS;
    double chiSquared = times.values().stream().mapToDouble(n -> n * n / expected).sum() - DRAWS;
    assertThat(chiSquared).isLessThan(370);
    assertThat(draws.stream().filter(name -> name.text().contains("{one}")).count())
        .isBetween(495L, 705L);
  }
}
