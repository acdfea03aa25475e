package dev.memdi.node.parts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Clock;
import dev.memdi.api.codec.MessageCopies;
import dev.memdi.config.Settings;
import dev.memdi.edge.http.data.ManualClock;
import dev.memdi.memory.Accounts;
import dev.memdi.memory.HeapGuard;
import dev.memdi.routing.ClientMemory;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The heap guard of a real node gets the readings of the JVM's collections. */
@Tag("cluster")
@SharesClusters
class HeapWatchTest {
  @SuppressWarnings("UnusedVariable") // so that the compiler keeps the allocation
  private static volatile byte[] garbage;

  /** One reading of a concurrent collection refuses no request yet. */
  private static HeapGuard nearlyFullGuard() {
    ActorSystem<?> system = SharedClusters.oneNode().node(0).system();
    HeapGuard guard =
        ClientMemory.of(system, Settings.from(system.settings().config())).account().guard();
    guard.collected(91, 100, false);
    return guard;
  }

  @Test
  void fullCollectionEndsTheNearlyFullState() {
    HeapGuard guard = nearlyFullGuard();
    System.gc();

    Await.that("a reading", () -> !guard.isNearlyFull());
  }

  @Test
  void youngCollectionEndsTheNearlyFullState() {
    HeapGuard guard = nearlyFullGuard();
    Await.that(
        "a reading",
        () -> {
          for (int i = 0; i < 1000; i++) {
            garbage = new byte[64 << 10];
          }
          return !guard.isNearlyFull();
        });
  }

  /** A node asks only with a concurrent collector, which the JVM of the tests lacks. */
  @Test
  void messageIsReceivedOnlyIfItsCopiesFitIntoTheHeap() {
    Clock backwards = // so that the watch rests, and starts no collection
        new Clock() {
          private long nanos;

          @Override
          public long nanos() {
            return nanos--;
          }

          @Override
          public long epochMillis() {
            return 0;
          }
        };
    HeapWatch watch = new HeapWatch(Accounts.ample().guard(), backwards, true);
    long share = Runtime.getRuntime().maxMemory() / (MessageCopies.AT_ONCE + 1);

    assertThat(watch.hasMemoryForCopies(1L << 20)).isTrue();
    assertThat(watch.hasMemoryForCopies(share + 1)).isFalse();
  }

  @Test
  void collectionIsDueOnlyIfTheHeapStaysNearlyFull() {
    ManualClock clock = new ManualClock();
    HeapWatch watch = new HeapWatch(Accounts.ample().guard(), clock, true);
    for (int cycle = 0; cycle < 3; cycle++) {
      clock.advance(Duration.ofMinutes(1));
      watch.measured(70, 100, false);
      for (int i = 0; i < 11; i++) {
        watch.measured(93, 100, false);
        assertThat(watch.isCollectionDue()).isFalse();
      }
    }

    watch.measured(93, 100, false);
    assertThat(watch.isCollectionDue()).isTrue();
  }

  @Test
  void otherCollectorsGetNoSuchDelay() {
    HeapWatch watch = new HeapWatch(Accounts.ample().guard(), new ManualClock(), false);
    for (int i = 0; i < 12; i++) {
      watch.measured(70, 100, false);
    }

    assertThat(watch.isCollectionDue()).isTrue();
  }

  @Test
  void collectionIsDueIfANearlyFullHeapHasNoneForLong() {
    ManualClock clock = new ManualClock();
    HeapWatch watch = new HeapWatch(Accounts.ample().guard(), clock, true);
    watch.measured(93, 100, true);
    clock.advance(Duration.ofMinutes(1));

    assertThat(watch.isCollectionDue()).isTrue();
  }
}
