package dev.memdi.engine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.engine.Engine;
import dev.memdi.engine.EngineException;
import dev.memdi.engine.EngineOptions;
import dev.memdi.engine.EngineStore;
import dev.memdi.engine.EngineStore.Change;
import dev.memdi.testing.Await;
import dev.memdi.testing.LogLines;
import dev.memdi.testkit.EngineContract;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RocksEngineTest {
  private static final int MIB = 1 << 20;
  private static final int MEMORY = 16 * MIB;
  private static final byte[] END = {-1};

  @TempDir private Path directory;
  private Engine engine;

  static byte[] key(int number) {
    return ByteBuffer.allocate(4).putInt(number).array();
  }

  /** Their values don't compress. */
  static List<Change> rows(int from, int to, int size) {
    Random random = new Random(from);
    List<Change> rows = new ArrayList<>();
    for (int i = from; i < to; i++) {
      byte[] value = new byte[size];
      random.nextBytes(value);
      rows.add(new Change(key(i), value));
    }
    return rows;
  }

  static List<Change> deletions(int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> new Change(key(i), null)).toList();
  }

  static int count(EngineStore store) {
    int[] count = {0};
    store.scan(key(0), END, (_, _) -> ++count[0] > 0);
    return count[0];
  }

  @BeforeEach
  void start() {
    engine = new RocksEngine(new EngineOptions(directory, MEMORY));
  }

  @AfterEach
  void stop() {
    engine.close();
  }

  @Test
  void keepsTheContract(@TempDir Path other) throws Exception {
    EngineContract.checkInThisJvm(RocksEngine.class, other);
  }

  @Test
  @Tag("long")
  void aFlippedBitIsDamageAndNeverAMissingKeyOrAShortScan() throws IOException {
    List<Change> rows = save(rows(0, 300, 300));
    Path file = files("a", ".sst").getFirst();
    byte[] good = Files.readAllBytes(file);
    // The data comes first; then the filter, the index, the properties and the footer.
    for (int at = 0; at < good.length; at += at < 88_000 ? 11_000 : 211) {
      byte[] bad = good.clone();
      bad[at] ^= (byte) (1 << at % 8);
      Files.write(file, bad);
      List<String> failed = new ArrayList<>();
      rightOrDamage(
          "open",
          failed,
          () -> {
            try (EngineStore store = engine.open("a")) {
              rightOrDamage("scan", failed, () -> assertThat(count(store)).isEqualTo(rows.size()));
              rightOrDamage(
                  "get",
                  failed,
                  () ->
                      rows.forEach(row -> assertThat(store.get(row.key())).isEqualTo(row.value())));
            }
          });
      if (at < 88_000) {
        assertThat(failed).as("at byte %d", at).containsExactly("scan", "get");
      }
    }
  }

  private static void rightOrDamage(String call, List<String> failed, Runnable check) {
    try {
      check.run();
    } catch (EngineException e) {
      assertThat(e.isDamage()).as("%s", e).isTrue();
      failed.add(call);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"CURRENT", "MANIFEST", ".sst"})
  void aMissingFileIsDamageAndTheStoreCanStillBeDeleted(String missing) throws IOException {
    save(rows(0, 10, 10));
    List<Path> data = files("a", ".sst");
    Path lost = files("a", missing).getFirst();
    Files.delete(lost);

    assertDamage(() -> engine.open("a"));
    assertDamage(() -> engine.open("a"));
    assertThat(data).allMatch(file -> file.equals(lost) || Files.exists(file));
    assertThat(engine.names()).containsExactly("a");
    engine.delete("a");
    assertThat(engine.names()).isEmpty();
    assertThat(count(engine.open("a"))).isZero();
  }

  /** RocksDB opens only 16 files with the store. */
  @Test
  void aFileThatIsMissedLaterIsDamageToo() throws IOException {
    try (EngineStore store = engine.open("a")) {
      for (int i = 0; i < 30; i++) {
        store.write(rows(i, i + 1, 10));
        store.sync();
      }
    }
    EngineStore store = engine.open("a");
    for (Path file : files("a", ".sst")) {
      Files.deleteIfExists(file);
    }
    assertDamage(() -> count(store));
  }

  @Test
  void aStoreWhoseCreationWasInterruptedStartsEmpty() throws IOException {
    engine.open("a").close();
    Files.delete(directory.resolve("a/CURRENT"));

    assertThat(count(engine.open("a"))).isZero();
  }

  @Test
  @Tag("long")
  void failedCompactionIsLoggedAndCounted() throws IOException {
    save(rows(0, 300, 300));
    Path file = files("a", ".sst").getFirst();
    byte[] bytes = Files.readAllBytes(file);
    bytes[100] ^= 1;
    Files.write(file, bytes);
    try (LogLines log = new LogLines(RocksEngine.class.getName())) {
      EngineStore store = engine.open("a");
      for (int i = 0; i < 3; i++) {
        store.write(rows(0, 300, 10));
        rightOrDamage("sync", new ArrayList<>(), store::sync); // the last one starts the compaction
      }
      Await.that("an error is counted", () -> engine.statistics().errors() > 0);
      assertThat(log.lines()).anyMatch(line -> line.contains("checksum mismatch"));
      assertThat(engine.statistics().pendingCompactionBytes()).isPositive();
    }
  }

  @Test
  void healthyStoreCountsCacheHitsAndNoErrors() {
    try (LogLines log = new LogLines(RocksEngine.class.getName())) {
      save(rows(0, 300, 300));
      try (EngineStore store = engine.open("a")) {
        assertThat(count(store) + count(store)).isEqualTo(600);
      }
      assertThat(log.lines()).allMatch(line -> line.contains("writes stall"));
    }
    assertThat(engine.statistics().cacheHits()).isPositive();
    assertThat(engine.statistics().cacheMisses()).isPositive();
    assertThat(engine.statistics().errors()).isZero();
  }

  @Test
  void stallIsCountedAndLoggedWhileTheFlushStillWaits() {
    long[] seconds = {0};
    RocksTroubles troubles = new RocksTroubles(() -> seconds[0] * 1_000_000_000);
    try (LogLines log = new LogLines(RocksEngine.class.getName())) {
      troubles.flushBegins(directory);
      seconds[0] = 1;
      assertThat(troubles.stallMicros()).isZero();
      seconds[0] = 5;
      assertThat(troubles.stallMicros()).isEqualTo(3_000_000);
      seconds[0] = 6;
      troubles.flushEnded(directory);
      seconds[0] = 60;
      assertThat(troubles.stallMicros()).isEqualTo(4_000_000);
      assertThat(log.lines()).singleElement().asString().contains("writes stall");
    }
  }

  @Test
  void refusesBadNamesAndOpenStores() throws IOException {
    Files.createDirectory(directory.resolve("lost+found"));
    EngineStore store = engine.open("a");
    store.write(rows(0, 1, 1));

    assertThatThrownBy(() -> engine.delete(".native")).hasMessageContaining("not the name");
    assertThatThrownBy(() -> engine.open("a/b")).hasMessageContaining("not the name");
    assertThatThrownBy(() -> engine.open("a")).hasMessageContaining("is open");
    assertThatThrownBy(() -> engine.delete("a")).hasMessageContaining("is open");
    assertThat(engine.names()).containsExactly("a");
    assertThat(count(store)).isOne();
  }

  @Test
  void closeDoesNotWaitForAVisitorAndEndsItsScan() {
    EngineStore store = engine.open("a");
    store.write(rows(0, 10, 10));
    EngineStore.View view = store.view();

    assertThatThrownBy(() ->
            view.scan(
                key(0),
                END,
                (_, _) ->
                    CompletableFuture.supplyAsync(
                            () -> {
                              engine.close();
                              return true;
                            },
                            call -> new Thread(call).start())
                        .orTimeout(1, TimeUnit.MINUTES)
                        .join()))
        .isInstanceOf(EngineException.class)
        .hasMessageContaining("is closed");
    view.close();
    assertThat(store.diskBytes() + engine.memoryBytes()).isZero();
    assertThatThrownBy(() -> engine.open("b")).hasMessageContaining("is closed");
  }

  /** A use of freed memory would crash the JVM. */
  @Test
  void closeEndsReadsWritesAndCompactionsOfOtherThreads() throws Exception {
    for (int round = 0; round < 3; round++) {
      EngineStore store = engine.open("a");
      CountDownLatch running = new CountDownLatch(2);
      List<Runnable> uses =
          List.of(
              () -> {
                store.write(rows(0, 200, 1000));
                store.sync();
                store.write(deletions(0, 100));
                store.sync();
                running.countDown();
              },
              () -> count(store),
              () -> {
                try (EngineStore.View view = store.view()) {
                  view.scan(key(0), END, (key, _) -> view.get(key) != null);
                }
              });
      try (var threads = Executors.newCachedThreadPool()) {
        var ends =
            uses.stream()
                .map(use ->
                    threads.submit(() -> {
                      while (true) {
                        use.run();
                      }
                    }))
                .toList();
        boolean ran = running.await(1, TimeUnit.MINUTES);
        store.close();
        assertThat(ran).isTrue();
        for (var end : ends) {
          assertThatThrownBy(end::get)
              .cause()
              .matches(e -> e instanceof EngineException found && !found.isDamage());
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"keys", "a range", "a large value"})
  void anIdleStoreFreesTheSpaceOf(String deleted) {
    EngineStore store = engine.open("a");
    store.write(rows(0, 1000, 100));
    store.write(deleted.equals("a large value") ? rows(1000, 1001, MIB) : rows(1000, 2000, 1100));
    store.sync();
    assertThat(store.diskBytes()).isGreaterThan(MIB);

    store.write(rows(0, 10, 100));
    switch (deleted) {
      case "keys" -> store.write(deletions(1000, 2000));
      case "a range" -> store.deleteRange(key(1000), END);
      default -> store.write(deletions(1000, 1001));
    }
    try (EngineStore.View _ = store.view()) {
      store.sync();
    }

    Await.value("the size on disk", store::diskBytes, bytes -> bytes < 200_000);
    assertThat(count(store)).isEqualTo(1000);
  }

  @Test
  @Tag("long")
  void manyStoresThatAreFilledWithoutASyncShareTheMemory() {
    List<EngineStore> stores = IntStream.range(0, 16).mapToObj(i -> engine.open("s" + i)).toList();
    for (int i = 0; i < 1500; i += 50) {
      List<Change> rows = rows(i, i + 50, 1000); // never enough for a store's own limit
      stores.forEach(store -> store.write(rows));
      assertThat(engine.memoryBytes()).isLessThanOrEqualTo(MEMORY);
    }

    assertThat(stores.stream().mapToLong(EngineStore::diskBytes).sum())
        .isGreaterThan(24_000_000 - MEMORY);
    assertThat(stores).allMatch(store -> count(store) == 1500);
  }

  @Test
  @Tag("long")
  void aLongScanLeavesTheCacheAloneAndGetsFillItToItsLimit() {
    List<Change> rows = save(rows(0, 5000, 4000));
    EngineStore store = engine.open("a");

    assertThat(count(store)).isEqualTo(rows.size());
    assertThat(engine.memoryBytes()).isLessThan(MIB);
    // Only some gets fill the cache, at random.
    for (int pass = 0; pass < 8; pass++) {
      assertThat(rows).allMatch(row -> store.get(row.key()) != null);
    }
    assertThat(engine.memoryBytes()).isBetween(MEMORY / 2L, (long) MEMORY);
  }

  @Test
  void theFormatIsPinnedAndThereIsNoLog() throws IOException {
    engine.open("a").write(rows(0, 10, 10));

    assertThat(Files.readString(files("a", "OPTIONS").getLast()))
        .contains("format_version=7", "partition_filters=true", "filter_policy=bloomfilter");
    assertThat(files("a", ".log")).allMatch(log -> log.toFile().length() == 0);
  }

  @Test
  void withoutTheJarItSaysWhatToAdd() throws Exception {
    URL[] onlyMemdi = {Engine.class.getProtectionDomain().getCodeSource().getLocation()};
    try (var loader = new URLClassLoader(onlyMemdi, ClassLoader.getPlatformClassLoader())) {
      Class<?> options = loader.loadClass(EngineOptions.class.getName());
      Object given = options.getConstructors()[0].newInstance(directory, MEMORY);
      var constructor = loader.loadClass(RocksEngine.class.getName()).getConstructor(options);

      assertThatThrownBy(() -> constructor.newInstance(given))
          .cause()
          .hasMessageContaining("needs the library org.rocksdb:rocksdbjni");
    }
  }

  private List<Change> save(List<Change> rows) {
    try (EngineStore store = engine.open("a")) {
      store.write(rows);
      store.sync();
    }
    return rows;
  }

  private List<Path> files(String store, String partOfName) throws IOException {
    try (Stream<Path> all = Files.list(directory.resolve(store))) {
      return all.filter(file -> file.getFileName().toString().contains(partOfName))
          .sorted()
          .toList();
    }
  }

  private static void assertDamage(ThrowingCallable call) {
    assertThatThrownBy(call).matches(e -> e instanceof EngineException found && found.isDamage());
  }
}
