package dev.memdi.durable.journal;

import dev.memdi.durable.disk.Source;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The location of a persistence id's events in a range of sequence numbers.
 *
 * @param after upper bound of the number before the first event; events up to it are deleted or not
 *     wanted
 */
record ReplayPlan(String id, long after, long to, List<Part> parts) {
  /** The events in one segment; has entries if the segment has no index on disk. */
  record Part(Segment segment, Source source, Footer.Summary summary, @Nullable RecordIndex live) {}

  /** Locates the events, and keeps their segments open until {@link #release}. */
  static ReplayPlan of(JournalRequest.Plan plan, SegmentCatalog catalog) {
    long after = Math.max(plan.from() - 1, catalog.deletedTo(plan.id()));
    return of(plan.id(), after, plan.to(), catalog);
  }

  /** Also locates deleted events, if their segments are still there. */
  static ReplayPlan of(String id, long after, long to, SegmentCatalog catalog) {
    List<Part> parts = new ArrayList<>();
    for (Segment segment : catalog.holding(id, after + 1, to)) {
      SegmentIndex live = segment.live();
      SegmentIndex.Run run = live == null ? null : live.run(id);
      Footer.Summary summary = segment.summary(id);
      if (summary != null) {
        segment.retain();
        RecordIndex entries = run == null ? null : run.entries.copy();
        parts.add(new Part(segment, segment.source(), summary, entries));
      }
    }
    return new ReplayPlan(id, after, to, parts);
  }

  void release() throws IOException {
    for (Part part : parts) {
      part.segment().release();
    }
  }
}
