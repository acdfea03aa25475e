import dev.memdi.KeyValues;
import dev.memdi.Lock;
import dev.memdi.MemdiClient;
import dev.memdi.RefusedException;
import dev.memdi.Texts;
import dev.memdi.UnknownOutcomeException;
import dev.memdi.Watch;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * An application that RollingUpgradeIT compiles and runs with the last release's Java client. Its
 * arguments are the addresses of the nodes. It writes to four keyspaces all the time, ends at the
 * first fault, and answers each line of its input with "done: ":
 *
 * <ul>
 *   <li>{@code work} waits for more writes in each keyspace.
 *   <li>{@code features KEYSPACE PREFIX} uses each feature once, with new keys. All nodes must be
 *       up.
 *   <li>{@code check} stops writing, and reads every acknowledged write.
 * </ul>
 */
final class ReleasedClient {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Duration HOUR = Duration.ofHours(1);
  private static final List<String> WITH_LEADERS = List.of("default", "orders");
  private static final List<String> LEADERLESS = List.of("presence", "carts");
  private static final int PROGRESS = 20;
  private static final int IN_FLIGHT = 64;

  /** Leaves most of the CPU to the nodes. */
  private static final Duration BETWEEN_WRITES = Duration.ofMillis(25);

  private static final Duration MAX_PAUSE = Duration.ofSeconds(3);

  private final List<String> nodes;
  private final MemdiClient client;
  private final List<Writer> writers = new ArrayList<>();
  private volatile boolean stopped;
  private volatile boolean awaited;

  private ReleasedClient(List<String> nodes) {
    this.nodes = nodes;
    this.client = MemdiClient.connect("memdi://" + String.join(",", nodes));
  }

  public static void main(String[] nodes) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((_, fault) -> {
      fault.printStackTrace();
      System.exit(1);
    });
    new ReleasedClient(List.of(nodes)).run();
    System.exit(0);
  }

  private void run() throws Exception {
    WITH_LEADERS.forEach(keyspace -> writers.add(new Writer(keyspace)));
    LEADERLESS.forEach(keyspace -> writers.add(new Writer(keyspace)));
    writers.forEach(writer -> writer.thread.start());
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      String[] words = line.split(" ");
      switch (words[0]) {
        case "work" -> work();
        case "features" -> features(words[1], words[2]);
        case "check" -> check();
        default -> throw new IllegalArgumentException(line);
      }
      System.out.println("done: " + line);
    }
  }

  private void work() throws InterruptedException {
    writers.forEach(writer -> writer.progress.drainPermits());
    awaited = true;
    writers.forEach(writer -> LockSupport.unpark(writer.thread));
    for (Writer writer : writers) {
      writer.progress.acquire(PROGRESS);
    }
    awaited = false;
  }

  private void check() throws InterruptedException {
    work();
    stopped = true;
    for (Writer writer : writers) {
      writer.thread.join();
      writer.check();
    }
  }

  private void features(String created, String prefix) throws InterruptedException {
    for (String keyspace : List.of("default", "orders", created)) {
      KeyValues store = client.keyspace(keyspace).within(PATIENCE);
      values(store, prefix);
      collections(store.texts(), store.texts(), prefix);
      watchAndLock(store.texts(), prefix);
    }
    leaderless(prefix);
  }

  /** A client stays with the node of its URL, so each node writes and the next one reads. */
  private void leaderless(String prefix) {
    for (int i = 0; i < nodes.size(); i++) {
      try (MemdiClient one = MemdiClient.connect("memdi://" + nodes.get(i));
          MemdiClient next = MemdiClient.connect("memdi://" + nodes.get((i + 1) % nodes.size()))) {
        for (String keyspace : LEADERLESS) {
          Texts writer = one.keyspace(keyspace).within(PATIENCE).with(Ack.ALL).texts();
          Texts reader = next.keyspace(keyspace).within(PATIENCE).texts();
          collections(writer, reader, prefix + i + "/");
          writer.increment(prefix + "nodes", 1);
          expect(keyspace, Optional.of("" + (i + 1)), reader.get(prefix + "nodes"));
        }
      }
    }
  }

  private static void values(KeyValues store, String prefix) {
    Texts texts = store.texts();
    String key = prefix + "value";
    expect(key, true, texts.setIfAbsent(key, "grüße"));
    expect(key, false, texts.compareAndSet(key, "other", "wrong"));
    expect(key, true, texts.compareAndSet(key, "grüße", "new"));
    expect(key, true, texts.expire(key, HOUR));
    expect(key, 0L, texts.ttl(key).orElseThrow().minusNanos(1).toHours());
    var copies = texts.quorumGet(key).awaitQuorum(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    expect(key, true, copies.orElseThrow().areMajority());
    var page = store.scan(Bytes.utf8(key), Optional.empty(), 10).toCompletableFuture().join();
    expect(key, List.of("new"), page.entries().stream().map(it -> it.value().utf8()).toList());
    expect(key, true, texts.delete(key));
    expect(key, Optional.empty(), texts.get(key));
  }

  private static void collections(Texts writer, Texts reader, String prefix) {
    String hash = prefix + "hash";
    writer.hashes().setAll(hash, Map.of("tea", "1", "milk", "2"));
    writer.hashes().increment(hash, "tea", 4);
    expect(hash, Map.of("tea", "5", "milk", "2"), reader.hashes().getAll(hash));
    String set = prefix + "set";
    writer.sets().addAll(set, List.of("a", "b", "c"));
    writer.sets().remove(set, "b");
    expect(set, Set.of("a", "c"), reader.sets().members(set));
  }

  private static void watchAndLock(Texts texts, String prefix) throws InterruptedException {
    String key = prefix + "watched";
    BlockingQueue<Object> seen = new LinkedBlockingQueue<>();
    try (Watch _ = texts.watch(key, seen::add, seen::add)) {
      texts.set(key, "changed");
      expect(key, new Texts.Change(key, Optional.of("changed")), seen.take());
    }
    String lock = prefix + "lock";
    try (Lock _ = texts.tryLock(lock, HOUR).orElseThrow()) {
      expect(lock, Optional.empty(), texts.tryLock(lock, HOUR));
    }
  }

  private static void expect(String what, Object expected, Object found) {
    if (!expected.equals(found)) {
      throw new AssertionError("%s: expected %s, found %s".formatted(what, expected, found));
    }
  }

  /** Writes new keys to one keyspace. With leaders, it also counts, and no write may fail. */
  private final class Writer {
    private final String keyspace;
    private final KeyValues store;
    private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
    private final Semaphore progress = new Semaphore(0);
    private final Thread thread = new Thread(this::run);

    Writer(String keyspace) {
      this.keyspace = keyspace;
      this.store = client.keyspace(keyspace).within(PATIENCE).with(Ack.DISK);
    }

    private void run() {
      for (long i = 1; !stopped; i++) {
        long begun = System.nanoTime();
        String key = "client/" + i;
        if (WITH_LEADERS.contains(keyspace)) {
          expect("the counter of " + keyspace, i, store.texts().increment("client/counter", 1));
        }
        if (write(key)) {
          acknowledged.add(key);
          progress.release();
        }
        pause(System.nanoTime() - begun);
      }
    }

    /** Slow nodes get longer pauses, or the writers would take all their time. */
    private void pause(long writeNanos) {
      boolean hurries = awaited && progress.availablePermits() < PROGRESS;
      long more = hurries ? 0 : Math.min(4 * writeNanos, MAX_PAUSE.toNanos());
      LockSupport.parkNanos(BETWEEN_WRITES.toNanos() + more);
    }

    /** The client does not retry a leaderless write whose node stops. */
    private boolean write(String key) {
      try {
        store.texts().set(key, key);
        return true;
      } catch (UnknownOutcomeException | RefusedException e) {
        if (WITH_LEADERS.contains(keyspace)) {
          throw e;
        }
        System.out.println(key + " in " + keyspace + ": " + e);
        return false;
      }
    }

    void check() {
      KeyValues reader = LEADERLESS.contains(keyspace) ? store.with(Consistency.QUORUM) : store;
      // A slow run has more keys and longer round trips, so reads are in flight together.
      List<String> keys = List.copyOf(acknowledged);
      for (int from = 0; from < keys.size(); from += IN_FLIGHT) {
        List<String> some = keys.subList(from, Math.min(from + IN_FLIGHT, keys.size()));
        try (var readers = Executors.newVirtualThreadPerTaskExecutor()) {
          some.stream()
              .map(key -> CompletableFuture.runAsync(() -> check(reader, key), readers))
              .toList()
              .forEach(CompletableFuture::join);
        }
      }
      System.out.println(keyspace + " has all " + acknowledged.size() + " acknowledged writes");
    }

    private void check(KeyValues reader, String key) {
      expect(key + " in " + keyspace, Optional.of(key), reader.texts().get(key));
    }
  }
}
