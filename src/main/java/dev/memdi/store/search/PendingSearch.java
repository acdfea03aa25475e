package dev.memdi.store.search;

import dev.memdi.api.Bytes;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.SearchException;
import dev.memdi.search.StoredIndex;
import dev.memdi.search.query.ParsedQuery;
import dev.memdi.search.shard.IndexAnswer;
import dev.memdi.search.shard.IndexRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A request that the store has admitted, on its way through an indexer.
 *
 * @param stored the definition at its admission
 * @param definition the parsed form of that
 * @param done is called once, on any thread: with null if the indexer can't answer, as when it was
 *     closed
 */
public record PendingSearch(
    IndexRequest request,
    StoredIndex stored,
    IndexDefinition definition,
    long arrivedNanos,
    Consumer<@Nullable IndexAnswer> done) {

  boolean isInfo() {
    return request.body() instanceof IndexRequest.Info;
  }

  public boolean isLate(long now) {
    return Duration.ofNanos(now - arrivedNanos).compareTo(request.timeout()) > 0;
  }

  IndexAnswer answer(IndexAnswer.Body body) {
    var header =
        new IndexAnswer.Header(
            stored.name(), stored.identity(), stored.version(), definition.prefixes());
    return new IndexAnswer(Optional.of(header), body);
  }

  /** The same request, which runs {@code fallback} if its indexer can't answer. */
  PendingSearch orElse(Runnable fallback) {
    return endingWith(answer -> {
      if (answer == null) {
        fallback.run();
      } else {
        done.accept(answer);
      }
    });
  }

  /** The same request, which runs {@code first} when it ends. */
  PendingSearch onEnd(Runnable first) {
    return endingWith(answer -> {
      first.run();
      done.accept(answer);
    });
  }

  private PendingSearch endingWith(Consumer<@Nullable IndexAnswer> other) {
    return new PendingSearch(request, stored, definition, arrivedNanos, other);
  }

  /** Whether {@code FT.ALTER} had added fields to that definition when this was admitted. */
  boolean isNewerThan(IndexDefinition indexed) {
    return definition.fields().size() > indexed.fields().size();
  }

  /**
   * Whether it uses a field that an older definition lacks. A word without a field uses all text
   * fields. Throws {@link SearchException} if the query is invalid.
   */
  boolean needsMoreThan(IndexDefinition older) {
    Predicate<Bytes> isNew = name -> definition.field(name) != null && older.field(name) == null;
    return switch (request.body()) {
      case IndexRequest.Info() -> true;
      case IndexRequest.TagValues(Bytes field) -> isNew.test(field);
      case IndexRequest.Search search ->
          (search.order() instanceof IndexRequest.Order.ByField(Bytes field, _)
                  && isNew.test(field))
              || search.content().fields().stream()
                  .map(IndexRequest.Returned::source)
                  .anyMatch(isNew)
              || !parsesAs(search.query(), older, search.query().parse(definition));
    };
  }

  private static boolean parsesAs(
      IndexRequest.QueryText query, IndexDefinition older, ParsedQuery expected) {
    try {
      return query.parse(older).equals(expected);
    } catch (SearchException unknownField) {
      return false;
    }
  }
}
