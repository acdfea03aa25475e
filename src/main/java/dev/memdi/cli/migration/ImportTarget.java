package dev.memdi.cli.migration;

import dev.memdi.api.Bytes;
import dev.memdi.api.Step;
import dev.memdi.rdb.Piece;
import dev.memdi.rdb.RdbKey;
import java.util.List;

/** Receives the steps of an import. The default methods do nothing, as {@code --check} needs it. */
interface ImportTarget {
  String UNREADABLE = "the source has types that memdi cannot read";

  /** Prepares for a source's first key. Deletes what an earlier attempt has written. */
  default void begin() {}

  default void add(Step step) {}

  /** Runs a command on the definition of a search index, after all earlier steps. */
  default void changeIndex(List<Bytes> command) {}

  /** Announces a piece of a snapshot, before its steps. */
  default void count(RdbKey key, Piece piece, boolean isFirst) {}

  /** Notes a key or a command of a type that memdi can't read. Throws to stop the import. */
  default void skip(String what) {}

  /** Notes that a module has data outside of keys. That does not stop the import. */
  default void skipModuleData(String module) {}

  /** Returns when all steps are committed. */
  default void flush() {}

  /** Whether a read returns any element or a positive count, after all earlier steps. */
  default boolean finds(Step read) {
    return false;
  }

  /** Deletes keys. */
  default void clear(KeyScope scope) {}
}
