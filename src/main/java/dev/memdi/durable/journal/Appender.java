package dev.memdi.durable.journal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/** Appends to the active segment, and starts the next one when that is full. */
final class Appender {
  private final SegmentFiles files;
  private final SegmentedLog.Limits limits;
  private final Supplier<SegmentCatalog> catalog;
  private final List<RecordHeader> states = new ArrayList<>();

  private @Nullable ActiveSegment active;
  // not trusted any more, and still to be truncated
  private @Nullable ActiveSegment broken;
  private long unforcedBytes;
  private long markedUpTo;

  Appender(SegmentFiles files, SegmentedLog.Limits limits, Supplier<SegmentCatalog> catalog) {
    this.files = files;
    this.limits = limits;
    this.catalog = catalog;
  }

  @Nullable ActiveSegment active() {
    return active;
  }

  boolean isBroken() {
    return broken != null;
  }

  boolean hasCapacityFor(long bytes) {
    long erased = catalog.get().erasesTo;
    return active != null && active.hasCapacityFor(bytes) && active.segment().number() > erased;
  }

  /** Bytes that were confirmed but are not synced yet. */
  long unforcedBytes() {
    return unforcedBytes;
  }

  /** The bytes that a request will append; 0 if it will be refused. */
  long needed(JournalRequest request) {
    return switch (request) {
      case JournalRequest.Write write when refusal(write) == null -> write.bytes();
      case JournalRequest.Delete delete when refusal(delete) == null ->
          SegmentCatalog.stateBytes(delete.id());
      case JournalRequest.Drop drop -> catalog.get().carried(drop.segment());
      case JournalRequest.Erase _ -> 1;
      default -> 0;
    };
  }

  private @Nullable IOException refusal(JournalRequest.Write write) {
    long highest = -1;
    for (EventsCodec.Encoded events : write.events()) {
      IOException refusal = catalog.get().refusal(events.id());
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
  private @Nullable IOException refusal(JournalRequest.Delete delete) {
    return delete.to() == Long.MAX_VALUE ? null : catalog.get().refusal(delete.id());
  }

  /** Returns whether the events were appended. If not, the request has its answer. */
  boolean write(JournalRequest.Write write) throws IOException {
    IOException refusal = refusal(write);
    ActiveSegment to = active;
    if (refusal != null || to == null) {
      write.events().forEach(events -> catalog.get().sever(events.id()));
      write.answer().fail(refusal == null ? new IOException("no segment") : refusal);
      return false;
    }
    for (EventsCodec.Encoded events : write.events()) {
      RecordHeader head = to.append(events, catalog.get().highest(events.id()));
      catalog.get().append(to.segment(), to.index(), head);
    }
    return true;
  }

  /** Returns whether the deletion was recorded. If not, the request has its answer. */
  boolean delete(JournalRequest.Delete delete) {
    IOException refusal = refusal(delete);
    if (refusal != null || active == null) {
      delete.answer().fail(refusal == null ? new IOException("no segment") : refusal);
      return false;
    }
    long highest = catalog.get().highest(delete.id());
    long to = Math.min(delete.to(), highest);
    boolean damaged = catalog.get().damage(delete.id()) != null;
    if (damaged || to > catalog.get().deletedTo(delete.id())) {
      states.add(active.appendState(delete.id(), highest, to));
    }
    return true;
  }

  /** Confirms the writes that may be synced later. */
  void confirmWhatMayWait(List<JournalRequest> settling) {
    settling.removeIf(request -> {
      if (request instanceof JournalRequest.Write write && write.mayWait()) {
        unforcedBytes += write.bytes();
        write.answer().succeed(Done.done());
        return true;
      }
      return false;
    });
  }

  /** Whether these requests need an fsync before they can be answered. */
  boolean mustForce(List<JournalRequest> settling) {
    for (JournalRequest request : settling) {
      if (request instanceof JournalRequest.Change
          && (unforcedBytes > 0 || !(request instanceof JournalRequest.Force))) {
        return true;
      }
    }
    return unforcedBytes > limits.unforcedBytes();
  }

  /** Copies the states that only the segment to be dropped holds. */
  void carry(Segment dropped) {
    for (String id : catalog.get().toCarry(dropped)) {
      if (active != null) {
        states.add(active.appendState(id, catalog.get().highest(id), catalog.get().deletedTo(id)));
      }
    }
  }

  /** Seals the active segment if it is full, and starts another. */
  void roll(
      long needed,
      SegmentFiles.Step forced,
      Consumer<Segment> cold,
      SegmentFiles.Step next,
      SegmentFiles.Failed failed) {
    ActiveSegment full = active;
    if (full == null) {
      begin(needed, next, failed);
      return;
    }
    files.seal(
        full,
        forced,
        () -> {
          active = null;
          cold.accept(full.segment());
          begin(needed, next, failed);
        },
        failed);
  }

  private void begin(long needed, SegmentFiles.Step next, SegmentFiles.Failed failed) {
    files.begin(
        needed,
        begun -> {
          active = begun;
          markedUpTo = begun.forced();
          catalog.get().load(begun.segment());
          SegmentFiles.step(failed, next);
        },
        failed);
  }

  /** Everything that was appended is durable. */
  void forced() {
    unforcedBytes = 0;
    ActiveSegment holder = active;
    if (holder != null) {
      states.forEach(head -> catalog.get().append(holder.segment(), holder.index(), head));
    }
    states.clear();
  }

  /**
   * Records, while idle, that everything was synced. The record itself is not synced. It lets
   * recovery tell damage to the last synced records from a write that a crash cut short.
   */
  void mark() throws IOException {
    if (active != null && active.forced() == active.end() && active.forced() > markedUpTo) {
      active.appendForced();
      active.write();
      markedUpTo = active.end();
    }
  }

  /**
   * Drops everything that was not synced, and stops trusting the segment, after a failure.
   *
   * @return whether confirmed events were lost
   */
  boolean breakOff() {
    states.clear();
    boolean lost = false;
    if (active != null) {
      broken = active;
      active = null;
      lost = unforcedBytes > 0;
      unforcedBytes = 0;
      catalog.get().cut(broken.segment(), broken.index(), broken.forced());
    }
    return lost;
  }

  /** Truncates the untrusted segment, if there is one. */
  void repair(SegmentFiles.Step next, SegmentFiles.Failed failed) {
    ActiveSegment repaired = broken;
    if (repaired == null) {
      SegmentFiles.step(failed, next);
      return;
    }
    files.repair(
        repaired,
        () -> {
          broken = null;
          next.go();
        },
        failed);
  }
}
