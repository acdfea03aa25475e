package dev.memdi.cli.migration;

import dev.memdi.api.Database;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import java.util.BitSet;
import java.util.Optional;

/** The keys that a source supplies: those of one database or all, in some hash slots or all. */
record KeyScope(int database, Optional<BitSet> slots) {
  static final int ALL_DATABASES = -1;
  static final KeyScope ALL = new KeyScope(ALL_DATABASES, Optional.empty());

  KeyScope in(int other) {
    return new KeyScope(other, slots);
  }

  boolean has(long other) {
    return database == ALL_DATABASES || database == other;
  }

  /** Indexes belong to database 0. Each primary of a cluster has them, so one supplies them. */
  boolean hasIndexes() {
    return has(0) && slots.map(own -> own.get(0)).orElse(true);
  }

  boolean has(Key key) {
    int own = Database.of(key);
    return own != Database.SCRIPTS
        && has(own)
        && (slots.isEmpty() || slots.get().get(HashSlot.of(key)));
  }
}
