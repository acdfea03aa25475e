package dev.memdi.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.KeyValues;
import dev.memdi.Lock;
import dev.memdi.MemdiClient;
import dev.memdi.Texts;
import dev.memdi.api.Key;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
@SharesClusters
class LockTest {
  private static final Duration LEASE = Duration.ofSeconds(30);

  private static ClientCluster cluster;
  private static MemdiClient client;
  private static Texts store;

  @BeforeAll
  static void start() {
    cluster = SharedClusters.threeNodes();
    client = cluster.client();
    store = client.keyValues().texts();
  }

  @AfterAll
  static void stop() {
    client.close();
  }

  @Test
  void oneHolderAtATimeHasTheLockAndAHigherFence() throws Exception {
    AtomicInteger holders = new AtomicInteger();
    List<Long> fences = new ArrayList<>(); // the lock guards it
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> all = new ArrayList<>();
      for (int i = 0; i < 10; i++) {
        KeyValues each = i % 2 == 0 ? client.keyValues() : cluster.nodes().keyValues(i % 3);
        all.add(
            threads.submit(() -> {
              try (Lock lock = each.texts().lock("contended", LEASE)) {
                assertThat(holders.incrementAndGet()).isOne();
                assertThat(lock.isHeld()).isTrue();
                fences.add(lock.fence());
                holders.decrementAndGet();
              }
            }));
      }
      for (Future<?> one : all) {
        one.get(60, TimeUnit.SECONDS);
      }
    }
    assertThat(fences).hasSize(10).isSorted().doesNotHaveDuplicates();
  }

  @Test
  @Tag("long")
  void lockIsRenewedUntilItIsClosed() {
    Key key = Key.utf8("renewed");
    KeyValues node = cluster.nodes().keyValues(0);
    try (Lock lock = store.lock("renewed", Duration.ofSeconds(6))) {
      long first = lock.fence();
      Await.that(
          "the lock is renewed",
          () ->
              node.get(key).toCompletableFuture().join().orElseThrow().revision().index() != first);
      assertThat(lock.fence()).isEqualTo(first);
      assertThat(store.tryLock("renewed", LEASE)).isEmpty();
    }
    assertThat(store.get("renewed")).isEmpty();
  }

  @Test
  @Tag("long")
  void holderNoticesThatItsLockIsGone() {
    Lock next;
    try (Lock lock = store.lock("lost", Duration.ofSeconds(6))) {
      assertThat(store.delete("lost")).isTrue();
      Await.that(
          "the holder notices",
          () -> {
            assertThat(store.get("lost")).isEmpty();
            return !lock.isHeld();
          });
      next = store.lock("lost", LEASE);
      assertThat(next.fence()).isGreaterThan(lock.fence());
    }
    try (next) {
      assertThat(next.isHeld()).isTrue();
      assertThat(store.get("lost")).as("only its holder frees a lock").isPresent();
    }
  }

  @Test
  void leaseIsLongEnoughForAFailover() {
    assertThatThrownBy(() -> store.lock("short", Duration.ofMillis(999)))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
