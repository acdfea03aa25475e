package dev.memdi.cli.migration;

import dev.memdi.api.Step;
import dev.memdi.rdb.Piece;
import dev.memdi.rdb.RdbKey;

/** Receives the steps of an import. */
interface ImportTarget extends IndexReplay.Target {
  String UNREADABLE = "the source has types that memdi cannot read";

  /** Prepares for a source's first key. Deletes what an earlier attempt has written. */
  void begin();

  void add(Step step);

  /** Announces a piece of a snapshot, before its steps. */
  void count(RdbKey key, Piece piece, boolean isFirst);

  /** Notes that a module has data outside of keys. That does not stop the import. */
  void skipModuleData(String module);

  /** Returns when all steps are committed. */
  void flush();

  /** Whether a read returns any element or a positive count, after all earlier steps. */
  default boolean finds(Step read) {
    return false;
  }

  /** Deletes keys. */
  void clear(KeyScope scope);
}
