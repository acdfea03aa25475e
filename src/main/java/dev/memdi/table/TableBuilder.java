package dev.memdi.table;

import java.util.List;

/** Builds the contents of a table from the rows of a snapshot. Not thread-safe. */
public interface TableBuilder {
  /** Adds keys and elements. Each list ascends, and lies above what was added before. */
  void add(List<StoredValue> keys, List<StoredValue> elements);

  /** The contents, for {@link Table#restore}. They are the state at that log index. */
  Table.View build(long index);

  /** The heap that the rows take so far; 0 if they go to a storage engine. */
  default long footprint() {
    return 0;
  }

  /** Frees what was added or built. No table may have restored it. */
  void discard();
}
