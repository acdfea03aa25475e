package dev.memdi.durable.snapshot;

import java.util.Locale;

/**
 * Progress of saving or loading a snapshot. Logged and published on the actor system's event
 * stream, at each tenth of each phase.
 *
 * @param percent of this phase: 10, 20, … 100
 * @param bytes of the file processed so far in this phase
 */
public record SnapshotProgress(
    Phase phase, String persistenceId, long sequenceNr, int percent, long bytes) {
  /** The phases of saving and loading. */
  public enum Phase {
    SAVING,
    VERIFYING,
    LOADING
  }

  @Override
  public String toString() {
    return "%s the snapshot of %s at %d: %d %%, %.1f MB"
        .formatted(
            phase.name().toLowerCase(Locale.ROOT), persistenceId, sequenceNr, percent, bytes / 1e6);
  }

  /** Reports progress once for each tenth. */
  static final class Tenths {
    private final SnapshotListener listener;
    private final Phase phase;
    private final String persistenceId;
    private final long sequenceNr;
    private long reported;

    Tenths(SnapshotListener listener, Phase phase, String persistenceId, long sequenceNr) {
      this.listener = listener;
      this.phase = phase;
      this.persistenceId = persistenceId;
      this.sequenceNr = sequenceNr;
    }

    void at(long done, long total, long bytes) {
      long tenths = total <= 0 ? 10 : (long) (10.0 * done / total);
      if (tenths > reported) {
        reported = tenths;
        listener.progress(
            new SnapshotProgress(phase, persistenceId, sequenceNr, (int) tenths * 10, bytes));
      }
    }
  }
}
