package dev.memdi.store.search;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.search.IndexDefinition;
import dev.memdi.table.StoredValue;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * The keys that an index has: those of one type under its prefixes, in database 0.
 *
 * @param prefixes in ascending order; none starts with another
 */
record IndexScope(CollectionType type, List<Bytes> prefixes) {

  static IndexScope of(IndexDefinition definition) {
    List<Bytes> disjoint = new ArrayList<>();
    for (Bytes prefix : new TreeSet<>(definition.prefixes())) {
      if (disjoint.isEmpty() || !prefix.startsWith(disjoint.getLast())) {
        disjoint.add(prefix);
      }
    }
    return new IndexScope(
        definition.isJson() ? CollectionType.JSON : CollectionType.HASH, disjoint);
  }

  /** Whether the key's name is in the scope. */
  boolean hasName(StoredValue stored) {
    for (int i = 0; i < prefixes.size(); i++) {
      if (stored.startsWith(prefixes.get(i))) {
        return isInFirstDatabase(stored);
      }
    }
    return false;
  }

  static boolean isInFirstDatabase(StoredValue stored) {
    return !stored.startsWith(Database.MARK) || Database.of(new Key(stored.key())) == 0;
  }

  boolean hasType(StoredValue stored) {
    return !stored.isRemoval() && stored.isCollection() && stored.type() == type;
  }
}
