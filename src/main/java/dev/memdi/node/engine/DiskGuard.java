package dev.memdi.node.engine;

import dev.memdi.config.LiveSettings;
import dev.memdi.metrics.StatusBoard;
import dev.memdi.store.capacity.DataMemory;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.File;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Measures the free space of the engines' disk, from the node's first replica in an engine on. It
 * has its own thread, since a disk under load may block all threads that wait for it.
 */
public final class DiskGuard {
  /** The next measurement comes before a writer of this speed could reach the reserve. */
  private static final long BYTES_PER_MILLI = 2 << 20;

  private static final long MIN_MILLIS = 50;
  private static final long MAX_MILLIS = 1000;

  private DiskGuard() {}

  /** Also makes the replicas in engines known to the board, and registers the metrics. */
  public static void start(
      ActorSystem<?> system,
      LiveSettings live,
      StatusBoard board,
      NodeEngines engines,
      MeterRegistry meters) {
    String data = live.get().node().storage().data();
    if (live.get().node().holdsData() && !data.isEmpty()) {
      StorageMeters.registerDisk(new File(data), meters);
    }
    Thread thread =
        Thread.ofPlatform()
            .daemon()
            .name("memdi-disk-guard")
            .unstarted(() -> run(system, live, board, engines, new StorageMeters(meters)));
    AtomicBoolean started = new AtomicBoolean();
    engines.onStores((stores, shard) -> {
      board.memory().share(shard).storedIn(stores);
      if (!started.getAndSet(true)) {
        thread.start();
        var _ = system.getWhenTerminated().thenRun(thread::interrupt);
      }
    });
  }

  private static void run(
      ActorSystem<?> system,
      LiveSettings live,
      StatusBoard board,
      NodeEngines engines,
      StorageMeters meters) {
    File disk = new File(live.get().node().storage().data()); // reports 0 if it fails
    // below keep-free no snapshot is saved, so nothing would be flushed, not even a deletion
    long min = 2 * system.settings().config().getBytes("memdi-snapshot-store.keep-free");
    try {
      while (true) {
        long free = disk.getUsableSpace();
        long reserve = Math.max(min, live.get().engines().diskReserve().of(disk.getTotalSpace()));
        Duration pause = judge(board.memory(), free, reserve);
        board.measured(engines.memoryBytes(), free, reserve);
        meters.show(engines.statistics());
        Thread.sleep(pause);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the node has stopped
    }
  }

  /** Returns the time until the next measurement. The deltas count as written already. */
  static Duration judge(DataMemory memory, long free, long reserve) {
    long left = free - memory.deltaBytes() - reserve;
    memory.diskIsFull(left < 0);
    return Duration.ofMillis(Math.clamp(Math.abs(left / BYTES_PER_MILLI), MIN_MILLIS, MAX_MILLIS));
  }
}
