package dev.memdi.node.storage;

import dev.memdi.command.scan.CursorNumbers;
import dev.memdi.config.Settings;
import dev.memdi.durable.Note;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.slf4j.LoggerFactory;

/**
 * Stores the counter of scan cursors, so that a restarted node issues no number again. The start
 * only reads, since a data directory that the cluster refuses must stay unchanged.
 */
public final class CursorCounter {
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(10);

  private CursorCounter() {}

  /** Continues after the stored count, or anywhere if there is none. Blocks. */
  public static void resume(
      ActorSystem<?> system, Settings settings, CursorNumbers numbers, long random) {
    long anywhere = random & Integer.MAX_VALUE;
    numbers.resume(anywhere, _ -> {});
    if (!settings.storesOnDisk()) {
      return;
    }
    try {
      Note note = new NodeStorage(system, settings).note("cursors");
      String stored = note.read();
      Executor blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
      Executor afterPause =
          task -> system.scheduler().scheduleOnce(RETRY_PAUSE, task, system.executionContext());
      // The gap varies, since the last process may have begun here too, and crashed before a write.
      long gap = anywhere % CursorNumbers.RESERVE;
      numbers.resume(
          stored.matches("[0-9]{1,18}") ? Long.parseLong(stored) + gap : anywhere,
          count -> blocking.execute(() -> write(note, count, numbers, afterPause)));
    } catch (IOException e) {
      warn(e);
    }
  }

  /** After a failure, the first cursor after the pause tries again. */
  static void write(Note note, long count, CursorNumbers numbers, Executor afterPause) {
    try {
      synchronized (note) {
        note.write(Long.toString(count));
      }
    } catch (IOException e) {
      warn(e);
      afterPause.execute(numbers::storeAgain);
    }
  }

  private static void warn(IOException e) {
    LoggerFactory.getLogger(CursorCounter.class)
        .warn("can't keep the counter of scan cursors: {}. Check the disk", e.toString());
  }
}
