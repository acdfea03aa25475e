package dev.memdi.edge.resp.dispatch;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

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
  SCRIPTING,
  JSON,
  BLOOM,
  SEARCH;

  /** The categories of a command: {@code named}, and those that follow from its flags. */
  public static Set<Category> of(Set<Command.Flag> flags, Set<Category> named) {
    EnumSet<Category> all = EnumSet.noneOf(Category.class);
    all.addAll(named);
    flags.forEach(flag -> all.addAll(impliedBy(flag)));
    if (all.contains(SCRIPTING)) {
      all.remove(READ); // as in Redis, where the permission to read allows no scripts
    }
    if (!all.contains(FAST)) {
      all.add(SLOW);
    }
    return all;
  }

  private static Set<Category> impliedBy(Command.Flag flag) {
    return switch (flag) {
      case READONLY -> Set.of(READ);
      case WRITE -> Set.of(WRITE);
      case FAST -> Set.of(FAST);
      case ADMIN -> Set.of(ADMIN, DANGEROUS);
      case BLOCKING -> Set.of(BLOCKING);
      case PUBSUB -> Set.of(PUBSUB);
      default -> Set.of();
    };
  }

  /** Finds a category by its name, ignoring case. */
  public static Optional<Category> named(String name) {
    return Stream.of(values()).filter(it -> it.text().equalsIgnoreCase(name)).findFirst();
  }

  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
