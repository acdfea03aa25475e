package dev.memdi.routing.partition;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Consistency;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.ScanPages;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.routing.ShardCopy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The keys of a partition of which this node has no replica: first all values, then all
 * collections. Another node reads one page after the other, so each page is as of its own time.
 * Nothing is kept between them.
 */
final class ScannedSnapshot implements ShardCopy {
  private static final int PAGE = 5_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final BiConsumer<Request, Consumer<Outcome>> partition;
  private final Deque<Result.Entry> collections = new ArrayDeque<>(); // with their types as values
  private long pages;
  private boolean hasAllValues;
  private boolean hasAllNames;
  private Optional<Key> after = Optional.empty();
  private Optional<Bytes> afterElement = Optional.empty(); // of the first collection

  /**
   * @param partition executes requests
   */
  ScannedSnapshot(BiConsumer<Request, Consumer<Outcome>> partition) {
    this.partition = partition;
  }

  @Override
  public long revision() {
    return 0;
  }

  @Override
  public void next(Consumer<Next> whenDone) {
    partition.accept(
        new Request(read(), Ack.ONE, Consistency.ONE, TIMEOUT),
        outcome -> whenDone.accept(next(outcome)));
  }

  private synchronized Operation.Read read() {
    int limit = ScanPages.size(PAGE, pages++);
    if (!hasAllValues) {
      return new Operation.Scan(Bytes.EMPTY, after, limit);
    }
    if (collections.isEmpty()) {
      return new Operation.Names(Bytes.EMPTY, after, limit);
    }
    Result.Entry first = collections.getFirst();
    return new Operation.Elements(
        first.key(), type(first), new ElementQuery.Page(afterElement, limit));
  }

  private static CollectionType type(Result.Entry name) {
    return Arrays.stream(CollectionType.values())
        .filter(type -> type.text().equals(name.value().utf8()))
        .findFirst()
        .orElseThrow();
  }

  private synchronized Next next(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Done(Result.Page page, var _) -> hasAllValues ? names(page) : values(page);
      case Outcome.Done(Result.Elements found, var _) -> elements(found);
      default -> new Next.Lost("the nodes that have these keys don't answer");
    };
  }

  private Next values(Result.Page page) {
    hasAllValues = !page.more();
    after = hasAllValues ? Optional.empty() : Optional.of(page.entries().getLast().key());
    return new Next.Page(page.entries(), false);
  }

  private Next names(Result.Page page) {
    page.entries().stream().filter(name -> !name.value().isEmpty()).forEach(collections::add);
    hasAllNames = !page.more();
    after = hasAllNames ? after : Optional.of(page.entries().getLast().key());
    return new Next.Page(List.of(), true, isOver());
  }

  private Next elements(Result.Elements found) {
    Result.Entry name = collections.getFirst();
    boolean isFirst = afterElement.isEmpty();
    if (found.more()) {
      afterElement = Optional.of(found.elements().getLast().name());
    } else {
      afterElement = Optional.empty();
      collections.removeFirst();
    }
    Bytes part = new CollectionPart(type(name), isFirst, found.elements()).toBytes();
    return new Next.Page(
        found.elements().isEmpty()
            ? List.of()
            : List.of(new Result.Entry(name.key(), part, name.revision(), name.ttl())),
        true,
        isOver());
  }

  private boolean isOver() {
    return hasAllNames && collections.isEmpty();
  }

  @Override
  public void close() {
    // the other node has nothing to release
  }
}
