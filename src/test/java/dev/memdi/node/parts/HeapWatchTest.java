package dev.memdi.node.parts;

import dev.memdi.config.Settings;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.memory.HeapGuard;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The heap guard of a real node gets the readings of the JVM's collections. */
@Tag("cluster")
@SharesClusters
class HeapWatchTest {
  @SuppressWarnings("UnusedVariable") // so that the compiler keeps the allocation
  private static volatile byte[] garbage;

  private HeapGuard guard;

  /** One reading of a concurrent collection refuses no request yet. */
  @BeforeEach
  void pretendThatTheHeapIsFull() {
    ActorSystem<?> system = SharedClusters.oneNode().node(0).system();
    guard = ClientMemory.of(system, Settings.from(system.settings().config())).guard();
    guard.collected(91, 100, false);
  }

  @Test
  void fullCollectionEndsTheNearlyFullState() {
    System.gc();

    Await.that("a reading", () -> !guard.isNearlyFull());
  }

  @Test
  void youngCollectionEndsTheNearlyFullState() {
    Await.that(
        "a reading",
        () -> {
          for (int i = 0; i < 1000; i++) {
            garbage = new byte[64 << 10];
          }
          return !guard.isNearlyFull();
        });
  }
}
