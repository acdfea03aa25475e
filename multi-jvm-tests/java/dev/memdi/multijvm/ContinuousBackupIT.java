package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Ports;
import dev.memdi.api.Database;
import dev.memdi.cli.admin.Ended;
import dev.memdi.cli.archive.ArchiveCommand;
import dev.memdi.cli.backup.RestoreCommand;
import dev.memdi.cli.terminal.TimeText;
import dev.memdi.recovery.archive.store.S3Server;
import dev.memdi.recovery.backup.BackupReader;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Transaction;
import redis.clients.jedis.exceptions.JedisException;

/**
 * An archiver's process stores in a real S3 server, while transfers keep the sum of all accounts at
 * 0. {@code ArchiveAgeTest} limits the age of the last point in virtual time.
 */
@Tag("long")
@Tag("programs")
class ContinuousBackupIT {
  private static final int ACCOUNTS = 64;
  private static final String COUNT = "transfers";
  private static final Pattern AGE = Pattern.compile("keyspace=\"default\".*} (.*)");

  /** Leaves most of the CPU to the nodes. */
  private static final Duration BETWEEN_TRANSFERS = Duration.ofMillis(30);

  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(8)
          .withDefaultsOn(new PlainDisks())
          .with("memdi.requests.timeout", "30s")
          .preparing(Node::serveResp);

  private final int metrics = Ports.free();
  private final NavigableMap<Long, Long> acknowledged =
      new ConcurrentSkipListMap<>(Map.of(0L, 0L)); // the count at each time
  private final AtomicLong begun = new AtomicLong();
  private final List<Process> archivers = new ArrayList<>();
  private volatile boolean working = true;
  private Thread transfers;
  private S3Server s3;
  private String target;
  @TempDir Path directory;

  @BeforeEach
  void start() throws IOException {
    s3 = S3Server.start(Files.createDirectory(directory.resolve("s3")));
    target = s3.url("shop");
    try (Jedis redis = connect(CLUSTER.nodes().getFirst(), 60_000)) {
      redis.flushAll();
    }
    transfers = Thread.ofPlatform().daemon().start(this::transfer);
  }

  @AfterEach
  void stop() throws InterruptedException {
    working = false;
    transfers.join();
    archivers.forEach(ContinuousBackupIT::kill);
    s3.close();
  }

  @Test
  void everyListedPointHasTheSumWhateverIsKilled() throws Exception {
    Process archiver = startArchiver();
    awaitPoint();

    Node coordinator = CLUSTER.awaitLeader(0, CLUSTER.nodes());
    coordinator.kill();
    awaitPoint();
    coordinator.start();
    CLUSTER.awaitWhole();

    kill(archiver);
    archiver = startArchiver();
    awaitPoint();

    s3.kill();
    long outage = System.currentTimeMillis();
    Await.that("an age that shows the outage", () -> age() > 5);
    s3.restart();
    long endOfOutage = System.currentTimeMillis();
    awaitPoint();

    CLUSTER.killAndStart(CLUSTER.nodes());
    awaitPoint();
    assertThat(archiver.isAlive()).as(said()).isTrue();
    kill(archiver);
    working = false;

    Ended verified = run(new ArchiveCommand(), "--verify", "--points", target);
    List<String> points =
        verified
            .out()
            .lines()
            .filter(line -> line.contains(": a point of "))
            .map(line -> line.split(" of ")[1])
            .toList();
    assertThat(points).hasSizeGreaterThanOrEqualTo(7);
    assertThat(points.stream().map(ContinuousBackupIT::millis))
        .as("points from the outage of the store were spooled")
        .anyMatch(time -> time > outage && time < endOfOutage);
    long before = 0;
    for (String point : points) {
      long count = restoredCount(point);
      assertThat(count).as("the transfers at %s", point).isBetween(before, begun.get());
      // A point has what was acknowledged before it was asked for, and so before the last point.
      before = Math.max(count, acknowledged.lowerEntry(millis(point) - 1).getValue());
    }
  }

  @Test
  void restoreToTheTimeBeforeAFlushHasAllCoveredTransfers() throws Exception {
    var _ = startArchiver();
    awaitPoint();
    long covered = awaitPoint();
    working = false;
    transfers.join();
    long flushedAt = System.currentTimeMillis();
    Node node = CLUSTER.nodes().getFirst();
    try (Jedis redis = connect(node, 60_000)) {
      redis.flushAll();
      awaitCover(System.currentTimeMillis());
      String time = Instant.ofEpochMilli(flushedAt).toString();
      run(new RestoreCommand(), target, "--time", time, "--at", node.url("/").toString());
      assertThat(
              IntStream.range(0, ACCOUNTS)
                  .mapToObj(n -> redis.get("account:" + n))
                  .mapToLong(it -> it == null ? 0 : Long.parseLong(it))
                  .sum())
          .isZero();
      assertThat(Long.parseLong(redis.get(COUNT))).isPositive().isGreaterThanOrEqualTo(covered);
    }

    Map<String, String> wrong = s3.environment();
    wrong.put("AWS_SECRET_ACCESS_KEY", "wrong");
    Ended denied =
        Ended.run(
            Ended.with(wrong, new ArchiveCommand()), target, "--at", node.url("/").toString());
    assertThat(denied.code()).isOne();
    assertThat(denied.err()).contains(target, "AWS_SECRET_ACCESS_KEY");
  }

  private void transfer() {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    while (working) {
      try (Jedis redis = connect(CLUSTER.nodes().get(random.nextInt(3)), 2_000)) {
        for (int left = 50; working && left > 0; left--) {
          begun.incrementAndGet();
          Transaction transaction = redis.multi();
          transaction.decrBy("account:" + random.nextInt(ACCOUNTS), 7);
          transaction.incrBy("account:" + random.nextInt(ACCOUNTS), 7);
          var count = transaction.incr(COUNT);
          transaction.exec();
          acknowledged.put(System.currentTimeMillis(), count.get());
          LockSupport.parkNanos(BETWEEN_TRANSFERS.toNanos());
        }
      } catch (JedisException e) {
        LockSupport.parkNanos(50_000_000); // its node may be down
      }
    }
  }

  private static Jedis connect(Node node, int timeoutMillis) {
    return new Jedis("127.0.0.1", node.respPort(), timeoutMillis);
  }

  private Process startArchiver() throws IOException {
    String nodes =
        CLUSTER.nodes().stream()
            .map(node -> node.url("/").toString())
            .collect(Collectors.joining(","));
    List<String> arguments =
        List.of("archive", target, "--at", nodes, "--metrics", "" + metrics, "--every", "2s");
    ProcessBuilder builder = MemdiProcess.of(List.of(), arguments);
    builder.environment().keySet().removeIf(name -> name.startsWith("AWS_"));
    builder.environment().putAll(s3.environment());
    archivers.add(builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile())).start());
    return archivers.getLast();
  }

  private Path log() {
    return CLUSTER.logs().resolve("archiver.log");
  }

  private String said() throws IOException {
    return Files.readString(log());
  }

  private static void kill(Process process) {
    process.destroyForcibly().onExit().join();
  }

  /** The archive's age in seconds; not a number while the archiver does not answer. */
  private double age() {
    try (InputStream in =
        URI.create("http://127.0.0.1:" + metrics + "/metrics").toURL().openStream()) {
      Matcher age = AGE.matcher(new String(in.readAllBytes(), StandardCharsets.UTF_8));
      return age.find() ? Double.parseDouble(age.group(1).replace("Inf", "Infinity")) : Double.NaN;
    } catch (IOException e) {
      return Double.NaN;
    }
  }

  /** Waits for a further transfer, and for a point that has it. Returns its count. */
  private long awaitPoint() {
    Await.that("the archiver's metrics", () -> !Double.isNaN(age()));
    long now = System.currentTimeMillis();
    Await.that("a transfer", () -> acknowledged.lastKey() > now);
    Map.Entry<Long, Long> last = acknowledged.lastEntry();
    awaitCover(last.getKey());
    return last.getValue();
  }

  private void awaitCover(long millis) {
    Await.until(
        "a point",
        () -> Await.unless(System.currentTimeMillis() - 1_000 * age() > millis + 2, said()));
  }

  private Ended run(Object command, String... arguments) {
    Ended ended = Ended.run(Ended.with(s3.environment(), command), arguments);
    assertThat(ended.code()).as(ended.err()).isZero();
    return ended;
  }

  private static long millis(String time) {
    return TimeText.parse(time, ZonedDateTime.now(ZoneOffset.UTC)).toInstant().toEpochMilli();
  }

  /** Restores a point, checks its sum, and returns its number of transfers. */
  private long restoredCount(String point) throws IOException {
    Path file = directory.resolve("point.backup");
    Files.deleteIfExists(file);
    assertThat(
            run(new RestoreCommand(), target, "--time", point, "--to-file", file.toString()).err())
        .contains("the point of " + point);
    Map<String, Long> values = new HashMap<>();
    BackupReader.read(
        file,
        (_, _, page) ->
            page.entries().stream()
                .filter(it -> Database.of(it.key()) == 0) // a slow machine adds the skews of clocks
                .forEach(
                    it -> values.put(it.key().bytes().utf8(), Long.valueOf(it.value().utf8()))));
    long count = values.getOrDefault(COUNT, 0L);
    assertThat(values.values().stream().mapToLong(Long::longValue).sum() - count)
        .as("the sum at %s: %s", point, values)
        .isZero();
    return count;
  }
}
