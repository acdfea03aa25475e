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
final class LogCursor extends StreamCursor {
  private final KeyspaceConnection connection;
  private final Key stream;
  private final long last;
  private final boolean live;
  private long after;

  private LogCursor(
      KeyspaceConnection connection, Bytes stream, long after, long last, boolean live) {
    super(live);
    this.connection = connection;
    this.stream = new Key(stream);
    this.after = Math.max(0, after);
    this.last = last;
    this.live = live;
  }

  /** The stored entries above {@code after}, up to {@code last}. */
  static Source<Streams.Entry, NotUsed> stored(
      KeyspaceConnection connection, Bytes stream, long after, long last) {
    return entries(() ->
        CompletableFuture.completedStage(
            new LogCursor(connection, stream, after, last, /* live= */ false)));
  }

  /** Like {@link #stored}, but it ends at the last entry that exists when it starts. */
  static Source<Streams.Entry, NotUsed> current(
      KeyspaceConnection connection, Bytes stream, long after, long last) {
    return entries(() ->
        new EventLog(connection, connection.keys)
            .highest(stream)
            .thenApply(highest ->
                new LogCursor(
                    connection, stream, after, Math.min(last, highest), /* live= */ false)));
  }

  /** Like {@link #stored}, but it waits for the entries that do not exist yet. */
  static Source<Streams.Entry, NotUsed> live(
      KeyspaceConnection connection, Bytes stream, long after, long last) {
    return entries(() ->
        CompletableFuture.completedStage(
            new LogCursor(connection, stream, after, last, /* live= */ true)));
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
          if (!live && page.size() < limit) {
            after = last;
          } else if (!page.isEmpty()) {
            after = numberOf(page.getLast());
          }
          return Optional.of(page.stream().filter(entry -> numberOf(entry) <= last).toList());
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
