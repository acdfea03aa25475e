package dev.memdi.testkit;

import dev.memdi.engine.Engine;
import dev.memdi.engine.EngineException;
import dev.memdi.engine.EngineOptions;
import dev.memdi.engine.EngineReader;
import dev.memdi.engine.EngineStore;
import dev.memdi.engine.EngineStore.Change;
import java.io.BufferedReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a storage engine does what memdi relies on, by comparing it with a {@link TreeMap}. A
 * broken rule is an {@link AssertionError}, so any test framework can run it.
 *
 * <p>It can't cut the power or damage a file. Test those with what you know of the engine's files.
 */
public final class EngineContract {
  private static final String STORE = "Store_1-a.0f";
  private static final byte[] KEY_BYTES = {0, 1, 'a', 127, -128, -1};
  private static final byte[] FIRST = {0};

  /** After the random keys, so that they leave it alone. */
  private static final byte[] LAST = {-1, -1, -1, -1, -1};

  private static final byte[] END = Arrays.copyOf(LAST, LAST.length + 1);
  private static final int KILLED_AFTER_ROUND = 5;

  private final Class<? extends Engine> type;
  private final Path directory;
  private final Random random = new Random(1);
  private final NavigableMap<byte[], byte[]> expected = new TreeMap<>(Arrays::compareUnsigned);

  private EngineContract(Class<? extends Engine> type, Path directory) {
    this.type = type;
    this.directory = directory;
  }

  /** Runs all checks. They leave up to 100 MB below {@code directory}, which must exist. */
  public static void check(Class<? extends Engine> type, Path directory) throws Exception {
    checkInThisJvm(type, directory);
    new EngineContract(type, Files.createTempDirectory(directory, "killed")).checkKill();
  }

  /** Like {@link #check}, but without the child process that is killed while it writes. */
  public static void checkInThisJvm(Class<? extends Engine> type, Path directory) throws Exception {
    var contract = new EngineContract(type, Files.createTempDirectory(directory, "engine"));
    try (Engine engine = contract.start();
        EngineStore store = engine.open(STORE)) {
      contract.checkWrites(store);
      contract.checkViews(store);
      contract.checkLargeRows(store);
      store.sync();
    }
    try (Engine engine = contract.start()) {
      contract.checkNames(engine);
      contract.checkClose(engine.open(STORE));
    }
    EngineStore store;
    try (Engine engine = contract.start()) {
      store = engine.open(STORE);
    }
    requireClosed(() -> store.get(LAST), "get on a store of a closed engine");
  }

  private Engine start() throws ReflectiveOperationException {
    var options = new EngineOptions(directory, 64 << 20);
    return type.getConstructor(EngineOptions.class).newInstance(options);
  }

  private void checkWrites(EngineStore store) {
    write(store, List.of(new Change(FIRST, new byte[0]), new Change(LAST, LAST)));
    for (int round = 0; round < 20; round++) {
      compare(store, expected, "after writes");
      change(store);
    }
    RuntimeException thrown = new IllegalStateException("thrown by a visitor");
    RuntimeException caught =
        failureOf(() ->
            store.scan(
                FIRST,
                END,
                (_, _) -> {
                  throw thrown;
                }));
    require(thrown.equals(caught), "a scan does not pass on its visitor's exception");
  }

  private void checkViews(EngineStore store) throws InterruptedException {
    try (EngineStore.View view = store.view();
        var threads = Executors.newFixedThreadPool(4)) {
      NavigableMap<byte[], byte[]> then = new TreeMap<>(expected);
      List<Future<?>> readers = new ArrayList<>();
      for (int round = 0; round < 10; round++) {
        readers.add(threads.submit(() -> compare(view, then, "in a view")));
        readers.add(threads.submit(() -> readLast(store)));
        change(store);
      }
      for (Future<?> reader : readers) {
        reader.get();
      }
      compare(view, then, "in a view");
    } catch (ExecutionException e) {
      throw new AssertionError("beside other threads: " + e.getCause(), e);
    }
  }

  private static void readLast(EngineStore store) {
    for (int i = 0; i < 100; i++) {
      try (EngineStore.View view = store.view()) {
        require(store.get(LAST) != null && view.get(LAST) != null, "a key is missing");
      }
    }
  }

  private void checkLargeRows(EngineStore store) {
    byte[] longKey = Arrays.copyOf(new byte[] {2}, 70_000);
    write(store, List.of(new Change(longKey, LAST), new Change(new byte[] {3}, bytes(16 << 20))));
    compare(store, expected, "with a long key and a large value");
  }

  private void checkNames(Engine engine) {
    require(engine.names().equals(List.of(STORE)), "names() lacks a closed store, or has more");
    String other = STORE + "0".repeat(128 - STORE.length());
    for (int i = 0; i < 2; i++) {
      try (EngineStore store = engine.open(other)) {
        require(store.get(LAST) == null, "a new store has keys of another or a deleted one");
        require(engine.names().contains(other), "names() lacks an open store");
        store.write(List.of(new Change(LAST, FIRST)));
        store.sync();
      }
      engine.delete(other);
      engine.delete(other);
      require(engine.names().equals(List.of(STORE)), "names() is wrong after delete()");
    }
  }

  private void checkClose(EngineStore store) throws InterruptedException {
    compare(store, expected, "after sync() and reopening");
    EngineStore.View view = store.view();
    EngineStore.View released = store.view();
    released.close();
    released.close();
    requireClosed(() -> released.get(LAST), "get on a closed view");
    Thread closer = new Thread(store::close);
    List<byte[]> seen = new ArrayList<>();
    EngineReader.Visitor closing =
        (key, _) -> {
          if (seen.isEmpty()) {
            closer.start();
          }
          return seen.add(key);
        };
    RuntimeException failure = failureOf(() -> view.scan(FIRST, END, closing));
    require(
        failure instanceof EngineException || seen.size() == expected.size(),
        "close() ends a scan without an EngineException");
    closer.join();
    requireClosed(() -> store.get(LAST), "get on a closed store");
    requireClosed(() -> store.scan(FIRST, END, (_, _) -> true), "scan on a closed store");
    requireClosed(
        () -> store.scanBackward(FIRST, END, (_, _) -> true), "scanBackward on a closed store");
    requireClosed(() -> store.write(List.of(new Change(LAST, null))), "write on a closed store");
    requireClosed(() -> store.deleteRange(FIRST, END), "deleteRange on a closed store");
    requireClosed(store::sync, "sync on a closed store");
    requireClosed(store::view, "view on a closed store");
    requireClosed(() -> view.get(LAST), "get on a view of a closed store");
    require(store.diskBytes() >= 0, "diskBytes() is negative");
    view.close();
    store.close();
  }

  private void checkKill() throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var command = new ProcessBuilder(java, Child.class.getName(), type.getName(), "" + directory);
    command.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    Process child = command.redirectErrorStream(true).start();
    CompletableFuture.delayedExecutor(2, TimeUnit.MINUTES, Thread::startVirtualThread)
        .execute(child::destroyForcibly);
    try (BufferedReader output = child.inputReader()) {
      List<String> lines = new ArrayList<>();
      boolean synced =
          output.lines().peek(lines::add).anyMatch(("synced " + KILLED_AFTER_ROUND)::equals);
      child.destroyForcibly().waitFor();
      require(synced, "the child process has failed:\n" + String.join("\n", lines));
    }
    try (Engine engine = start();
        EngineStore store = engine.open(STORE)) {
      for (Change change : Child.round(0)) {
        byte[] value = store.get(change.key());
        require(
            change.key()[0] < KILLED_AFTER_ROUND
                ? value == null
                : value != null && value[0] >= KILLED_AFTER_ROUND,
            "a kill loses a synced write");
      }
    }
  }

  /** Each round until the kill deletes one more key. All set the others to their number. */
  static final class Child {
    static void main(String[] args) throws Exception {
      var type = Class.forName(args[0]).asSubclass(Engine.class);
      EngineStore store = new EngineContract(type, Path.of(args[1])).start().open(STORE);
      for (int round = 0; round < 100; round++) {
        store.write(round(round));
        store.sync();
        System.out.println("synced " + round);
      }
      Runtime.getRuntime().halt(0);
    }

    static List<Change> round(int n) {
      byte[] value = Arrays.copyOf(new byte[] {(byte) n}, 2000);
      return IntStream.range(0, 128)
          .mapToObj(key ->
              new Change(
                  new byte[] {(byte) key}, key < Math.min(n, KILLED_AFTER_ROUND) ? null : value))
          .toList();
    }
  }

  private void change(EngineStore store) {
    NavigableMap<byte[], Change> changes = new TreeMap<>(Arrays::compareUnsigned);
    for (int i = 0; i < 100; i++) {
      byte[] key = key(random);
      changes.put(key, new Change(key, i % 4 == 0 ? null : bytes(random.nextInt(4) * 200)));
    }
    write(store, List.copyOf(changes.values()));
    byte[] from = key(random);
    byte[] to = expected.tailMap(from).keySet().stream().skip(9).findFirst().orElse(LAST);
    store.deleteRange(from, to);
    expected.subMap(from, to).clear();
    if (random.nextInt(4) == 0) {
      store.sync();
    }
  }

  private void write(EngineStore store, List<Change> changes) {
    store.write(changes);
    changes.forEach(change -> expected.compute(change.key(), (_, _) -> change.value()));
  }

  private static void compare(EngineReader reader, NavigableMap<byte[], byte[]> rows, String when) {
    Random random = new Random(rows.size());
    compareScan(reader, rows, FIRST, END, Integer.MAX_VALUE, when);
    for (int i = 0; i < 20; i++) {
      byte[] key = key(random);
      require(Arrays.equals(reader.get(key), rows.get(key)), "get is wrong " + when);
      byte[] to = rows.tailMap(key).keySet().stream().skip(i % 5).findFirst().orElse(END);
      compareScan(reader, rows, key, to, 1 + i % 7, when);
    }
  }

  /** The visitor also reads each key, as memdi's visitors may. */
  private static void compareScan(
      EngineReader reader,
      NavigableMap<byte[], byte[]> rows,
      byte[] from,
      byte[] to,
      int max,
      String when) {
    var range = rows.subMap(from, true, to, false);
    for (boolean backward : List.of(false, true)) {
      String how = backward ? when + ", backward" : when;
      var left =
          (backward ? range.descendingMap() : range).entrySet().stream().limit(max).iterator();
      int[] visits = {0};
      EngineReader.Visitor visitor =
          (key, value) -> {
            require(left.hasNext(), "a scan goes past its end, or its visitor's stop, " + how);
            var row = left.next();
            require(
                Arrays.equals(key, row.getKey()) && Arrays.equals(value, row.getValue()),
                "a scan has a wrong row "
                    + how
                    + ", at key "
                    + HexFormat.of().formatHex(row.getKey()));
            require(Arrays.equals(reader.get(key), value), "get is wrong " + how);
            reader.scan(key, END, (_, _) -> false);
            return ++visits[0] < max;
          };
      if (backward) {
        reader.scanBackward(from, to, visitor);
      } else {
        reader.scan(from, to, visitor);
      }
      require(!left.hasNext(), "a scan ends early " + how);
    }
  }

  private static byte[] key(Random random) {
    byte[] key = new byte[1 + random.nextInt(4)];
    for (int i = 0; i < key.length; i++) {
      key[i] = KEY_BYTES[random.nextInt(KEY_BYTES.length)];
    }
    return key;
  }

  private byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  private static @Nullable RuntimeException failureOf(Runnable call) {
    try {
      call.run();
      return null;
    } catch (RuntimeException e) {
      return e;
    }
  }

  private static void requireClosed(Runnable call, String what) {
    require(
        failureOf(call) instanceof EngineException e && !e.isDamage(),
        what + " must throw EngineException.failure");
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new AssertionError(otherwise);
    }
  }
}
