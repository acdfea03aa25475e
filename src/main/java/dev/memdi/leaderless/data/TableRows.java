package dev.memdi.leaderless.data;

import dev.memdi.api.Key;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.table.Deadlines;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Holds the rows of a {@link VersionTable}. A change whose read fails has no effect. */
sealed interface TableRows permits TreeRows, EngineRows {
  /** The present rows. */
  OrderedCells cells();

  Deadlines deadlines();

  /** Returns the previous row. {@code row} encodes {@code versions}, and is null without any. */
  @Nullable StoredValue put(Key key, List<Version> versions, @Nullable StoredValue row);

  /** Removes those elements of a collection, and passes each to {@code removed}. */
  void removeElements(Key collection, Predicate<StoredValue> which, Consumer<StoredValue> removed);

  /** The rows as of now. */
  VersionTable.Contents view();
}
