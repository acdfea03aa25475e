package dev.memdi.search.query;

import dev.memdi.api.Bytes;
import dev.memdi.search.Language;
import java.util.List;
import java.util.Optional;

/**
 * The options of a command that change what its query matches.
 *
 * @param language empty for that of the index
 * @param fields the only text fields to search; empty for all
 * @param keys the only keys that match; empty for all
 * @param filters further queries that each match must satisfy. They add nothing to a score
 */
public record QueryModifiers(
    Optional<Language> language,
    List<Bytes> fields,
    List<Bytes> keys,
    Proximity proximity,
    List<Bytes> filters) {
  public static final QueryModifiers NONE =
      new QueryModifiers(Optional.empty(), List.of(), List.of(), Proximity.ANY, List.of());

  /** Whether they have any effect on an index in English. */
  public boolean changeEnglishQuery() {
    return !new QueryModifiers(
            language.filter(it -> it != Language.ENGLISH), fields, keys, proximity, filters)
        .equals(NONE);
  }
}
