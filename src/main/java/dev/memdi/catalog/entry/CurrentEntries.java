package dev.memdi.catalog.entry;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Reads the entries of nodes or of shards from the catalog's keyspace. A node's copy of the catalog
 * may lack the last orders, so whoever waits for the end of a move would not see it begin.
 */
public final class CurrentEntries {
  private static final int PAGE = 1_000;

  private final String prefix;
  private final Function<Operation, CompletionStage<Outcome>> reads;
  private final TreeMap<Key, ClusterCatalog.Stored> entries;
  private final ClusterCatalog copy;
  private final CompletableFuture<ClusterCatalog> answer = new CompletableFuture<>();

  private CurrentEntries(
      ClusterCatalog copy, String prefix, Function<Operation, CompletionStage<Outcome>> reads) {
    this.prefix = prefix;
    this.copy = copy;
    this.reads = reads;
    this.entries = new TreeMap<>(copy.entries());
    entries.keySet().removeAll(copy.startingWith(prefix).keySet());
  }

  /**
   * Returns {@code copy} with the present entries whose keys start with {@code prefix}. Fails if
   * the catalog can't be read.
   */
  public static CompletionStage<ClusterCatalog> in(
      ClusterCatalog copy, String prefix, Function<Operation, CompletionStage<Outcome>> reads) {
    CurrentEntries current = new CurrentEntries(copy, prefix, reads);
    current.readPage(Optional.empty());
    return current.answer;
  }

  private void readPage(Optional<Key> after) {
    var _ =
        reads.apply(new Operation.Scan(Bytes.utf8(prefix), after, PAGE)).thenAccept(this::answered);
  }

  private void answered(Outcome outcome) {
    switch (outcome) {
      case Outcome.Done(Result.Page page, var _) -> {
        page.entries()
            .forEach(entry ->
                entries.put(
                    entry.key(),
                    new ClusterCatalog.Stored(
                        CatalogEntry.parse(entry.value()), entry.revision())));
        if (page.more() && !page.entries().isEmpty()) {
          readPage(Optional.of(page.entries().getLast().key()));
        } else {
          answer.complete(new ClusterCatalog(copy.epoch(), entries));
        }
      }
      case Outcome.Refused(Refusal refusal) -> fail(refusal.message());
      case Outcome.Unknown(String why) -> fail(why);
      case Outcome.Done other -> fail(other.toString());
    }
  }

  private void fail(String why) {
    answer.completeExceptionally(new IllegalStateException("the catalog can't be read: " + why));
  }
}
