package dev.memdi.table;

import dev.memdi.api.Bytes;
import dev.memdi.api.Refusal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The elements of one hash without the fields that have expired but are still stored. A hash stays
 * usable that way while the log removes a million of them, a few thousand at a time.
 */
public final class LiveFields implements OrderedCells {
  /** The maximum number of expired fields that a write steps over under the limits of memdi 0.2. */
  public static final int MAX_SKIPPED = 10_000;

  /** The refusal of a scan or a sample while there are more. */
  public static final Refusal TOO_MANY = new Refusal.Busy("the hash's queue of expired fields");

  private final OrderedCells cells;
  private final FieldDeadlines deadlines;
  private final byte[] fields;
  private final long time;

  private LiveFields(OrderedCells cells, long number, long time) {
    this.cells = cells;
    this.deadlines = new FieldDeadlines(cells, number);
    this.fields = Elements.start(number, Elements.MAIN);
    this.time = time;
  }

  /** The elements of a key's collection at that time; {@code cells} itself if none has expired. */
  public static OrderedCells of(OrderedCells cells, @Nullable StoredValue key, long time) {
    return key != null && key.hasDueField(time) ? new LiveFields(cells, key.number(), time) : cells;
  }

  /** The number of fields that a scan of these cells may have to step over. */
  public static long hidden(OrderedCells cells) {
    return cells instanceof LiveFields live ? live.deadlines.countDue(live.time) : 0;
  }

  /** Whether an old log refuses a scan or a sample of these cells with {@link #TOO_MANY}. */
  public static boolean hidesTooMany(OrderedCells cells) {
    return cells instanceof LiveFields live && live.deadlines.hasMoreDue(live.time, MAX_SKIPPED);
  }

  @Override
  public @Nullable StoredValue get(byte[] key) {
    StoredValue stored = cells.get(key);
    return stored == null || isHidden(stored) ? null : stored;
  }

  @Override
  public void scan(byte[] from, byte @Nullable [] to, BPlusTree.Visitor visitor) {
    cells.scan(from, to, stored -> isHidden(stored) || visitor.visit(stored));
  }

  @Override
  public long count(byte[] prefix) {
    return cells.count(prefix) - (Arrays.equals(prefix, fields) ? deadlines.countDue(time) : 0);
  }

  /** Includes the expired fields, since they still take memory. */
  @Override
  public long totalWeight(byte[] prefix) {
    return cells.totalWeight(prefix);
  }

  /**
   * Finds each rank among all fields, and then moves on by the number of expired ones before it.
   */
  @Override
  public void select(byte[] prefix, long[] ranks, BPlusTree.Visitor visitor) {
    List<Bytes> expired = deadlines.due(time, MAX_SKIPPED + 1);
    if (!Arrays.equals(prefix, fields)
        || expired.size() > MAX_SKIPPED
        || (long) ranks.length * expired.size() > cells.count(prefix)) {
      OrderedCells.super.select(prefix, ranks, visitor); // one scan is less work
      return;
    }
    Collections.sort(expired);
    List<Bytes> starts = new ArrayList<>();
    cells.select(prefix, ranks, stored -> starts.add(Elements.nameOf(stored)));
    boolean[] continues = {true};
    for (int i = 0; i < starts.size() && continues[0]; i++) {
      int place = Collections.binarySearch(expired, starts.get(i));
      int[] toSkip = {place < 0 ? -place - 1 : place};
      scan(
          Elements.key(deadlines.number(), Elements.MAIN, starts.get(i)),
          OrderedCells.behind(fields),
          stored -> {
            continues[0] = toSkip[0] > 0 || visitor.visit(stored);
            return toSkip[0]-- > 0;
          });
    }
  }

  private boolean isHidden(StoredValue stored) {
    return stored.startsWith(Bytes.wrap(fields)) && deadlines.of(Elements.nameOf(stored)) <= time;
  }
}
