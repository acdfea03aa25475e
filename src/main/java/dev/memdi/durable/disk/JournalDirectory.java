package dev.memdi.durable.disk;

import dev.memdi.config.PerSystem;
import dev.memdi.durable.compression.Zstandard;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.dispatch.Dispatchers;

/**
 * A data directory that the journal and the snapshot store of an actor system share. It is opened
 * once, and closed when all actors of the system have stopped. File names of the journal start with
 * {@value #JOURNAL}, those of the snapshot store with {@value #SNAPSHOT}; neither touches the
 * other's files.
 */
public final class JournalDirectory {
  /** A file without content, which the journal deletes when it needs the space. */
  public static final String RESERVE = "reserve";

  static final String JOURNAL = "journal-";
  static final String SNAPSHOT = "snapshot-";

  private static final PerSystem<Directories> DIRECTORIES = new PerSystem<>(Directories::new);

  private JournalDirectory() {}

  /**
   * The files of that directory in this actor system; the first call opens it. The result is
   * thread-safe, as long as each file is used by one thread.
   *
   * @throws IOException if it can't be used, for example because another process has it open; the
   *     next call tries again
   */
  public static Disk open(ActorSystem system, Path path) throws IOException {
    return DIRECTORIES.of(system).open(path.toAbsolutePath().normalize());
  }

  /** Whether a file of that name belongs to the journal. */
  public static boolean isOfJournal(String file) {
    return file.startsWith(JOURNAL);
  }

  /** Whether a file of that name belongs to the snapshot store. */
  public static boolean isOfSnapshots(String file) {
    return file.startsWith(SNAPSHOT);
  }

  private static final class Directories {
    private final ActorSystem system;
    private final Map<Path, Disk> open = new TreeMap<>();

    Directories(ActorSystem system) {
      this.system = system;
      system.registerOnTermination(this::close);
    }

    synchronized Disk open(Path path) throws IOException {
      Disk known = open.get(path);
      if (known != null) {
        return known;
      }
      DiskSetup.Opener opener = DiskSetup.of(system).map(DiskSetup::opener).orElse(this::openFiles);
      Disk opened = new SharedDisk(opener.open(path), this::afterPause);
      open.put(path, opened);
      return opened;
    }

    private void afterPause(Runnable step) {
      var blocking = system.dispatchers().lookup(Dispatchers.DefaultBlockingDispatcherId());
      var _ = system.scheduler().scheduleOnce(Duration.ofMillis(5), step, blocking);
    }

    private Disk openFiles(Path path) throws IOException {
      Disk disk = FileDisk.open(path);
      Optional<String> missing = Zstandard.load(path);
      if (missing.isPresent()) {
        String why = "zstd can't be loaded (" + missing.get() + ")";
        if (disk.list().stream().anyMatch(SegmentName::isPacked)) {
          disk.close();
          throw new IOException(path + " holds compressed files, and " + why);
        }
        system.log().warning("{}: new files in {} are not compressed", why, path);
      }
      return disk;
    }

    private synchronized void close() {
      for (Disk disk : open.values()) {
        try {
          disk.close();
        } catch (IOException e) {
          throw new UncheckedIOException("can't close " + disk.place(), e);
        }
      }
      open.clear();
    }
  }
}
