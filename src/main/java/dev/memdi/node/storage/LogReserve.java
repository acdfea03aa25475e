package dev.memdi.node.storage;

import dev.memdi.config.DurableFile;
import dev.memdi.config.NodeSettings;
import dev.memdi.durable.disk.JournalDirectory;
import dev.memdi.store.capacity.DataMemory;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a file of zeros beside the journal, and reports a full disk. The journal then deletes the
 * file, and still has space for votes and the first entry of a term, without which no leader could
 * answer reads. Space that is merely left free would not do: another process may take it.
 */
public final class LogReserve {
  private static final Logger LOG = LoggerFactory.getLogger(LogReserve.class);

  private final File file;
  private final long segment;
  private final long bytes;
  private final DataMemory memory;
  private boolean isFull;

  LogReserve(File directory, long segment, DataMemory memory) {
    this.file = new File(directory, JournalDirectory.RESERVE);
    this.segment = segment;
    this.bytes = segment * 5 / 2; // two segments, their indexes, and the node's small files
    this.memory = memory;
  }

  /** Watches the journal's disk on its own thread, since the disk may block it. */
  public static void start(ActorSystem<?> system, NodeSettings node, DataMemory memory) {
    var storage = node.storage();
    if (!node.holdsData() || storage.data().isEmpty() || !storage.hasEmbeddedJournal()) {
      return;
    }
    var journal = system.settings().config().getConfig("memdi-journal");
    File directory = new File(journal.getString("directory"));
    var reserve = new LogReserve(directory, journal.getBytes("segment-bytes"), memory);
    Thread thread = Thread.ofPlatform().daemon().name("memdi-log-reserve").start(reserve::watch);
    var _ = system.getWhenTerminated().thenRun(thread::interrupt);
  }

  private void watch() {
    File disk = file.getParentFile();
    try {
      while (true) {
        long free = disk.getUsableSpace(); // also 0 if the directory is missing
        Thread.sleep(disk.getTotalSpace() == 0 ? Duration.ofSeconds(1) : judge(free));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the node has stopped
    }
  }

  /** Returns the time until the next measurement: before a writer of 2 GB/s takes what is left. */
  Duration judge(long free) {
    long left = free + file.length() - bytes - (isFull ? 5 : 3) * segment / 2;
    if ((left < 0) != isFull) {
      isFull = !isFull;
      LOG.warn("the disk of {} {}", file.getParent(), isFull ? "is full" : "has space again");
    }
    memory.logIsFull(isFull, segment / 4);
    if (!isFull && file.length() != bytes) {
      create();
    }
    return Duration.ofMillis(Math.clamp(Math.abs(left) >> 21, 50, 1000));
  }

  private void create() {
    byte[] zeros = new byte[32 << 10];
    try (OutputStream out = Files.newOutputStream(file.toPath())) {
      DurableFile.makePrivate(file.toPath());
      for (long left = bytes; left > 0; left -= zeros.length) {
        out.write(zeros, 0, (int) Math.min(left, zeros.length));
      }
    } catch (IOException e) {
      LOG.debug("can't create {}", file, e); // the journal reports a disk that fails
      var _ = file.delete();
    }
  }
}
