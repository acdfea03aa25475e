package dev.memdi.durable.journal;

import dev.memdi.durable.disk.Source;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a segment, found by reading all of it. After a damaged range the scan continues
 * at the next intact header, so one bad sector hides only its own records.
 *
 * @param heads the intact headers, in order; their bodies are intact too, unless {@code bad} lists
 *     them
 * @param bad ranges that are neither records nor the unused end
 * @param end where the records end
 */
record SegmentScan(List<RecordHeader> heads, List<Bad> bad, long end) {

  /** A damaged range; it has a header if only the body is damaged. */
  record Bad(long from, long to, String what, @Nullable RecordHeader head) {}

  /** Reads the records before an offset. Only an active segment ends in unused space. */
  static SegmentScan of(Source source, long salt, long to, boolean endsInZeros) throws IOException {
    List<RecordHeader> heads = new ArrayList<>();
    List<Bad> bad = new ArrayList<>();
    var window = new ReadAheadWindow(source, salt);
    long at = SegmentHeader.BYTES;
    while (at < to) {
      RecordHeader head = window.head(at);
      if (head != null) {
        heads.add(head);
        if (head.end() > Frames.aligned(to) || !window.hasItsBody(head)) {
          bad.add(
              new Bad(at, Math.min(head.end(), to), "the body does not match its checksum", head));
        }
        at = head.end();
      } else {
        Gap gap = gap(window, at, to);
        if (endsInZeros && gap.zero && gap.end >= to) {
          return new SegmentScan(heads, bad, at);
        }
        bad.add(
            new Bad(
                at, gap.end, gap.zero ? "zeros instead of a record" : "no intact record", null));
        at = gap.end;
      }
    }
    return new SegmentScan(heads, bad, Math.min(at, to));
  }

  private record Gap(long end, boolean zero) {}

  private static Gap gap(ReadAheadWindow window, long from, long to) throws IOException {
    boolean zero = true;
    long at = from;
    do {
      zero &= window.isZero(at);
      at += Frames.ALIGNMENT;
    } while (at < to && window.head(at) == null);
    return new Gap(Math.min(at, to), zero);
  }

  /** The highest offset up to which any record states that everything was synced. */
  long forcedUpTo() {
    return heads.stream().mapToLong(RecordHeader::forcedUpTo).max().orElse(0);
  }

  /**
   * Where to truncate the last segment after a restart: at the first damaged range that, as far as
   * the records show, had not been synced. Sectors that were not synced reach the disk in any
   * order, so intact records may follow. None of them was confirmed as synced.
   */
  long cut() {
    long forced = forcedUpTo();
    for (Bad stretch : bad) {
      if (stretch.from >= forced) {
        return stretch.from;
      }
      if (stretch.head == null && stretch.to > forced) {
        return forced;
      }
    }
    return end;
  }
}
