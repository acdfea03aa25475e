package dev.memdi.store.search;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;

/** Stands in for another shard that works on a large document. */
public final class LargeDocuments {
  private LargeDocuments() {}

  /** Runs the task to its end, and returns whether it waited for the other shard. */
  public static boolean delays(Runnable task) throws InterruptedException {
    Thread thread;
    boolean waits;
    try (var permit = new LargeDocumentPermit()) {
      permit.reading(LargeDocumentPermit.LARGE_BYTES + 1);
      thread = Thread.ofPlatform().daemon().start(task);
      while (thread.isAlive() && thread.getState() != Thread.State.WAITING) {
        Thread.onSpinWait();
      }
      waits = thread.isAlive();
    }
    assertThat(thread.join(Duration.ofSeconds(30))).isTrue();
    return waits;
  }
}
