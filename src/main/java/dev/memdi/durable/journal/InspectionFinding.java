package dev.memdi.durable.journal;

import dev.memdi.durable.journal.StoredEvent.StoredObject;
import java.util.List;

/** A finding of {@code Inspection}. Offsets are those before compression. */
public sealed interface InspectionFinding {
  /** A file of the journal; findings about its content follow. */
  record Segment(String file, long bytes, boolean compressed, boolean sealed, int records)
      implements InspectionFinding {}

  /**
   * A record with events of a persistence id, with their first and last sequence number.
   *
   * @param events the events; empty if not asked for, or if the record is damaged
   */
  record Events(
      String file,
      long offset,
      String id,
      long first,
      long last,
      int bytes,
      List<StoredEvent> events)
      implements InspectionFinding {
    public Events {
      events = List.copyOf(events);
    }
  }

  /** A record with the highest and the deleted sequence number of a persistence id. */
  record State(String file, long offset, String id, long highest, long deletedTo)
      implements InspectionFinding {}

  /** A record that only states that everything before an offset was synced. */
  record Mark(String file, long offset, long upTo) implements InspectionFinding {}

  /** A snapshot that was read to its end. */
  record Snapshot(
      String file, String id, long sequenceNr, int chunks, long bytes, StoredObject head)
      implements InspectionFinding {}

  /**
   * Leftovers that the next start removes, or that a node is writing at the moment. Neither damage
   * nor confirmed data.
   */
  record Unfinished(Damage where) implements InspectionFinding {}

  /** A file that is not part of a log, or has disappeared. */
  record Other(String file, String what) implements InspectionFinding {}

  /** Something is damaged or missing. */
  record Wrong(Damage damage) implements InspectionFinding {}
}
