package dev.memdi.durable.journal;

import dev.memdi.api.Bytes;
import dev.memdi.durable.disk.Source;
import java.io.IOException;
import java.util.Comparator;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of a replay plan in order, skipping those of other persistence ids. Verifies
 * the checksum of each record, and that its sequence numbers continue those before.
 */
final class ReplayCursor {
  /** A record with events. */
  record Found(RecordHeader head, Bytes body) {}

  /** The order of the places in the journal at which replays continue. */
  static final Comparator<ReplayCursor> BY_PLACE =
      Comparator.comparingLong(ReplayCursor::segment).thenComparingLong(ReplayCursor::offset);

  private final ReplayPlan plan;
  private final SharedWindow windows;
  private final Iterator<ReplayPlan.Part> parts;
  private ReplayPlan.@Nullable Part part;
  private @Nullable ReadAheadWindow window;
  private RecordIndex entries = new RecordIndex();
  private int next;
  private long reached = -1;

  ReplayCursor(ReplayPlan plan, SharedWindow windows) {
    this.plan = plan;
    this.windows = windows;
    this.parts = plan.parts().iterator();
  }

  /** Whether there is another record with events in the range. */
  boolean hasNext() throws IOException {
    while (part == null || next >= entries.size()) {
      if (!parts.hasNext()) {
        return false;
      }
      enter(parts.next());
    }
    return entries.first(next) <= plan.to();
  }

  /**
   * The next record with events in the range, or null after the last.
   *
   * @throws JournalDamagedException if the record is damaged
   */
  @Nullable Found next() throws IOException {
    return hasNext() && part != null ? read(part, entries.offset(next++)) : null;
  }

  private long segment() {
    return part == null ? 0 : part.segment().number();
  }

  private long offset() {
    return next < entries.size() ? entries.offset(next) : 0;
  }

  private void enter(ReplayPlan.Part entered) throws IOException {
    part = entered;
    window = windows.of(entered);
    RecordIndex found =
        entered.live() != null
            ? entered.live()
            : Footer.entries(entered.source(), entered.summary().block());
    entries = found != null ? found : search(entered);
    next = entries.reaching(plan.after() + 1);
  }

  /** Scans the records themselves, since their part of the index is damaged. */
  private RecordIndex search(ReplayPlan.Part searched) throws IOException {
    long salt = searched.segment().salt();
    long end = Footer.dataEnd(searched.source(), salt);
    long to = end < 0 ? searched.source().size() : end;
    SegmentScan scan = SegmentScan.of(searched.source(), salt, to, false);
    RecordIndex found = new RecordIndex();
    scan.heads().stream()
        .filter(head -> head.kind() == RecordHeader.Kind.EVENTS && head.id().equals(plan.id()))
        .forEach(head -> found.add(head.offset(), head.first(), head.last()));
    Footer.Summary summary = searched.summary();
    if (found.size() != summary.records()) {
      throw damaged(searched, SegmentHeader.BYTES, "the records and their index are damaged");
    }
    return found;
  }

  private Found read(ReplayPlan.Part read, long offset) throws IOException {
    if (window == null) {
      throw new IllegalStateException("not within a segment");
    }
    RecordHeader head = window.head(offset);
    if (head == null || head.kind() != RecordHeader.Kind.EVENTS || !head.id().equals(plan.id())) {
      throw damaged(read, offset, "no intact record where the index has one");
    }
    boolean follows = reached < 0 ? head.previous() <= plan.after() : head.previous() == reached;
    if (!follows) {
      long after = Math.max(reached, plan.after());
      throw damaged(read, offset, "event %d follows event %d".formatted(head.first(), after));
    }
    byte[] body = window.body(head);
    if (body == null) {
      throw damaged(
          read,
          offset,
          "events %d to %d do not match their checksum".formatted(head.first(), head.last()));
    }
    reached = head.last();
    return new Found(head, Bytes.wrap(body));
  }

  private JournalDamagedException damaged(ReplayPlan.Part read, long offset, String what) {
    return new JournalDamagedException(plan.id(), new Damage(read.source().name(), offset, what));
  }

  /**
   * Lets replays that are at the same place of the journal read it together. The records of all
   * persistence ids are mixed there, so each replay for itself would read and decompress
   * everything.
   */
  static final class SharedWindow {
    /** Much more than what is read again when the window moves on: up to a header of 64 KiB. */
    private static final int BYTES = 1 << 20;

    private @Nullable Source source;
    private @Nullable ReadAheadWindow window;

    /** The window for a part of a replay. */
    ReadAheadWindow of(ReplayPlan.Part part) throws IOException {
      if (part.live() != null) { // it may be written to, so what was read before may be outdated
        return new ReadAheadWindow(part.source(), part.segment().salt());
      }
      ReadAheadWindow known = window;
      if (known == null || !part.source().equals(source)) {
        known = new ReadAheadWindow(part.source(), part.segment().salt(), BYTES);
        source = part.source();
        window = known;
      }
      return known;
    }

    /** Frees the memory. */
    void clear() {
      source = null;
      window = null;
    }
  }
}
