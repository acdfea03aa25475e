package dev.memdi.durable.journal;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Decides whether a request may be written, and how much space it needs. */
final class WriteChecks {
  private final Supplier<SegmentCatalog> catalog;

  WriteChecks(Supplier<SegmentCatalog> catalog) {
    this.catalog = catalog;
  }

  /** The bytes that a request will append; 0 if it will be refused. */
  long needed(JournalRequest request) {
    return switch (request) {
      case JournalRequest.Write write when refusal(write) == null -> write.bytes();
      case JournalRequest.Delete delete when refusal(delete) == null -> stateBytes(delete.id());
      case JournalRequest.Drop drop -> carried(drop.segment());
      default -> 0;
    };
  }

  private long carried(Segment segment) {
    return catalog.get().toCarry(segment).stream().mapToLong(WriteChecks::stateBytes).sum();
  }

  private static long stateBytes(String id) {
    return 3L * id.length() + Frames.OVERHEAD;
  }

  @Nullable IOException refusal(JournalRequest.Write write) {
    long highest = -1;
    for (EncodedEvents events : write.events()) {
      IOException refusal = refusal(events.id());
      if (refusal != null) {
        return refusal;
      }
      if (catalog.get().isSevered(events.id())) {
        return new IOException(
            "events of %s before number %d were lost or rejected: it has to recover first"
                .formatted(events.id(), events.first()));
      }
      highest = Math.max(highest, catalog.get().highest(events.id()));
      if (events.first() <= highest) {
        return new IOException(
            "event %d of %s exists already, up to %d: does it have two writers?"
                .formatted(events.first(), events.id(), highest));
      }
      highest = events.last();
    }
    return null;
  }

  /** Deleting everything means discarding the log, so that is allowed for a damaged one too. */
  @Nullable IOException refusal(JournalRequest.Delete delete) {
    return delete.to() == Long.MAX_VALUE ? null : refusal(delete.id());
  }

  @Nullable IOException refusal(String id) {
    Damage damage = catalog.get().damage(id);
    return damage == null ? null : new JournalDamagedException(id, damage);
  }

  /** A segment without live events that is worth dropping. */
  Optional<Segment> dropNext() {
    return catalog.get().segments().stream()
        .filter(segment -> segment.live() == null)
        .filter(catalog.get()::isDead)
        .filter(this::isWorthDropping)
        .findFirst();
  }

  /** Dropping a segment gains nothing if its states have to be copied again and again. */
  private boolean isWorthDropping(Segment segment) {
    return 2 * carried(segment) < segment.dataEnd() - SegmentHeader.BYTES + Frames.OVERHEAD;
  }
}
