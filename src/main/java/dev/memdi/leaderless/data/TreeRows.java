package dev.memdi.leaderless.data;

import dev.memdi.api.Key;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.table.BPlusTree;
import dev.memdi.table.Deadlines;
import dev.memdi.table.StoredValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The rows of a partition in the heap. */
record TreeRows(BPlusTree cells, Deadlines deadlines) implements TableRows {
  @Override
  public @Nullable StoredValue put(Key key, List<Version> versions, @Nullable StoredValue row) {
    return row == null ? cells.remove(key.bytes().array()) : cells.put(row);
  }

  @Override
  public void removeElements(
      Key collection, Predicate<StoredValue> which, Consumer<StoredValue> removed) {
    byte[] from = collection.bytes().array();
    byte[] to = TableKeys.endOf(collection).bytes().array();
    List<StoredValue> left = new ArrayList<>();
    cells.scan(
        from,
        to,
        row -> {
          if (!which.test(row)) {
            return left.add(row);
          }
          removed.accept(row);
          return true;
        });
    if (left.size() < cells.count(from)) {
      cells.removeRange(from, to);
      left.forEach(cells::put);
    }
  }

  @Override
  public VersionTable.Contents view() {
    return VersionTable.Contents.of(cells.view(), null);
  }
}
