package dev.memdi.pekko;

import dev.memdi.KeyValues;
import dev.memdi.Streams;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * Reads a range of one stream of the {@link EventLog}. Erased offsets are kept in a sorted set, so
 * that a reader can tell them from a trim.
 */
final class EventCursor extends StreamCursor {
  /**
   * Where entries may be missing. Anywhere else, that fails the stream, unless they were erased.
   */
  enum Gaps {
    ANYWHERE,
    NOWHERE
  }

  /** The stream is no longer the one to which the reader's offset belongs. */
  static final class EventsGoneException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    EventsGoneException(String message) {
      super(message);
    }
  }

  /** Events that the reader has not read were deleted. */
  static final class EventsTrimmedException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    EventsTrimmedException(String message) {
      super(message);
    }
  }

  /** The entries of a stream above {@code after}, up to {@code last}. */
  record Range(KeyspaceConnection connection, Bytes stream, long after, long last, Gaps gaps) {
    Source<Streams.Entry, NotUsed> stored() {
      return entries(() -> CompletableFuture.completedStage(new EventCursor(this, last, false)));
    }

    /** Ends at the last entry that exists when it starts. */
    Source<Streams.Entry, NotUsed> current() {
      return entries(() ->
          new EventLog(connection, connection.keys)
              .highest(stream)
              .thenApply(highest -> new EventCursor(this, Math.min(last, highest), false)));
    }

    /** Waits for the entries that do not exist yet. */
    Source<Streams.Entry, NotUsed> live() {
      return entries(() -> CompletableFuture.completedStage(new EventCursor(this, last, true)));
    }
  }

  private final KeyspaceConnection connection;
  private final Key stream;
  private final long last;
  private final Gaps gaps;
  private long after;
  private Streams.@Nullable Entry latest; // that it has read
  private boolean doubtsOffset;

  private EventCursor(Range range, long last, boolean live) {
    super(live);
    this.connection = range.connection;
    this.stream = new Key(range.stream);
    this.after = Math.max(0, range.after);
    this.last = last;
    this.gaps = range.gaps;
    this.doubtsOffset = gaps == Gaps.NOWHERE;
  }

  @Override
  CompletionStage<Optional<List<Streams.Entry>>> read(int limit) {
    if (doubtsOffset) {
      return checkOffset().thenApply(checked -> Optional.of(List.of()));
    } else if (after >= last) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    return connection
        .store()
        .thenCompose(store ->
            page(store, limit)
                .thenCompose(
                    page -> checkLatest(store, page).thenCompose(checked -> advance(page, limit))));
  }

  private CompletionStage<List<Streams.Entry>> page(KeyValues store, int limit) {
    return live
        ? await(store.streams().read(stream, EventLog.entryId(after), limit, WAIT))
        : store.streams().range(stream, EventLog.entryId(after + 1), EventLog.entryId(last), limit);
  }

  /** A stream's last ID never falls, unless the stream was deleted. */
  private CompletionStage<Void> checkOffset() {
    return new EventLog(connection, connection.keys)
        .highest(stream.bytes())
        .thenCompose(highest -> {
          if (highest < after) {
            throw gone();
          }
          return checkRest(highest);
        })
        .thenRun(() -> doubtsOffset = false);
  }

  /** If a trim has left no entry, a live reader would notice the gap only at the next event. */
  private CompletionStage<Void> checkRest(long highest) {
    if (gaps == Gaps.ANYWHERE || highest == after) {
      return CompletableFuture.completedStage(null);
    }
    return connection
        .store()
        .thenCompose(store -> store.streams().range(stream, EventLog.entryId(after + 1), "+", 1))
        .thenCompose(rest ->
            rest.isEmpty()
                ? checkErased(after + 1, highest)
                : CompletableFuture.completedStage(null));
  }

  /** A stream that was deleted may have grown beyond the offset again, with other entries. */
  private CompletionStage<Void> checkLatest(KeyValues store, List<Streams.Entry> page) {
    Streams.Entry known = latest;
    if (page.isEmpty() && (known != null || gaps == Gaps.NOWHERE)) {
      return checkOffset();
    } else if (known == null || !live) {
      return CompletableFuture.completedStage(null);
    }
    return store
        .streams()
        .range(stream, known.id(), known.id(), 1)
        .thenAccept(found -> {
          if (!found.isEmpty() && !found.getFirst().equals(known)) {
            throw gone();
          }
        });
  }

  private EventsGoneException gone() {
    return new EventsGoneException(
        ("the events of %s up to offset %d are gone: it was flushed, erased or restored. Rebuild what"
                + " was made from them, and start without an offset")
            .formatted(stream, after));
  }

  private CompletionStage<Optional<List<Streams.Entry>>> advance(
      List<Streams.Entry> page, int limit) {
    List<Long> numbers = new ArrayList<>(page.stream().map(EventCursor::numberOf).toList());
    long reached = page.isEmpty() ? after : numbers.getLast();
    boolean ends = !live && page.size() < limit && reached < last;
    if (ends) {
      numbers.add(last + 1);
    }
    CompletionStage<?> checked = CompletableFuture.completedStage(true);
    long before = after;
    for (long number : gaps == Gaps.ANYWHERE ? List.<Long>of() : numbers) {
      long from = before + 1;
      checked = number == from ? checked : checked.thenCompose(ok -> checkErased(from, number - 1));
      before = number;
    }
    return checked.thenApply(ok -> {
      after = ends ? last : reached;
      if (!page.isEmpty()) {
        latest = page.getLast();
      }
      return Optional.of(page.stream().filter(entry -> numberOf(entry) <= last).toList());
    });
  }

  /** A reader skips the events of an erased entity, and no others. */
  private CompletionStage<Void> checkErased(long from, long to) {
    return connection
        .call("ZCOUNT", connection.keys.erased(stream.bytes()), from, to)
        .thenAccept(erased -> {
          if (!erased.equals(ReplyValue.integer(to - from + 1))) {
            throw new EventsTrimmedException(
                ("the events %d to %d of %s were deleted, and the next has offset %d: to skip them,"
                        + " continue from offset %2$d")
                    .formatted(from, to, stream, to + 1));
          }
        });
  }

  static long numberOf(Streams.Entry entry) {
    return EventLog.numberOf(entry.id());
  }

  static Bytes field(Streams.Entry entry, String name) {
    return Objects.requireNonNull(
        entry.fields().get(Bytes.utf8(name)),
        () -> "entry %s was not written by the journal: it has no %s".formatted(entry.id(), name));
  }
}
