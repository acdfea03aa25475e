package dev.memdi.pekko;

import dev.memdi.Streams;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/** Reads a range of one stream of the {@link EventLog}. */
final class EventCursor extends StreamCursor {
  /** Where entries may be missing. Anywhere else, that fails the stream. */
  enum Gaps {
    ANYWHERE,
    AT_START,
    NOWHERE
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
  private long after;
  private Gaps gaps;

  private EventCursor(Range range, long last, boolean live) {
    super(live);
    this.connection = range.connection;
    this.stream = new Key(range.stream);
    this.after = Math.max(0, range.after);
    this.last = last;
    this.gaps = range.gaps;
  }

  @Override
  CompletionStage<Optional<List<Streams.Entry>>> read(int limit) {
    if (after >= last) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    return connection
        .store()
        .thenCompose(store ->
            live
                ? await(store.streams().read(stream, EventLog.entryId(after), limit, WAIT))
                : store
                    .streams()
                    .range(stream, EventLog.entryId(after + 1), EventLog.entryId(last), limit))
        .thenApply(page -> {
          page.forEach(entry -> advanceTo(numberOf(entry)));
          if (!live && page.size() < limit && after < last) {
            advanceTo(last + 1);
            after = last;
          }
          return Optional.of(page.stream().filter(entry -> numberOf(entry) <= last).toList());
        });
  }

  private void advanceTo(long number) {
    if (gaps == Gaps.NOWHERE && number != after + 1) {
      throw new IllegalStateException(
          "the events %d to %d of %s were deleted: to skip them, continue from offset %2$d"
              .formatted(after + 1, number - 1, stream));
    }
    gaps = gaps == Gaps.AT_START ? Gaps.NOWHERE : gaps;
    after = number;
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
