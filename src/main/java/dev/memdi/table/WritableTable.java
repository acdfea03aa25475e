package dev.memdi.table;

import dev.memdi.api.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a write needs of a {@link Table}. */
public interface WritableTable {
  @Nullable StoredValue get(Key key);

  /** Returns the previous value. */
  @Nullable StoredValue put(byte[] key, StoredValue stored);

  /** Returns the previous value. */
  @Nullable StoredValue remove(Key key);

  Elements elements();

  /** The earliest deadline, or {@link StoredValue#NO_DEADLINE}. */
  long nextDeadline();

  /**
   * At most {@code limit} keys that have expired at {@code shardTime}, or have a field that has,
   * earliest first.
   */
  List<Key> due(long shardTime, int limit);
}
