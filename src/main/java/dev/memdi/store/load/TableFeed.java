package dev.memdi.store.load;

import dev.memdi.table.ChangedRows;
import dev.memdi.table.Table;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes views of a table, each with the rows that have changed since the previous one. Use it on
 * the table's thread.
 */
public final class TableFeed {
  /**
   * The table at a log index. Any one thread may read it, and must release the view.
   *
   * @param bytes of all keys, elements and values
   * @param nextDeadline the earliest deadline of a key or a field
   */
  public record Capture(
      long index, Table.View view, ChangedRows changes, long bytes, long nextDeadline) {}

  private final LongSupplier maxBytes;
  private volatile @Nullable ChangedRows changes;

  /** Creates a feed whose {@link ChangedRows} have the bound of the moment when they begin. */
  public TableFeed(LongSupplier maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Returns empty if a snapshot has replaced the table, or if another feed has taken it over. */
  public Optional<Capture> next(Table table, long index) {
    if (changes != null && !table.recordsChangesIn(changes)) {
      return Optional.empty();
    }
    ChangedRows before = changes == null ? new ChangedRows(0) : changes;
    changes = new ChangedRows(maxBytes.getAsLong());
    table.recordChangesIn(changes);
    return Optional.of(
        new Capture(index, table.view(index), before, table.bytes(), table.nextDeadline()));
  }

  /** Whether the next changes have used half of their bound. Any thread may ask. */
  public boolean isHalfFull() {
    return changes != null && changes.isHalfFull();
  }

  public void close(Table table) {
    if (changes != null && table.recordsChangesIn(changes)) {
      table.recordChangesIn(null);
    }
  }
}
