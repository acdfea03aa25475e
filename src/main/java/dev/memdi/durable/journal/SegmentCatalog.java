package dev.memdi.durable.journal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Lists the segments of the journal, and the highest and deleted sequence numbers of each
 * persistence id.
 */
final class SegmentCatalog {
  private static final class IdState {
    final List<Segment> segments = new ArrayList<>();
    long highest;
    long deletedTo;
    long stateSegment;
    boolean severed;
    @Nullable Damage damage;
  }

  /** A damaged range whose records could be anyone's. */
  private record Hole(long segment, long offset, Damage damage) {}

  /**
   * Logs without events count towards the journal's bound, since they may just have saved a
   * snapshot. But only so many do: the ids of dropped shards stay known for ever.
   */
  static final int MAX_EMPTY_LOGS = 8;

  private final TreeMap<Long, Segment> segments = new TreeMap<>();
  private final Map<String, IdState> states = new HashMap<>();
  private @Nullable Hole hole;
  long erasesTo; // the segments up to it get no more records, and count as huge

  Collection<Segment> segments() {
    return segments.values();
  }

  /** Adds a segment with its contents; segments come in order. */
  void load(Segment segment) {
    segments.put(segment.number(), segment);
    for (String id : segment.ids()) {
      Footer.Summary summary = segment.summary(id);
      if (summary != null) {
        IdState state = state(id);
        state.segments.add(segment);
        state.highest = Math.max(state.highest, Math.max(summary.last(), summary.highest()));
        if (summary.hasState()) {
          state.deletedTo = Math.max(state.deletedTo, summary.deletedTo());
          state.stateSegment = segment.number();
        }
      }
    }
  }

  void hole(long segment, Damage damage) {
    hole = new Hole(segment, damage.offset(), damage);
  }

  /**
   * Finds out, after the last segment was loaded, which persistence ids have lost events or may
   * have.
   */
  void check() {
    states.forEach((id, state) -> state.damage = damage(id, state));
  }

  private @Nullable Damage damage(String id, IdState state) {
    long known = 0;
    Position at = new Position(0, 0);
    Segment last = null;
    for (Segment segment : state.segments) {
      Footer.Summary run = segment.summary(id);
      if (run == null) {
        continue;
      }
      last = segment;
      at = new Position(segment.number(), run.lastOffset());
      SegmentIndex.Run live = segment.live() == null ? null : segment.live().run(id);
      boolean torn = live != null && live.missing > state.deletedTo;
      boolean follows =
          run.records() == 0 || run.previous() == known || run.previous() <= state.deletedTo;
      if (torn || !follows) {
        return missing(segment, Math.max(known, state.deletedTo), state);
      }
      known = Math.max(known, run.last());
    }
    if (last != null && known < state.highest && state.highest > state.deletedTo) {
      return missing(last, Math.max(known, state.deletedTo), state);
    }
    return hole != null && at.isBefore(hole) ? hole.damage : null;
  }

  private record Position(long segment, long offset) {
    boolean isBefore(Hole hole) {
      return segment < hole.segment || (segment == hole.segment && offset < hole.offset);
    }
  }

  private Damage missing(Segment segment, long after, IdState state) {
    String what =
        "events after number %d are missing; the last one is number %d"
            .formatted(after, state.highest);
    return hole != null
        ? new Damage(hole.damage.file(), hole.damage.offset(), hole.damage.what() + "; " + what)
        : new Damage(segment.source().name(), 0, what);
  }

  /** The damage that prevents a persistence id from being read and written, or null. */
  @Nullable Damage damage(String id) {
    IdState state = states.get(id);
    if (state != null) {
      return state.damage;
    }
    return hole == null ? null : hole.damage;
  }

  /** The error for any request of that persistence id, or null if it is not damaged. */
  @Nullable IOException refusal(String id) {
    Damage damage = damage(id);
    return damage == null ? null : new JournalDamagedException(id, damage);
  }

  long highest(String id) {
    IdState state = states.get(id);
    return state == null ? 0 : state.highest;
  }

  long deletedTo(String id) {
    IdState state = states.get(id);
    return state == null ? 0 : state.deletedTo;
  }

  /**
   * Whether events of it were lost or rejected since its last recovery. Its actor's next events
   * would follow events that do not exist.
   */
  boolean isSevered(String id) {
    IdState state = states.get(id);
    return state != null && state.severed;
  }

  void sever(String id) {
    state(id).severed = true;
  }

  /** Allows writes again: the id's actor recovers, and so learns what is stored. */
  void repair(String id) {
    IdState state = states.get(id);
    if (state != null) {
      state.severed = false;
    }
  }

  /** Adds a record of the active segment. */
  void append(Segment segment, SegmentIndex index, RecordHeader head) {
    index.add(head);
    IdState state = state(head.id());
    int size = state.segments.size();
    if (size == 0 || state.segments.get(size - 1).number() != segment.number()) {
      state.segments.add(segment);
    }
    state.highest = Math.max(state.highest, head.last());
    if (head.kind() == RecordHeader.Kind.STATE) {
      state.deletedTo = Math.max(state.deletedTo, head.previous());
      state.stateSegment = segment.number();
      if (state.deletedTo >= state.highest) {
        state.damage = null; // a discarded log misses nothing
      }
    }
  }

  /** Removes everything that was appended to the segment from that offset on. */
  void cut(Segment segment, SegmentIndex index, long offset) {
    for (String id : index.cut(offset)) {
      IdState state = state(id);
      state.severed = true;
      if (index.run(id) == null) {
        state.segments.remove(segment);
      }
      state.highest =
          state.segments.stream()
              .map(each -> each.summary(id))
              .mapToLong(run -> run == null ? 0 : Math.max(run.last(), run.highest()))
              .max()
              .orElse(0);
    }
  }

  /** Whether all events in the segment are deleted. */
  boolean isDead(Segment segment) {
    for (String id : segment.ids()) {
      Footer.Summary summary = segment.summary(id);
      IdState state = states.get(id);
      if (summary == null || state == null || summary.last() > state.deletedTo) {
        return false;
      }
    }
    return !segment.isDamaged();
  }

  /**
   * For each persistence id with events, its {@linkplain RetainedSegments share} of the journal.
   */
  Map<String, Long> shares() {
    Map<String, Long> shares = new HashMap<>();
    states.forEach((id, state) ->
        holding(id, state.deletedTo + 1, Long.MAX_VALUE).stream()
            .findFirst()
            .map(oldest -> segments.tailMap(oldest.number()).values())
            .ifPresent(kept -> shares.put(id, kept.stream().mapToLong(this::weight).sum())));
    int logs = Math.min(states.size(), shares.size() + MAX_EMPTY_LOGS);
    shares.replaceAll((_, held) -> held / logs);
    return shares;
  }

  private long weight(Segment segment) {
    return segment.number() <= erasesTo ? 1L << 48 : segment.dataEnd();
  }

  /** The persistence ids whose state only this segment holds. */
  List<String> toCarry(Segment segment) {
    return segment.ids().stream().filter(id -> state(id).stateSegment <= segment.number()).toList();
  }

  /** The size of the states that must be copied before the segment is dropped. */
  long carried(Segment segment) {
    return toCarry(segment).stream().mapToLong(SegmentCatalog::stateBytes).sum();
  }

  static long stateBytes(String id) {
    return 3L * id.length() + Frames.OVERHEAD;
  }

  /** A segment without live events that is worth dropping. */
  Optional<Segment> dropNext() {
    return segments().stream()
        .filter(segment -> segment.live() == null)
        .filter(this::isDead)
        .filter(segment -> segment.number() <= erasesTo || isWorthDropping(segment))
        .findFirst();
  }

  /** Dropping a segment gains nothing if its states have to be copied again and again. */
  private boolean isWorthDropping(Segment segment) {
    return 2 * carried(segment) < segment.dataEnd() - SegmentHeader.BYTES + Frames.OVERHEAD;
  }

  void remove(Segment segment) throws IOException {
    segments.remove(segment.number());
    for (String id : segment.ids()) {
      IdState state = states.get(id);
      if (state != null) {
        state.segments.remove(segment);
      }
    }
    segment.close();
  }

  /** The segments with events of a persistence id in that range, in order. */
  List<Segment> holding(String id, long from, long to) {
    IdState state = states.get(id);
    if (state == null) {
      return List.of();
    }
    return state.segments.stream()
        .filter(segment -> {
          Footer.Summary run = segment.summary(id);
          return run != null && run.records() > 0 && run.last() >= from && run.first() <= to;
        })
        .toList();
  }

  private IdState state(String id) {
    return states.computeIfAbsent(
        id,
        _ -> {
          var state = new IdState();
          state.damage = hole == null ? null : hole.damage; // a hole may concern any id
          return state;
        });
  }

  void close() throws IOException {
    for (Segment segment : segments.values()) {
      segment.close();
    }
  }
}
