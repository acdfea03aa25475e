package dev.memdi.cli.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Database;
import dev.memdi.cli.admin.Site;
import dev.memdi.cli.backup.BackupCommand;
import dev.memdi.cli.backup.RestoreCommand;
import dev.memdi.cli.terminal.TimeText;
import dev.memdi.command.KeyspaceState;
import dev.memdi.command.RandomState;
import dev.memdi.command.WireReply;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.recovery.backup.BackupReader;
import dev.memdi.testing.Await;
import dev.memdi.testing.TestProfile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator finds a mistake in the archive, and undoes it while the application runs. */
@Tag("cluster")
@Tag("long")
@Tag("ci")
@Timeout(600)
class UndoTest {
  private static final String ORDER =
      "redis.call('HSET', KEYS[1], 'total', ARGV[1]) return redis.call('ZADD', KEYS[2], ARGV[1], KEYS[1])";

  @TempDir Path directory;
  private volatile boolean working = true;

  private Path archive() {
    return directory.resolve("archive");
  }

  /** The time in the only line of --changes that has this text. */
  private String timeOf(Site site, String text, String... options) {
    Object[] arguments =
        Stream.concat(Stream.of("--changes", archive()), Stream.of(options)).toArray();
    String out =
        Await.value(
            text, () -> site.run(new ArchiveCommand(), arguments).out(), it -> it.contains(text));
    assertThat(out).containsOnlyOnce(text);
    return out.lines().filter(it -> it.contains(text)).findAny().orElseThrow().split("  ", 2)[0];
  }

  private List<CompletableFuture<Void>> work(Site site, int clients, Consumer<RawRespClient> step) {
    Runnable task =
        () -> {
          try (RawRespClient client = site.client()) {
            while (working) {
              step.accept(client);
            }
          }
        };
    return Stream.generate(() -> CompletableFuture.runAsync(task, Thread::startVirtualThread))
        .limit(clients)
        .toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void everyAcknowledgedOrderOutlastsAFlushUnderLoad(int shards) {
    Set<String> ledger = ConcurrentHashMap.newKeySet();
    AtomicLong numbers = new AtomicLong();
    try (Site shop = new Site(3, "memdi.cluster.shards = " + shards);
        var _ = shop.archive(archive(), "10s")) {
      var tills =
          work(
              shop,
              6,
              client -> {
                String number = Long.toString(numbers.incrementAndGet());
                String key = "order:" + number;
                if (number.hashCode() % 2 == 0) {
                  assertThat(client.call("EVAL", ORDER, "2", key, "orders", number))
                      .isEqualTo(":1");
                } else {
                  var all =
                      List.of(
                          List.of("MULTI"),
                          List.of("HSET", key, "total", number),
                          List.of("ZADD", "orders", number, key),
                          List.of("EXEC"));
                  assertThat(client.pipeline(all).getLast().items()).hasSize(2);
                }
                ledger.add(key);
                LockSupport.parkNanos(
                    ledger.size() < 500 ? 0 : 50_000_000); // the shop's pace, after the rush
              });
      Await.that("orders", () -> ledger.size() > 300);
      assertThat(shop.call("FLUSHALL")).isEqualTo("+OK");
      long later = System.currentTimeMillis() + (shards == 1 ? 40_000 : 0);
      String flush = timeOf(shop, "default: FLUSHALL");
      while (System.currentTimeMillis() < later) {
        LockSupport.parkUntil(later); // until somebody notices
      }

      shop.succeed(new RestoreCommand(), archive(), "--time", flush, "--only-missing");

      working = false;
      tills.forEach(CompletableFuture::join);
      try (RawRespClient client = shop.client()) {
        assertThat(texts(client, "KEYS", "order:*")).isEqualTo(ledger);
        assertThat(texts(client, "ZRANGE", "orders", "0", "-1")).isEqualTo(ledger);
      }
    }
  }

  private static Set<String> texts(RawRespClient client, String... command) {
    return client.exactly(List.of(command)).items().stream()
        .map(WireReply::text)
        .collect(Collectors.toSet());
  }

  @Test
  void eachMomentBetweenTwoPointsHasWholeTransactionsAndNoLaterOne() throws IOException {
    String transfer =
        "redis.call('DECR', KEYS[1]) redis.call('INCR', KEYS[2]) return redis.call('INCR', 'count')";
    AtomicLong count = new AtomicLong();
    try (Site bank = new Site(3, "");
        var _ = bank.archive(archive(), "3s")) {
      var clerks =
          work(
              bank,
              1,
              client -> {
                var random = ThreadLocalRandom.current();
                client.call(
                    "EVAL",
                    transfer,
                    "2",
                    "account:" + random.nextInt(16),
                    "account:" + random.nextInt(16));
                count.incrementAndGet();
              });
      Await.that("transfers", () -> count.get() >= 100);
      working = false;
      clerks.forEach(CompletableFuture::join);
      bank.awaitArchived(archive());
      List<String> changes =
          bank.run(new ArchiveCommand(), "--changes", archive(), "--key=count")
              .out()
              .lines()
              .toList();
      assertThat(changes).hasSize((int) count.get()).allMatch(it -> it.endsWith("default: incrby"));

      for (int before = 0; before < 100; before += 5) {
        Instant moment =
            TimeText.parse(
                    changes.get(before).split("  ", 2)[0],
                    ZonedDateTime.now(ZoneId.systemDefault()))
                .toInstant();
        assertThat(countAt(bank, moment)).isEqualTo(before);
        assertThat(countAt(bank, moment.plusNanos(1000))).isEqualTo(before + 1L);
      }
    }
  }

  /** Checks the sum of the accounts too. */
  private long countAt(Site bank, Instant moment) throws IOException {
    Path file = directory.resolve("moment");
    Files.deleteIfExists(file);
    bank.succeed(new RestoreCommand(), archive(), "--time", moment, "--to-file", file);
    Map<String, Long> sums = new HashMap<>();
    BackupReader.read(
        file,
        (_, _, page) ->
            page.only(key -> Database.of(key) == 0)
                .entries()
                .forEach(it ->
                    sums.merge(
                        it.key().toString().split(":", 2)[0],
                        Long.valueOf(it.value().utf8()),
                        Long::sum)));
    assertThat(sums.getOrDefault("account", 0L)).as("the sum at %s", moment).isZero();
    return sums.getOrDefault("count", 0L);
  }

  @Test
  void aMassDeletionIsListedAndOnlyItsKeysReturn() {
    try (Site shop = new Site(1, "");
        var _ = shop.archive(archive(), "1s")) {
      shop.call(
          "EVAL for\ti=1,500\tdo\tredis.call('SET','session:'..i,i,'EX',3600)\tend 0",
          "SET other 1");
      shop.awaitArchived(archive());
      shop.call(
          "EVAL for\ti=1,500\tdo\tredis.call('DEL','session:'..i)\tend 0",
          "DEL other",
          "SET session:7 new");

      String time = timeOf(shop, "500 keys deleted, such as 'session:");

      assertThat(shop.fail(new RestoreCommand(), archive(), "--time", time, "--match=session:*"))
          .contains("1 of these keys already", "--only-missing");
      assertThat(shop.fail(new RestoreCommand(), archive(), "--time", time, "--match=sesion:*"))
          .contains("no key", "matches sesion:*");
      assertThat(
              shop.succeed(
                  new RestoreCommand(),
                  archive(),
                  "--time",
                  time,
                  "--match=session:*",
                  "--only-missing"))
          .contains("key 'session:7' of keyspace default was not merged", "499 keys were written");
      assertThat(shop.call("DBSIZE")).isEqualTo(":500");
      assertThat(shop.call("GET session:7")).contains("new");
      assertThat(shop.call("TTL session:8")).matches(":3[3-6]\\d\\d");
    }
  }

  @Test
  void onlyMissingOverwritesNothing() {
    Path backup = directory.resolve("backup");
    try (Site shop = new Site(1, "")) {
      shop.call(
          "HSET h a old b old timed old gone old",
          "HEXPIRE h 3600 FIELDS 2 a timed",
          "HPEXPIRE h 2000 FIELDS 1 gone",
          "EXPIRE h 3600",
          "SADD s a b",
          "ZADD z 1 a 2 b",
          "RPUSH l old",
          "HSET other f old",
          "SET same 1",
          "FT.CREATE kept ON HASH SCHEMA a TEXT",
          "FT.CREATE lost ON HASH SCHEMA a TEXT",
          "FT.ALIASADD moved lost",
          "FT.ALIASADD free lost");
      shop.succeed(new BackupCommand(), backup);
      Await.value("the field expires", () -> shop.call("HEXISTS h gone"), ":0"::equals);
      shop.call(
          "FLUSHALL",
          "HSET h a new",
          "SADD s c",
          "ZADD z 9 a",
          "RPUSH l new",
          "ZADD other 1 a",
          "SET same 1",
          "FT.CREATE kept ON HASH SCHEMA newer TAG",
          "FT.ALIASADD moved kept");

      String printed = shop.succeed(new RestoreCommand(), backup, "--only-missing");

      assertThat(printed)
          .contains("key 'l'", "key 'other'", "another type")
          .doesNotContain("key 'same'", "key 'h'");
      try (RawRespClient client = shop.client()) {
        assertThat(client.exactly(List.of("HMGET", "h", "a", "b", "timed")).items())
            .map(WireReply::text)
            .containsExactly("new", "old", "old");
        assertThat(
                client
                    .exactly(List.of("HTTL", "h", "FIELDS", "4", "a", "b", "gone", "timed"))
                    .items()
                    .stream()
                    .map(WireReply::text)
                    .collect(Collectors.joining(" ")))
            .matches("-1 -1 -2 3\\d{3}");
        assertThat(client.call("TTL", "h")).isEqualTo(":-1");
        assertThat(texts(client, "SMEMBERS", "s")).containsOnly("a", "b", "c");
        assertThat(texts(client, "ZRANGE", "z", "0", "-1", "WITHSCORES"))
            .containsOnly("a", "9", "b", "2");
        assertThat(texts(client, "LRANGE", "l", "0", "-1")).containsOnly("new");
        assertThat(texts(client, "FT._LIST")).containsOnly("kept", "lost");
        assertThat(client.call("FT.INFO", "moved")).contains("kept", "newer");
        assertThat(client.call("FT.INFO", "free")).contains("lost");
      }
    }
  }

  @Test
  void onlyMissingBringsBackEveryType() throws IOException {
    Path backup = directory.resolve("backup");
    try (Site shop = new Site(1, "")) {
      try (RawRespClient client = shop.client()) {
        var _ = RandomState.write(client, TestProfile.firstSeed(), 50, 1000);
      }
      KeyspaceState before = shop.state();
      shop.succeed(new BackupCommand(), backup);
      shop.call("FLUSHALL", "FUNCTION FLUSH");

      shop.succeed(new RestoreCommand(), backup, "--only-missing");

      before.assertSameAs(shop.state(), "after the restore");
    }
  }
}
