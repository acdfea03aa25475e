import dev.memdi.MemdiClient;
import dev.memdi.Texts;
import dev.memdi.Watch;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * An application that is idle while its cluster reshards, so its map gets stale. For each line of
 * its input it checks a new watch, and then prints the line.
 */
final class ReleasedWatches {
  public static void main(String[] node) throws Exception {
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try (MemdiClient old = MemdiClient.connect("memdi://" + node[0])) {
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        check(old.keyValues().texts(), "old " + line);
        try (MemdiClient fresh = MemdiClient.connect("memdi://" + node[0])) {
          check(fresh.keyValues().texts(), "fresh " + line);
        }
        System.out.println(line);
      }
    }
  }

  private static void check(Texts texts, String prefix) throws InterruptedException {
    BlockingQueue<Object> seen = new LinkedBlockingQueue<>();
    try (Watch _ = texts.watch(prefix, seen::add, seen::add)) {
      for (int i = 0; i < 40; i++) {
        texts.increment(prefix + i, 1);
        Object next = seen.poll(1, TimeUnit.MINUTES);
        if (!new Texts.Change(prefix + i, Optional.of("1")).equals(next)) {
          throw new AssertionError("expected " + prefix + i + ", found " + next);
        }
      }
    }
    texts.quorumGet(prefix + 0).awaitAll(1, TimeUnit.MINUTES).orElseThrow();
  }
}
