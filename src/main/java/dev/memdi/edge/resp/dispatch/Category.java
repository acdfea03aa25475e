package dev.memdi.edge.resp.dispatch;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The command categories of Redis' ACLs, in the order of {@code ACL CAT}. */
public enum Category {
  KEYSPACE,
  READ,
  WRITE,
  SET,
  SORTEDSET,
  LIST,
  HASH,
  STRING,
  BITMAP,
  HYPERLOGLOG,
  GEO,
  STREAM,
  PUBSUB,
  ADMIN,
  FAST,
  SLOW,
  BLOCKING,
  DANGEROUS,
  CONNECTION,
  TRANSACTION,
  SCRIPTING;

  private static final Map<String, Set<Category>> BY_FLAG =
      Map.of(
          "readonly", Set.of(READ),
          "write", Set.of(WRITE),
          "fast", Set.of(FAST),
          "admin", Set.of(ADMIN, DANGEROUS),
          "pubsub", Set.of(PUBSUB),
          "blocking", Set.of(BLOCKING));

  /** The categories of a command: {@code named}, and those that follow from its flags. */
  public static Set<Category> of(List<String> flags, Set<Category> named) {
    EnumSet<Category> all = EnumSet.noneOf(Category.class);
    all.addAll(named);
    flags.forEach(flag -> all.addAll(BY_FLAG.getOrDefault(flag, Set.of())));
    if (!all.contains(FAST)) {
      all.add(SLOW);
    }
    return all;
  }

  /** Finds a category by its name, ignoring case. */
  public static Optional<Category> named(String name) {
    for (Category category : values()) {
      if (category.text().equalsIgnoreCase(name)) {
        return Optional.of(category);
      }
    }
    return Optional.empty();
  }

  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
