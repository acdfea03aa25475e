package dev.memdi.table;

import dev.memdi.api.Database;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The number of a table's keys with a TTL, in each database. One thread writes, and any reads. */
public final class TtlCounts {
  private final AtomicLongArray counts = new AtomicLongArray(Database.SCRIPTS + 1);

  public long in(int database) {
    return counts.getOpaque(database);
  }

  /** Counts a change of one key; null stands for no value. */
  public void replace(@Nullable StoredValue before, @Nullable StoredValue after) {
    boolean had = before != null && before.hasDeadline();
    if (had != (after != null && after.hasDeadline())) {
      int database = Table.databaseOf(Objects.requireNonNull(had ? before : after));
      counts.setOpaque(database, counts.getPlain(database) + (had ? -1 : 1));
    }
  }

  /** The counts by database, without the zeros at the end. */
  public List<Long> toList() {
    int used = IntStream.range(0, counts.length()).filter(n -> in(n) != 0).max().orElse(-1);
    return IntStream.rangeClosed(0, used).mapToObj(this::in).toList();
  }

  public void restore(List<Long> saved) {
    for (int n = 0; n < counts.length(); n++) {
      counts.setOpaque(n, n < saved.size() ? saved.get(n) : 0);
    }
  }
}
