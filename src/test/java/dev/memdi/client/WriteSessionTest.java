package dev.memdi.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.client.protocol.SessionTicket;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

class WriteSessionTest {
  private final WriteSession session = new WriteSession(new SessionTicket(-1, 2));

  @Test
  void floorIsTheOldestWriteWithoutAnOutcome() {
    TreeSet<Long> open = new TreeSet<>();
    Random random = new Random(1);
    long last = 0;
    for (int i = 0; i < 300_000; i++) { // several times around
      if (open.isEmpty() || (random.nextInt(3) > 0 && open.size() < 100)) {
        long number = session.take();
        assertThat(number).isEqualTo(last + 1);
        last = number;
        open.add(number);
      } else {
        Long ended = random.nextBoolean() ? open.first() : open.floor(last - random.nextInt(100));
        if (ended != null) {
          open.remove(ended);
          session.end(ended);
        }
      }
      assertThat(session.floor()).isEqualTo(open.isEmpty() ? last + 1 : open.first());
    }
  }

  @Test
  void noFurtherWriteHasANumberWhileOneIsMuchOlder() {
    for (int i = 1; i <= WriteSession.MAX; i++) {
      long number = session.take();
      assertThat(number).isEqualTo(i);
      if (number > 1) {
        session.end(number);
      }
    }
    assertThat(session.take()).isZero();
    session.end(1);
    assertThat(session.take()).isEqualTo(WriteSession.MAX + 1);
  }

  @Test
  void threadsNeverGetTheSameNumber() throws InterruptedException, ExecutionException {
    Set<Long> taken = ConcurrentHashMap.newKeySet();
    Set<Future<Boolean>> threads = new HashSet<>();
    try (ExecutorService pool = Executors.newFixedThreadPool(4)) {
      for (int i = 0; i < 4; i++) {
        threads.add(
            pool.submit(() -> {
              boolean sound = true;
              for (int j = 0; j < 100_000; j++) {
                long number = session.take();
                if (number > 0) { // else another thread has held its number for long
                  sound &= taken.add(number) && session.floor() <= number;
                  session.end(number);
                }
              }
              return sound;
            }));
      }
      for (Future<Boolean> thread : threads) {
        assertThat(thread.get()).isTrue();
      }
    }
    assertThat(session.floor()).isEqualTo(taken.size() + 1L);
  }
}
