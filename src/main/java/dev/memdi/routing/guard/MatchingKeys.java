package dev.memdi.routing.guard;

import dev.memdi.access.Prefixes;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.ScanPages;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Lists or counts only the keys that a user's patterns match. It reads pages until it finds a
 * match, because a page that ends with a forbidden key would reveal that key.
 */
final class MatchingKeys {
  private static final int PAGE = 1_000;

  private final BiConsumer<Operation, Consumer<Outcome>> execution;
  private final Prefixes readable;
  private final Operation read;
  private final Consumer<Outcome> whenDone;
  private long count;
  private long pages;

  /** {@code read} lists or counts the keys with a prefix. */
  MatchingKeys(
      BiConsumer<Operation, Consumer<Outcome>> execution,
      Prefixes readable,
      Operation read,
      Consumer<Outcome> whenDone) {
    this.execution = execution;
    this.readable = readable;
    this.read = read;
    this.whenDone = whenDone;
  }

  void start() {
    execution.accept(
        read instanceof Operation.Count ? page(Optional.empty()) : read, this::arrived);
  }

  private Operation page(Optional<Key> after) {
    int limit = ScanPages.size(PAGE, pages++);
    return switch (read) {
      case Operation.Scan scan -> new Operation.Scan(scan.prefix(), after, limit);
      case Operation.Names names -> new Operation.Names(names.prefix(), after, limit);
      case Operation.Count all -> new Operation.Names(all.prefix(), after, limit);
      default -> throw new IllegalArgumentException("it lists no keys: " + read);
    };
  }

  private void arrived(Outcome outcome) {
    if (!(outcome instanceof Outcome.Done(Result.Page page, var assurance))) {
      whenDone.accept(outcome);
      return;
    }
    List<Result.Entry> found =
        page.entries().stream().filter(it -> readable.contains(Database.name(it.key()))).toList();
    count += found.size();
    boolean counts = read instanceof Operation.Count;
    if (page.more() && !page.entries().isEmpty() && (counts || found.isEmpty())) {
      execution.accept(page(Optional.of(page.entries().getLast().key())), this::arrived);
    } else {
      Result result = counts ? new Result.Counted(count) : new Result.Page(found, page.more());
      whenDone.accept(new Outcome.Done(result, assurance));
    }
  }
}
