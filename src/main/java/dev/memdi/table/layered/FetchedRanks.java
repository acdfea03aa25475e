package dev.memdi.table.layered;

import dev.memdi.api.Bytes;
import dev.memdi.engine.EngineReader;
import dev.memdi.table.Elements;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Asks a table on another node for ranks, so that the elements before them need not be fetched. It
 * corrects the answers by the changes that were made here. A question is a row that no store has.
 *
 * <pre>
 *   row = 7 | part | 0 | rank      value = rank | key of the element with that rank
 *   row = 7 | part | 1 | key       value = number of the elements below the key | key
 * </pre>
 */
final class FetchedRanks {
  /** Not that of a {@link RowKind}. */
  static final byte CODE = 7;

  private static final byte BY_RANK = 0;
  private static final byte BY_KEY = 1;
  private static final int KIND_AT = 1 + Elements.start(0, 0).length;

  /** Each answer passes all changes, so a run with more of them scans instead. */
  private static final int MAX_CHANGES = 1 << 14;

  /** A key, which need not exist, and the number of elements below it in its part. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Ranked(byte[] key, long rank) {}

  private record Change(KeyRange range, long growth) {}

  private final EngineReader rows;
  private final List<Change> changes = new ArrayList<>();

  FetchedRanks(EngineReader rows) {
    this.rows = rows;
  }

  /** The start of the questions on a collection. */
  static Bytes start(long number) {
    return Bytes.wrap(new byte[] {CODE}).concat(Bytes.wrap(Elements.prefix(number)));
  }

  /** The value of a question's row; null if the part has too few elements. */
  static byte @Nullable [] answer(OrderedCells elements, byte[] row) {
    byte[] part = Arrays.copyOfRange(row, 1, KIND_AT);
    byte[] asked = Arrays.copyOfRange(row, KIND_AT + 1, row.length);
    if (row[KIND_AT] == BY_KEY) {
      return value(elements.rank(part, asked), asked);
    }
    long rank = ByteBuffer.wrap(asked).getLong();
    StoredValue found = rank < elements.count(part) ? elements.at(part, rank) : null;
    return found == null ? null : value(rank, found.key().array());
  }

  private static byte[] value(long rank, byte[] key) {
    return ByteBuffer.allocate(Long.BYTES + key.length).putLong(rank).put(key).array();
  }

  /** The number of elements in a range has grown by that much. */
  void changed(KeyRange range, long growth) {
    if (changes.size() < MAX_CHANGES) {
      changes.add(new Change(range, growth));
    }
  }

  /** A key whose rank differs from that one by no more than the changes; null if none is known. */
  @Nullable Ranked near(byte[] part, long rank) {
    return ask(part, BY_RANK, ByteBuffer.allocate(Long.BYTES).putLong(rank).array());
  }

  /** Returns null if the rank is not known. */
  @Nullable Ranked of(byte[] part, byte[] key) {
    return ask(part, BY_KEY, key);
  }

  private @Nullable Ranked ask(byte[] part, byte kind, byte[] asked) {
    ByteBuffer row = ByteBuffer.allocate(KIND_AT + 1 + asked.length);
    row.put(CODE).put(part).put(kind).put(asked);
    byte[] value = changes.size() < MAX_CHANGES ? rows.get(row.array()) : null;
    if (value == null) {
      return null;
    }
    long rank = ByteBuffer.wrap(value).getLong();
    KeyRange below = new KeyRange(part, Arrays.copyOfRange(value, Long.BYTES, value.length));
    for (Change change : changes) {
      if (change.range.overlaps(below)) {
        if (KeyRange.isBelow(below.to(), change.range.to())) {
          return null; // it is not known how much of that range was below the key
        }
        rank += change.growth;
      }
    }
    return new Ranked(below.to(), rank);
  }
}
