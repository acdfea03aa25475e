package dev.memdi.durable.journal;

import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.durable.disk.DiskFile;
import dev.memdi.durable.disk.SegmentName;
import dev.memdi.durable.disk.Source;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Checks the segments of a journal, one after the other, without changing them. */
public final class SegmentInspection {
  private final boolean contents;
  private final Continuity continuity = new Continuity();
  private final Consumer<InspectionFinding> listener;

  /**
   * @param contents whether to report the events themselves
   */
  public SegmentInspection(boolean contents, Consumer<InspectionFinding> listener) {
    this.contents = contents;
    this.listener = listener;
  }

  /** The result of a scan: where the valid part of the segment ends, and the damage before. */
  private record View(boolean sealed, boolean open, SegmentScan scan, long cut) {
    List<RecordHeader> heads() {
      return scan.heads().stream()
          .filter(head -> head.offset() < cut && head.kind() != RecordHeader.Kind.INDEX)
          .toList();
    }

    List<SegmentScan.Bad> bad() {
      return scan.bad().stream().filter(bad -> bad.from() < cut).toList();
    }

    boolean endsInUnfinished() {
      return scan.end() > cut || scan.bad().stream().anyMatch(bad -> bad.from() >= cut);
    }
  }

  /** Reports the events that are missing in the segments so far, and were not deleted. */
  public void reportGaps() {
    continuity.missing().forEach(damage -> listener.accept(new InspectionFinding.Wrong(damage)));
  }

  /**
   * Checks the next segment.
   *
   * @param last whether no segment follows, so that it may be the active one
   */
  public void inspect(DiskFile file, boolean last) throws IOException {
    boolean packed = SegmentName.isPacked(file.name());
    Source source = packed ? PackedSource.open(file) : file;
    SegmentHeader header = SegmentHeader.read(source);
    if (header == null) {
      if (!packed && JournalRecovery.isBlank(source)) {
        unfinished(source, 0, "empty: the next start deletes it");
      } else {
        wrong(source, 0, "neither copy of the header is intact");
      }
      return;
    }
    if (header.number() != SegmentName.number(file.name())) {
      wrong(source, 0, "it was written as number " + header.number());
      return;
    }
    View view = look(source, header.salt(), last && !packed);
    listener.accept(
        new InspectionFinding.Segment(
            source.name(), source.size(), packed, view.sealed(), view.heads().size()));
    Set<Long> bad = view.bad().stream().map(SegmentScan.Bad::from).collect(Collectors.toSet());
    ReadAheadWindow window = new ReadAheadWindow(source, header.salt());
    for (RecordHeader head : view.heads()) {
      continuity.add(source.name(), head);
      report(source, head, window, bad.contains(head.offset()));
    }
    confirmed(source, view, header.salt()).forEach(damaged -> wrong(source, damaged));
    if (view.endsInUnfinished()) {
      unfinished(
          source, view.cut(), "being written, or cut short by a crash: the next start removes it");
    }
  }

  private View look(Source source, long salt, boolean mayBeOpen) throws IOException {
    Footer footer = Footer.read(source, salt);
    long trailer = Footer.dataEnd(source, salt);
    if (trailer >= 0 && footer == null) {
      wrong(source, trailer, "the index does not match its checksum");
    }
    boolean open = mayBeOpen && trailer < 0;
    long end = trailer < 0 ? source.size() : trailer;
    SegmentScan scan = SegmentScan.of(source, salt, end, open);
    long cut = open ? JournalRecovery.dataEnd(scan, scan.cut()) : Long.MAX_VALUE;
    return new View(footer != null, open, scan, cut);
  }

  /**
   * The damage that a second look confirms, if a node may be writing: a record that was half
   * written at the first look is whole by then.
   */
  private List<SegmentScan.Bad> confirmed(Source source, View first, long salt) throws IOException {
    if (first.bad().isEmpty() || !first.open()) {
      return first.bad();
    }
    Set<Long> again =
        look(source, salt, true).bad().stream()
            .map(SegmentScan.Bad::from)
            .collect(Collectors.toSet());
    return first.bad().stream().filter(bad -> again.contains(bad.from())).toList();
  }

  private void report(Source source, RecordHeader head, ReadAheadWindow window, boolean damaged)
      throws IOException {
    String file = source.name();
    switch (head.kind()) {
      case EVENTS ->
          listener.accept(
              new InspectionFinding.Events(
                  file,
                  head.offset(),
                  head.id(),
                  head.first(),
                  head.last(),
                  head.bodyLength(),
                  contents && !damaged ? events(source, head, window) : List.of()));
      case STATE ->
          listener.accept(
              new InspectionFinding.State(
                  file, head.offset(), head.id(), head.last(), head.previous()));
      case FORCED ->
          listener.accept(new InspectionFinding.Mark(file, head.offset(), head.forcedUpTo()));
      case INDEX -> {}
    }
  }

  private List<StoredEvent> events(Source source, RecordHeader head, ReadAheadWindow window)
      throws IOException {
    byte[] body = window.body(head);
    if (body == null) {
      return List.of(); // truncated in the meantime
    }
    try {
      return StoredEvent.readAll(body);
    } catch (MalformedBytesException e) {
      wrong(
          source,
          head.offset(),
          "intact, but not events, of %s: %s".formatted(head.id(), e.getMessage()));
      return List.of();
    }
  }

  private void wrong(Source source, SegmentScan.Bad bad) {
    RecordHeader head = bad.head();
    String whose = head == null ? "" : ", of " + head.id();
    String range = head == null ? " in %d bytes".formatted(bad.to() - bad.from()) : "";
    wrong(source, bad.from(), bad.what() + range + whose);
  }

  private void wrong(Source source, long offset, String what) {
    listener.accept(new InspectionFinding.Wrong(new Damage(source.name(), offset, what)));
  }

  private void unfinished(Source source, long offset, String what) {
    listener.accept(new InspectionFinding.Unfinished(new Damage(source.name(), offset, what)));
  }

  /**
   * Checks that the records of each persistence id are continuous. Each record names the sequence
   * number before it, so a missing file is noticed, while deleted events are not reported.
   */
  private static final class Continuity {
    private static final class IdState {
      long highest;
      long deletedTo;
      final List<Gap> gaps = new ArrayList<>();
    }

    /** Sequence numbers without events, before the record at that offset. */
    private record Gap(long from, long to, String file, long offset) {}

    private final Map<String, IdState> states = new TreeMap<>();

    /** Adds the next record, in the order in which they were written. */
    void add(String file, RecordHeader head) {
      switch (head.kind()) {
        case EVENTS -> {
          IdState state = upTo(head.previous(), file, head);
          state.highest = Math.max(state.highest, head.last());
        }
        case STATE -> {
          IdState state = upTo(head.last(), file, head);
          state.deletedTo = Math.max(state.deletedTo, head.previous());
        }
        case FORCED, INDEX -> {}
      }
    }

    private IdState upTo(long number, String file, RecordHeader head) {
      IdState state = states.computeIfAbsent(head.id(), _ -> new IdState());
      if (number > state.highest) {
        state.gaps.add(new Gap(state.highest + 1, number, file, head.offset()));
        state.highest = number;
      }
      return state;
    }

    /**
     * The events that are missing but were not deleted, each reported at the record that follows.
     */
    List<Damage> missing() {
      List<Damage> missing = new ArrayList<>();
      states.forEach((id, state) -> {
        for (Gap gap : state.gaps) {
          long from = Math.max(gap.from, state.deletedTo + 1);
          if (from <= gap.to) {
            String what = "events %d..%d of %s are missing before this".formatted(from, gap.to, id);
            missing.add(new Damage(gap.file, gap.offset, what));
          }
        }
      });
      return missing;
    }
  }
}
