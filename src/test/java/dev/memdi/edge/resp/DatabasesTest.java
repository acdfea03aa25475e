package dev.memdi.edge.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.KeyValues;
import dev.memdi.access.AuditLog;
import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.command.WireReply;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a comparison with Redis can't show of {@code SELECT}. */
@Tag("cluster")
@SharesClusters
class DatabasesTest {
  private static final GuardedRespNode node = new GuardedRespNode();
  private static final String SPELLED = new String(Database.prefix(3).array(), ISO_8859_1);

  private RawRespClient admin;

  @BeforeEach
  void fill() {
    node.access().reset();
    admin = node.admin();
    expect(admin, "FLUSHALL;SET a:0 zero;SELECT 3;MSET a:1 x a:2 y b:1 z", "+OK;+OK;+OK;+OK");
  }

  @AfterEach
  void empty() {
    assertThat(admin.call("FLUSHALL")).isEqualTo("+OK");
    admin.close();
  }

  /** Sends the commands as one pipeline. */
  private static void expect(RawRespClient client, String commands, String answers) {
    client.write(commands.replace(";", "\r\n") + "\r\n");
    for (String answer : answers.split(";")) {
      assertThat(client.read()).as(commands).startsWith(answer);
    }
  }

  @Test
  void permissionsHoldForNamesInEachDatabase() {
    try (RawRespClient shop = node.user("shop", "read,write default/a:")) {
      expect(
          shop,
          "SELECT 3;GET a:1;KEYS *;DBSIZE;GET b:1;MOVE b:1 0;LPUSH b:2 x;LPUSH a:3 x;MOVE a:1 4",
          "+OK;x;[a:1, a:2];:2;-NOPERM access denied: shop may not read default/b:1;-NOPERM;-NOPERM;:1;:1");
      assertThat(node.access().records())
          .filteredOn(record -> record.outcome() == AuditLog.Outcome.DENIED)
          .map(record -> record.target())
          .first()
          .isEqualTo("default/b:1");
      expect(shop, "FLUSHDB;DBSIZE;SELECT 4;DBSIZE;FLUSHALL;DBSIZE", "+OK;:0;+OK;:1;+OK;:0");
    }
    expect(admin, "KEYS *;SELECT 0;DBSIZE", "[b:1];+OK;:0");
  }

  @Test
  void aSpelledPrefixReachesNoOtherDatabase() {
    expect(admin, "SELECT 0", "+OK");
    for (String command : new String[] {"GET", "DEL", "LLEN", "WATCH", "KEYS"}) {
      assertThat(admin.call(command, SPELLED + "a:1")).contains("reserved for another database");
    }
    expect(admin, "SELECT 1", "+OK");
    assertThat(admin.call("SET", SPELLED + "a:1", "one")).isEqualTo("+OK");
    assertThat(admin.call("MOVE", SPELLED + "a:1", "0")).contains("reserved");
    assertThat(admin.call("KEYS", "*")).isEqualTo("[" + SPELLED + "a:1]");
  }

  @Test
  void javaSeesOnlyDatabaseZero() {
    KeyValues store = SharedClusters.oneNode().node(0).keyValues();
    assertThat(store.count(Bytes.EMPTY).toCompletableFuture().join()).isEqualTo(1);
    assertThat(store.scan(Bytes.EMPTY, Optional.empty(), 9).toCompletableFuture().join().entries())
        .extracting(entry -> entry.key().toString())
        .containsExactly("a:0");
    Key stored = Database.key(3, Bytes.utf8("a:1"));
    assertThatThrownBy(() -> store.get(stored).toCompletableFuture().join())
        .hasMessageContaining("reserved");
    assertThatThrownBy(() -> store.count(stored.bytes()).toCompletableFuture().join())
        .hasMessageContaining("reserved");
  }

  @Test
  void theServerTellsDatabases() {
    assertThat(admin.call("CLIENT", "INFO")).contains(" db=3 ");
    assertThat(admin.call("INFO", "keyspace"))
        .contains("\ndb0:keys=1,", "\ndb3:keys=3,")
        .doesNotContain("db1");
    String slot = Integer.toString(HashSlot.of(Key.utf8("a:1")));
    expect(
        admin, "CONFIG GET databases;SWAPDB 0 1", "[databases, 16];-ERR SWAPDB is not supported");
    expect(admin, "CLUSTER GETKEYSINSLOT " + slot + " 9;SELECT 0", "[a:1];+OK");
    expect(
        admin,
        "CLUSTER COUNTKEYSINSLOT " + slot + ";RANDOMKEY;SELECT 5;RANDOMKEY",
        ":0;a:0;+OK;nil");
  }

  @Test
  void aScanContinuesInItsDatabase() {
    WireReply first = admin.exactly(List.of("SCAN", "0", "COUNT", "2"));
    assertThat(admin.call("SCAN", first.items().getFirst().text())).isEqualTo("[0, [b:1]]");
  }

  @Test
  void transactionsSelectOnlyIfTheyRun() {
    expect(admin, "MULTI;DBSIZE;SELECT 0;DBSIZE;EXEC;GET a:0", "+OK;+Q;+Q;+Q;[:3, +OK, :1];zero");
    expect(admin, "WATCH a:0;DEL a:0;MULTI;SELECT 3;EXEC;DBSIZE", "+OK;:1;+OK;+Q;nil;:0");
  }

  @Test
  void resetSelectsDatabaseZero() {
    expect(admin, "RESET", "+RESET");
    assertThat(admin.call("AUTH", "admin", "secret of admin")).isEqualTo("+OK");
    expect(admin, "GET a:0", "zero");
  }

  @Test
  void aWaiterGetsOnlyWhatArrivesInItsDatabase() {
    try (RawRespClient worker = node.admin()) {
      expect(worker, "SELECT 7;BLPOP jobs 0", "+OK");
      Await.that("it waits", () -> admin.call("INFO", "clients").contains("blocked_clients:1"));
      expect(admin, "RPUSH jobs first second;LPOP jobs;MOVE jobs 7", ":2;first;:1");
      assertThat(worker.read()).isEqualTo("[jobs, second]");
    }
  }
}
