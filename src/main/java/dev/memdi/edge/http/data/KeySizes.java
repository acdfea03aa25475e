package dev.memdi.edge.http.data;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.command.DataType;
import dev.memdi.command.types.DataTypes;
import dev.memdi.edge.http.route.ProblemType;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Measures the keys of one page with Redis commands, so the user needs the permissions to these.
 * {@code ?sizes=true} counts the elements of collections. {@code ?largest=N} keeps the keys with
 * the most memory. It counts no elements, since eviction takes that for a use of the key.
 */
final class KeySizes {
  /** The reads that are in flight, so that other requests get their turn. */
  private static final int AT_ONCE = 100;

  private final RequestContext context;
  private final boolean countsElements;
  private final long largest; // 0 if memory is not measured
  private final Map<Key, Long> sizes = new ConcurrentHashMap<>();

  private KeySizes(RequestContext context, boolean countsElements, long largest) {
    this.context = context;
    this.countsElements = countsElements;
    this.largest = largest;
  }

  static KeySizes of(RequestContext context) {
    Optional<Long> largest = context.integer("largest");
    boolean counts = context.flag("sizes");
    if (largest.isPresent() && (largest.get() < 1 || counts)) {
      throw Rejection.invalid("largest must be at least 1, and can't be combined with sizes=true");
    }
    if ((counts || largest.isPresent()) && context.seesAllDatabases()) {
      throw Rejection.invalid("sizes and largest can't be combined with Memdi-Databases");
    }
    return new KeySizes(context, counts, largest.orElse(0L));
  }

  /** Measures the memory of all keys. */
  static KeySizes ofMemory(RequestContext context) {
    return new KeySizes(context, false, Long.MAX_VALUE);
  }

  boolean areWanted() {
    return countsElements || selects();
  }

  /** Whether it leaves out keys. */
  boolean selects() {
    return largest > 0;
  }

  /** Returns the rows of the answer, in its order. */
  CompletionStage<List<KeyPage.Row>> measure(List<KeyPage.Row> rows) {
    List<KeyPage.Row> wanted =
        selects()
            ? rows
            : rows.stream().filter(row -> countsElements && counterOf(row).isPresent()).toList();
    CompletionStage<Void> done = CompletableFuture.completedFuture(null);
    for (int from = 0; from < wanted.size(); from += AT_ONCE) {
      List<KeyPage.Row> some = wanted.subList(from, Math.min(wanted.size(), from + AT_ONCE));
      done = done.thenComposeAsync(_ -> measureAtOnce(some), context.backend().executor());
    }
    return done.thenApplyAsync(
        _ -> selects() ? largestOf(rows) : rows, context.backend().executor());
  }

  private static Optional<String> counterOf(KeyPage.Row row) {
    return DataTypes.named(row.type().utf8()).flatMap(DataType::countCommand);
  }

  private CompletionStage<Void> measureAtOnce(List<KeyPage.Row> rows) {
    RequestContext.Sending sending = context.sending();
    List<CompletableFuture<?>> reads = new ArrayList<>();
    for (KeyPage.Row row : rows) {
      Key key = row.entry().key();
      Bytes name = Database.name(key);
      List<Bytes> arguments =
          selects()
              ? List.of(Bytes.utf8("MEMORY"), Bytes.utf8("USAGE"), name)
              : List.of(Bytes.utf8(counterOf(row).orElseThrow()), name);
      CompletableFuture<?> read =
          CommandRoute.run(context, sending, arguments, Condition.ALWAYS, new CompletableFuture<>())
              .thenAccept(done -> keep(key, done))
              .exceptionally(failure -> {
                if (failure.getCause() instanceof Rejection refused
                    && refused.problem().type() == ProblemType.WRONG_TYPE) {
                  return null; // it was replaced after the page was read
                }
                throw new CompletionException(failure.getCause());
              })
              .toCompletableFuture();
      reads.add(read);
      if (read.isCompletedExceptionally()) {
        break; // one denial in the audit log is enough
      }
    }
    return CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new));
  }

  private void keep(Key key, Outcome.Done done) {
    if (done.result() instanceof Result.Replied(ReplyValue.Int(long size))) {
      sizes.put(key, size);
    }
  }

  private List<KeyPage.Row> largestOf(List<KeyPage.Row> rows) {
    return rows.stream()
        .filter(row -> sizeOf(row) >= 0)
        .sorted(Comparator.comparingLong(this::sizeOf).reversed())
        .limit(largest)
        .toList();
  }

  /** -1 if the key was not measured, or is gone. */
  long sizeOf(KeyPage.Row row) {
    return sizes.getOrDefault(row.entry().key(), -1L);
  }

  void write(JsonGenerator json, KeyPage.Row row) throws IOException {
    if (areWanted() && sizeOf(row) >= 0) {
      json.writeNumberField(selects() ? "memoryBytes" : "elements", sizeOf(row));
    }
  }
}
