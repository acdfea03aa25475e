import dev.memdi.MemdiClient;
import dev.memdi.Texts;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;

/// Callers that share one client in Java, each in a thread, and wait for each answer before they ask again. It
/// stays up between measurements, so that its own code is warm.
///
///     java -cp CLASSPATH bench/peers/Callers.java memdi|lettuce HOST:PORT virtual|platform
///
/// On standard input a line `set|get CALLERS SECONDS PREFIX`; on standard output a line of JSON for each: operations
/// per second, and the median and 99th percentile in ms. Values have 100 bytes, and there are 10,000 keys.
class Callers {
  static final int KEYS = 10_000;
  static final String VALUE = "v".repeat(100);

  interface Store {
    void set(String key);

    void get(String key);
  }

  public static void main(String[] args) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((_, failure) -> { // or the run would wait for that caller
      System.out.println("{\"error\": \"" + failure.toString().replaceAll("[\"\\\\\\s]", " ") + "\"}");
      System.exit(1);
    });
    Thread.Builder threads = args[2].equals("virtual") ? Thread.ofVirtual() : Thread.ofPlatform();
    Store store = args[0].equals("memdi") ? memdi(args[1]) : lettuce(args[1]);
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in));
    System.out.println("ready");
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      String[] words = line.split(" ");
      System.out.println(
          run(
              threads,
              store,
              words[0].equals("set"),
              Integer.parseInt(words[1]),
              Integer.parseInt(words[2]),
              words[3]));
    }
    System.exit(0);
  }

  static Store memdi(String address) {
    Texts texts = MemdiClient.connect("memdi://" + address).keyValues().texts();
    return new Store() {
      @Override
      public void set(String key) {
        texts.set(key, VALUE);
      }

      @Override
      public void get(String key) {
        texts.get(key);
      }
    };
  }

  static Store lettuce(String address) {
    RedisCommands<String, String> commands =
        RedisClient.create("redis://" + address).connect().sync();
    return new Store() {
      @Override
      public void set(String key) {
        commands.set(key, VALUE);
      }

      @Override
      public void get(String key) {
        commands.get(key);
      }
    };
  }

  static String run(
      Thread.Builder threads, Store store, boolean set, int callers, int seconds, String prefix)
      throws Exception {
    long begun = System.nanoTime();
    long end = begun + seconds * 1_000_000_000L;
    long[][] times = new long[callers][];
    CountDownLatch running = new CountDownLatch(callers);
    for (int i = 0; i < callers; i++) {
      int caller = i;
      threads.start(() -> {
        long[] own = new long[1 << 10];
        int count = 0;
        for (long now = System.nanoTime(); now < end; ) {
          String key = prefix + ThreadLocalRandom.current().nextInt(KEYS);
          if (set) {
            store.set(key);
          } else {
            store.get(key);
          }
          long then = System.nanoTime();
          own = count == own.length ? Arrays.copyOf(own, 2 * count) : own;
          own[count++] = then - now;
          now = then;
        }
        times[caller] = Arrays.copyOf(own, count);
        running.countDown();
      });
    }
    running.await();
    double took = (System.nanoTime() - begun) / 1e9;
    long[] all = Arrays.stream(times).flatMapToLong(Arrays::stream).sorted().toArray();
    return String.format(
        Locale.ROOT,
        "{\"per_second\": %.0f, \"p50_ms\": %.3f, \"p99_ms\": %.3f, \"requests\": %d}",
        all.length / took,
        all[all.length / 2] / 1e6,
        all[(int) (all.length * 0.99)] / 1e6,
        all.length);
  }
}
