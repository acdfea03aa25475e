package dev.memdi.api;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A piece of one shard's history: all changes to keys with the requested prefix, in order. Their
 * revisions lie between {@code from} (inclusive) and {@code next} (exclusive). All changes of one
 * revision are in one piece.
 *
 * <p>If {@code gap} is true, {@code from} differs from the requested revision. If it is later, this
 * replica no longer has the changes between. If it is earlier, the shard has no such revision: it
 * never existed, or it was lost with the memory of a majority. The history continues at {@code
 * from}.
 *
 * <p>Without a gap, a {@code next} before {@code from} means that this replica has not reached that
 * revision yet; 0 means that it has no data of the shard. {@link Long#MAX_VALUE} means that a
 * resharding has retired the shard, and that this is its last piece.
 */
public record Changes(int shard, long from, long next, boolean gap, List<Event> events) {
  public Changes {
    events = List.copyOf(events);
  }

  /** Returns the same piece with another shard number. */
  public Changes ofShard(int number) {
    return number == shard ? this : new Changes(number, from, next, gap, events);
  }

  /**
   * Returns this piece for clients that know no collections. A key that gets a collection in place
   * of a value is reported as deleted, and other changes of collections are left out. So are those
   * of other databases than 0.
   */
  public Changes ofValues() {
    return ofValues(false);
  }

  /** Like {@link #ofValues()}. Only with {@code evictions} is an eviction more than a deletion. */
  public Changes ofValues(boolean evictions) {
    return events.stream().noneMatch(Event::isUnknownToValues)
        ? this
        : new Changes(
            shard,
            from,
            next,
            gap,
            events.stream().flatMap(event -> event.ofValue(evictions)).toList());
  }

  /**
   * A change of a key: it was set to {@code value} or, if that is empty, deleted or expired. If the
   * last cause does not remove the key, an empty value means that it holds a collection.
   *
   * @param causes what happened to the key at that revision, in order
   */
  public record Event(Key key, Revision revision, Optional<Bytes> value, List<Cause> causes) {
    public Event {
      causes = List.copyOf(causes);
    }

    private boolean isUnknownToValues() {
      return holdsCollection()
          || Database.of(key) != 0
          || causes.stream().anyMatch(cause -> cause.code() > Cause.COPY_TO.code());
    }

    private boolean holdsCollection() {
      return value.isEmpty() && !causes.isEmpty() && !causes.get(causes.size() - 1).removes();
    }

    private Stream<Event> ofValue(boolean evictions) {
      if (Database.of(key) != 0) {
        return Stream.empty();
      }
      if (!holdsCollection()) {
        List<Cause> known = causes.stream().flatMap(cause -> ofValue(cause, evictions)).toList();
        return Stream.of(new Event(key, revision, value, known));
      }
      boolean replaces = causes.stream().anyMatch(cause -> cause.removes() || cause.replaces());
      return replaces
          ? Stream.of(new Event(key, revision, Optional.empty(), List.of(Cause.DELETE)))
          : Stream.empty();
    }

    /** The nearest cause that clients of all releases can decode. */
    private static Stream<Cause> ofValue(Cause cause, boolean evictions) {
      return switch (cause) {
        case SETBIT, PFADD -> Stream.of(Cause.OVERWRITE);
        case RESTORE -> Stream.of(Cause.SET);
        case MOVE_FROM -> Stream.of(Cause.RENAME_FROM);
        case MOVE_TO -> Stream.of(Cause.RENAME_TO);
        case EVICTED -> Stream.of(evictions ? cause : Cause.DELETE);
        default -> cause.code() > Cause.COPY_TO.code() ? Stream.empty() : Stream.of(cause);
      };
    }
  }

  /**
   * A gap in a watch: the shard's changes from revision {@code from} until before {@code to}. If
   * {@code to} is smaller, the shard has lost its revisions from {@code to} on.
   *
   * @param shard the number of the shard in the cluster
   */
  public record Gap(int shard, long from, long to) {}
}
