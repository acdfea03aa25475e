package dev.memdi.recovery.archive;

import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.recovery.archive.store.ArchiveStore;
import dev.memdi.recovery.archive.store.ReadAhead;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;

/**
 * One keyspace's objects in an archive, as a listing has shown them. It finds the points that can
 * be restored, and reads only a few heads for that. A damaged object counts as missing. Not
 * thread-safe.
 */
public final class KeyspaceArchive {
  private static final int MAX_HEADS = 1_000; // in the cache

  /** Consecutive points that can be restored. */
  public record Span(SegmentHead.Point first, SegmentHead.Point last) {
    public long points() {
      return last.count() - first.count() + 1;
    }
  }

  /** The backup of a leaderless keyspace. */
  public record Copy(String name, long millis, String cluster) {}

  /**
   * Where an archiver resumes.
   *
   * @param number of the last segment, or 0
   * @param head of that segment, unless it is damaged
   * @param base from which the next points can be restored
   * @param usableMillis the time of the last point that can be restored
   */
  public record End(
      String keyspace,
      long number,
      Optional<SegmentHead> head,
      Optional<KeyspaceArchiver.Base> base,
      Optional<Long> usableMillis) {}

  private final ArchiveStore store;
  private final String keyspace;
  private final ArchiveRules rules;
  private final NavigableMap<Long, Long> segments = new TreeMap<>(); // their sizes
  private final Map<BaseId, StoredBase> bases = new LinkedHashMap<>();
  private final NavigableMap<Long, Copy> copies = new TreeMap<>();
  private final NavigableSet<Long> drops = new TreeSet<>();
  private final SequencedMap<Long, SegmentHead> heads = new LinkedHashMap<>();
  private final SortedMap<String, DamagedObjectException> damaged = new TreeMap<>();

  private KeyspaceArchive(ArchiveStore store, String keyspace, ArchiveRules rules) {
    this.store = store;
    this.keyspace = keyspace;
    this.rules = rules;
  }

  /** Lists all keyspaces of an archive, by their names. Other objects are ignored. */
  public static SortedMap<String, KeyspaceArchive> listAll(ArchiveStore store) throws IOException {
    SortedMap<String, KeyspaceArchive> all = new TreeMap<>();
    for (ArchiveStore.Stored object : store.list("")) {
      ObjectNames.keyspaceOf(object.name())
          .ifPresent(name ->
              all.computeIfAbsent(name, _ -> new KeyspaceArchive(store, name, ArchiveRules.SOUND))
                  .add(object));
    }
    return all;
  }

  public static KeyspaceArchive list(ArchiveStore store, String keyspace, ArchiveRules rules)
      throws IOException {
    KeyspaceArchive archive = new KeyspaceArchive(store, keyspace, rules);
    store.list(keyspace + "/").forEach(archive::add);
    return archive;
  }

  private void add(ArchiveStore.Stored object) {
    String name = object.name();
    ObjectNames.match(ObjectNames.SEGMENT, name)
        .ifPresent(it -> segments.put(Long.valueOf(it.group(2)), object.bytes()));
    ObjectNames.match(ObjectNames.DROP, name).ifPresent(it -> drops.add(Long.valueOf(it.group(2))));
    ObjectNames.match(ObjectNames.COPY, name)
        .map(it -> new Copy(name, Long.parseLong(it.group(2)), it.group(3)))
        .ifPresent(copy -> copies.put(copy.millis, copy));
    ObjectNames.match(ObjectNames.PART, name)
        .ifPresent(it -> {
          var id = new BaseId(Long.parseLong(it.group(2)), Long.parseUnsignedLong(it.group(3), 16));
          bases
              .computeIfAbsent(id, _ -> new StoredBase(keyspace, id))
              .add(object, Integer.parseInt(it.group(4)), it.group(5) != null);
        });
  }

  public String keyspace() {
    return keyspace;
  }

  ArchiveStore store() {
    return store;
  }

  /** The numbers of all listed segments. */
  public NavigableSet<Long> segments() {
    return segments.navigableKeySet();
  }

  Collection<StoredBase> allBases() {
    return bases.values();
  }

  /** The copies by their times. */
  public NavigableMap<Long, Copy> copies() {
    return copies;
  }

  private long bytesOfSegmentsAfter(long number) {
    return segments.tailMap(number, false).values().stream().mapToLong(Long::longValue).sum();
  }

  // ---- damage -----------------------------------------------------------------------------------

  /** From now on, no point that needs this object counts. */
  public void exclude(DamagedObjectException object) {
    damaged.put(object.name(), object);
  }

  /** Names the objects that are missing among others, and those that were found to be damaged. */
  public List<String> faults() {
    List<String> faults = new ArrayList<>();
    long next = segments.isEmpty() ? 0 : segments.firstKey();
    for (long number : segments.keySet()) {
      if (number > next) {
        String more = number > next + 1 ? ", and so are the next " + (number - next - 1) : "";
        faults.add(missing(ObjectNames.segment(keyspace, next)) + more);
      }
      next = number + 1;
    }
    bases.values().forEach(base -> base.lostPart().map(this::missing).ifPresent(faults::add));
    damaged.values().forEach(object -> faults.add(String.valueOf(object.getMessage())));
    return faults;
  }

  /**
   * The first fault after a segment, if it may have cost a point at or before that time.
   *
   * @param mayBeInFlight whether a base without its last part is no fault
   */
  public Optional<String> faultAfter(long segment, long millis, boolean mayBeInFlight)
      throws IOException {
    long first = segments.isEmpty() ? 0 : Math.max(segment + 1, segments.firstKey());
    for (long number = first; segments.ceilingKey(number) != null; number++) {
      Optional<SegmentHead> head = head(number);
      if (head.isEmpty()) {
        String name = ObjectNames.segment(keyspace, number);
        return Optional.of(describe(name).orElse(missing(name)));
      } else if (head.get().latest().millis() > millis) {
        break;
      }
      Optional<String> fault =
          listedBase(head.get())
              .flatMap(base -> base.lostPart().map(this::missing).or(() -> damagedPart(base)));
      if (fault.isPresent()) {
        return fault;
      } else if (head.get().base().isPresent() && !mayBeInFlight) {
        String part =
            ObjectNames.part(keyspace, new BaseId(number, head.get().base().getAsLong()), 0, false);
        return Optional.of(
            "the base that begins with %s was never completed, or has lost its last part"
                .formatted(store.locate(part)));
      }
    }
    return Optional.empty();
  }

  private Optional<String> damagedPart(StoredBase base) {
    return base.names().stream().flatMap(part -> describe(part).stream()).findFirst();
  }

  private String missing(String object) {
    return store.locate(object) + " is missing";
  }

  private Optional<String> describe(String object) {
    return Optional.ofNullable(damaged.get(object)).map(Exception::getMessage);
  }

  // ---- segments and bases -----------------------------------------------------------------------

  /** Reads and checks the head of an open segment. */
  SegmentHead head(long number, ArchiveObject segment) throws IOException {
    try {
      SegmentHead head = SegmentHead.of(segment.head());
      if (head.number() != number || !head.keyspace().equals(keyspace)) {
        throw segment.damaged(
            "it has the content of " + ObjectNames.segment(head.keyspace(), head.number()));
      }
      return head;
    } catch (MalformedBytesException e) {
      throw segment.damaged(String.valueOf(e.getMessage()));
    }
  }

  /** Prepares to open the segments of an inclusive range in order. */
  ReadAhead readAhead(long first, long last, long maxBytes) {
    var objects =
        LongStream.rangeClosed(first, last)
            .mapToObj(number ->
                new ArchiveStore.Stored(
                    ObjectNames.segment(keyspace, number), segments.getOrDefault(number, 0L)));
    return new ReadAhead(store, objects.toList(), maxBytes);
  }

  /** Opens a segment, which must be the next one of {@code ahead}. */
  ArchiveObject open(long segment, ReadAhead ahead) throws IOException {
    return ArchiveObject.open(
        store, ObjectNames.segment(keyspace, segment), ArchiveObject.Kind.SEGMENT, ahead::next);
  }

  /** Returns the head of a segment, unless that is missing or damaged. */
  public Optional<SegmentHead> head(long number) throws IOException {
    if (isPresent(number) && !heads.containsKey(number)) {
      String name = ObjectNames.segment(keyspace, number);
      try (ArchiveObject segment = ArchiveObject.open(store, name, ArchiveObject.Kind.SEGMENT)) {
        heads.put(number, head(number, segment));
        if (heads.size() > MAX_HEADS) {
          heads.pollFirstEntry();
        }
      } catch (DamagedObjectException e) {
        exclude(e);
      }
    }
    return isPresent(number) ? Optional.ofNullable(heads.get(number)) : Optional.empty();
  }

  private boolean isPresent(long number) {
    return segments.containsKey(number)
        && (damaged.isEmpty() || !damaged.containsKey(ObjectNames.segment(keyspace, number)));
  }

  /** The last head up to that segment that can be read. */
  public Optional<SegmentHead> lastHead(long upTo) throws IOException {
    for (long number : segments.headMap(upTo, true).descendingKeySet()) {
      if (head(number).isPresent()) {
        return head(number);
      }
    }
    return Optional.empty();
  }

  /** The ID of the cluster that the objects come from. */
  public Optional<String> cluster() throws IOException {
    return lastHead(Long.MAX_VALUE)
        .map(head -> head.latest().state().cluster())
        .or(() -> Optional.ofNullable(copies.lastEntry()).map(last -> last.getValue().cluster));
  }

  /** The complete base that a segment's head names. */
  Optional<StoredBase> baseAt(long segment) throws IOException {
    return head(segment)
        .flatMap(this::listedBase)
        .filter(base -> base.isComplete() && damagedPart(base).isEmpty());
  }

  private Optional<StoredBase> listedBase(SegmentHead head) {
    return head.base().isEmpty()
        ? Optional.empty()
        : Optional.ofNullable(bases.get(new BaseId(head.number(), head.base().getAsLong())));
  }

  /** The segments in that range that seem to have a complete base, by the listing alone. */
  NavigableSet<Long> baseSegments(long from, long to) {
    NavigableSet<Long> numbers = new TreeSet<>();
    bases.values().stream()
        .filter(StoredBase::isComplete)
        .forEach(it -> numbers.add(it.id().segment()));
    return numbers.subSet(from, true, to, true);
  }

  /** The base from which a point of that span is restored. */
  StoredBase baseFor(Span span, long point) throws IOException {
    NavigableSet<Long> candidates = baseSegments(span.first.segment(), span.last.segment());
    while (true) {
      long segment = rules.baseFor(point, candidates).orElseThrow();
      Optional<StoredBase> base = baseAt(segment);
      if (base.isPresent()) {
        return base.get();
      }
      candidates.remove(segment);
    }
  }

  // ---- points -----------------------------------------------------------------------------------

  /** All points that can be restored, the oldest first. */
  public List<Span> spans() throws IOException {
    while (true) {
      int known = damaged.size();
      List<Span> spans = new ArrayList<>();
      for (var last = lastHead(Long.MAX_VALUE); last.isPresent(); ) {
        long first = last.get().number();
        while (first > last.get().chain() && isPresent(first - 1)) {
          first--;
        }
        spanOf(first, last.get().latest()).ifPresent(spans::addFirst);
        last = lastHead(first - 1);
      }
      if (damaged.size() == known) {
        return spans;
      }
    }
  }

  /** The span among the consecutive segments of one chain, from that one up to a point. */
  private Optional<Span> spanOf(long first, SegmentHead.Point last) throws IOException {
    for (long segment :
        last.segment() < first ? Set.<Long>of() : baseSegments(first, last.segment())) {
      if (baseAt(segment).isPresent()) {
        return Optional.of(new Span(head(segment).orElseThrow().latest(), last));
      }
    }
    return Optional.empty();
  }

  /** The last point at or before a time that can be restored, and the span that has it. */
  public record Found(Span span, SegmentHead head) {
    public SegmentHead.Point point() {
      return head.latest();
    }
  }

  public Optional<Found> lastPointUntil(long millis) throws IOException {
    while (true) {
      Optional<Span> span =
          spans().reversed().stream().filter(it -> it.first.millis() <= millis).findFirst();
      if (span.isEmpty()) {
        return Optional.empty();
      }
      Optional<SegmentHead> head = search(span.get(), millis);
      if (head.isPresent()) {
        return Optional.of(new Found(span.get(), head.get()));
      }
    }
  }

  /** The point after the one that was found, unless that ends its span. */
  public Optional<SegmentHead.Point> pointAfter(Found found) throws IOException {
    for (long number = found.point().segment() + 1; number <= found.span.last.segment(); number++) {
      Optional<SegmentHead> head = head(number);
      if (head.isEmpty() || head.get().hasPoint()) {
        return head.map(SegmentHead::latest);
      }
    }
    return Optional.empty();
  }

  /** A binary search. Returns nothing if it meets a damaged head, which changes the spans. */
  private Optional<SegmentHead> search(Span span, long millis) throws IOException {
    SegmentHead.Point best = span.last.millis() <= millis ? span.last : span.first;
    for (long low = best.segment(), high = span.last.segment(); low < high; ) {
      long middle = high - (high - low) / 2;
      Optional<SegmentHead> head = head(middle);
      if (head.isEmpty()) {
        return Optional.empty();
      } else if (head.get().latest().millis() <= millis) {
        low = middle;
        best = head.get().latest();
      } else {
        high = middle - 1;
      }
    }
    return head(best.segment());
  }

  /** The first time from that one on at which the cluster lacked the keyspace. */
  public Optional<Long> droppedSince(long millis) {
    return Optional.ofNullable(drops.ceiling(millis));
  }

  /** The time of the last point or copy, also if it can't be restored; 0 if there is none. */
  public long lastMillis() throws IOException {
    long ofPoint = lastHead(Long.MAX_VALUE).map(head -> head.latest().millis()).orElse(0L);
    return Math.max(ofPoint, copies.isEmpty() ? 0 : copies.lastKey());
  }

  public End end() throws IOException {
    long number = segments.isEmpty() ? 0 : segments.lastKey();
    Optional<Found> last = lastPointUntil(Long.MAX_VALUE);
    Optional<SegmentHead> head = head(number);
    Optional<KeyspaceArchiver.Base> from = Optional.empty();
    if (last.isPresent() && head.isPresent() && continues(last.get().point(), head.get())) {
      StoredBase base = baseFor(last.get().span, last.get().point().segment());
      SegmentHead at = head(base.id().segment()).orElseThrow();
      long logBytes = -bytesOfSegmentsAfter(at.number()); // the archiver counts on from 0
      from =
          Optional.of(
              new KeyspaceArchiver.Base(
                  base.id(), at.chain(), at.latest().state(), logBytes, base.bytes()));
    }
    return new End(keyspace, number, head, from, last.map(found -> found.point().millis()));
  }

  private boolean continues(SegmentHead.Point point, SegmentHead last) {
    return last.latest().equals(point)
        && segments.tailMap(point.segment()).size() == last.number() - point.segment() + 1;
  }
}
