package dev.memdi.durable.journal;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The index of a segment that has none on disk, such as the active one: record by record. */
final class SegmentIndex {
  /** The records of one persistence id. */
  static final class Run {
    final RecordIndex entries = new RecordIndex();
    long previous;
    long highest;
    long deletedTo;
    long lastOffset;
    // the highest missing sequence number between two records
    long missing;

    Footer.Summary summary(Footer.Summary.Block block) {
      int records = entries.size();
      return new Footer.Summary(
          records,
          records == 0 ? 0 : previous,
          records == 0 ? 0 : entries.first(0),
          records == 0 ? 0 : entries.last(records - 1),
          highest,
          deletedTo,
          lastOffset,
          block);
    }
  }

  private final Map<String, Run> runs = new LinkedHashMap<>();

  void add(RecordHeader head) {
    switch (head.kind()) {
      case EVENTS -> addEvents(head, run(head));
      case STATE -> {
        Run run = run(head);
        run.highest = Math.max(run.highest, head.last());
        run.deletedTo = Math.max(run.deletedTo, head.previous());
      }
      case FORCED, INDEX -> {}
    }
  }

  private static void addEvents(RecordHeader head, Run run) {
    int size = run.entries.size();
    if (size == 0) {
      run.previous = head.previous();
    } else if (run.entries.last(size - 1) != head.previous()) {
      run.missing = head.previous();
    }
    run.entries.add(head.offset(), head.first(), head.last());
  }

  private Run run(RecordHeader head) {
    Run run = runs.computeIfAbsent(head.id(), _ -> new Run());
    run.lastOffset = head.offset();
    return run;
  }

  /** Removes the events at and after that offset, and returns their persistence ids. */
  Set<String> cut(long offset) {
    Set<String> lost = new LinkedHashSet<>();
    for (Map.Entry<String, Run> entry : runs.entrySet()) {
      Run run = entry.getValue();
      int before = run.entries.size();
      run.entries.cut(offset);
      if (run.entries.size() < before) {
        lost.add(entry.getKey());
        run.lastOffset = Math.min(run.lastOffset, offset);
      }
    }
    runs.values().removeIf(run -> run.entries.size() == 0 && run.highest == 0);
    return lost;
  }

  @Nullable Run run(String id) {
    return runs.get(id);
  }

  Map<String, Run> runs() {
    return runs;
  }
}
