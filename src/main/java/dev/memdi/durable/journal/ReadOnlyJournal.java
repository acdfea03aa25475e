package dev.memdi.durable.journal;

import dev.memdi.durable.disk.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;

/** Reads a journal that no process writes to. It changes no file, and needs no actor. */
public final class ReadOnlyJournal implements Closeable {

  /** Visits events in order. */
  public interface Visitor {
    /** Returns whether to continue. */
    boolean visit(StoredEvent.StoredObject event) throws IOException;
  }

  private final SegmentCatalog catalog;
  private final ReplayCursor.SharedWindow window = new ReplayCursor.SharedWindow();

  public ReadOnlyJournal(Disk disk) throws IOException {
    this.catalog = JournalRecovery.read(disk);
  }

  /** The number of the last event of a persistence id; 0 if it never had one. */
  public long highest(String id) {
    return catalog.highest(id);
  }

  /** The number of its last deleted event. */
  public long deletedTo(String id) {
    return catalog.deletedTo(id);
  }

  /** The damage because of which some of its events may be missing. */
  public Optional<Damage> damage(String id) {
    return Optional.ofNullable(catalog.damage(id));
  }

  /**
   * Visits the events after that number, also deleted ones.
   *
   * @throws IOException at the first one that is damaged or missing
   */
  public void replay(String id, long after, Visitor visitor) throws IOException {
    ReplayPlan plan = ReplayPlan.of(id, after, Long.MAX_VALUE, catalog);
    try {
      ReplayCursor cursor = new ReplayCursor(plan, window);
      for (ReplayCursor.Found found = cursor.next(); found != null; found = cursor.next()) {
        for (StoredEvent event : StoredEvent.readAll(found.body().array())) {
          if (event.number() > after && !visitor.visit(event.payload())) {
            return;
          }
        }
      }
    } finally {
      plan.release();
    }
  }

  @Override
  public void close() throws IOException {
    catalog.close();
  }
}
