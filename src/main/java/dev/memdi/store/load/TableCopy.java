package dev.memdi.store.load;

import dev.memdi.api.Bytes;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.resharding.ReshardingRules;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.search.StoredIndex;
import dev.memdi.table.ChangedRows;
import dev.memdi.table.Elements;
import dev.memdi.table.FieldDeadlines;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which rows of a changing table go into the pages for the new shards. Not thread-safe.
 *
 * <p>It scans the table once, over many <em>rounds</em>. Each round has a new view. It first writes
 * the changes of the keys that the scan has passed, and then continues the scan. So after a round,
 * the pages have had the view's rows up to the scan's position. No view is held for long, and
 * changes do not pile up, however large the table is.
 */
public final class TableCopy {
  /** Pages of small keys take long to fill and to apply, so a step of the scan ends earlier. */
  private static final int MAX_KEYS_PER_STEP = 2_048;

  private final ShardGeneration to;
  private final SortedMap<Integer, LoadPage> pages;
  private final int pageBytes;
  private final ReshardingRules rules;
  private final ShardLocalKeys localKeys;
  private @Nullable Bytes lastKey; // that the scan has reached
  private @Nullable Bytes nextElement; // of that key, if the scan has stopped within it
  private boolean scanned;
  private long scannedBytes;
  private long scannedRows;

  /**
   * Creates a copy that has written nothing yet.
   *
   * @param pages one for each of the {@link #targets}
   * @param pageBytes a page of this size is full. It exceeds that size by about one row
   */
  public TableCopy(
      ShardGeneration to,
      SortedMap<Integer, LoadPage> pages,
      int pageBytes,
      ReshardingRules rules) {
    this.to = to;
    this.pages = pages;
    this.pageBytes = pageBytes;
    this.rules = rules;
    this.localKeys = new ShardLocalKeys(to.shards());
  }

  /** The new shards that share slots with an old one, each counted within its generation. */
  public static List<Integer> targets(int source, ShardGeneration from, ShardGeneration to) {
    return IntStream.range(0, HashSlot.SLOTS)
        .filter(slot -> HashSlot.shardOf(slot, from.shards()) == source)
        .map(slot -> HashSlot.shardOf(slot, to.shards()))
        .distinct()
        .boxed()
        .toList();
  }

  public boolean isScanned() {
    return scanned;
  }

  /** The approximate bytes of the keys, elements and values that the scan has passed. */
  public long scannedBytes() {
    return scannedBytes;
  }

  /** The number of keys and elements that the scan has passed. */
  public long scannedRows() {
    return scannedRows;
  }

  /** Begins a round. The previous one must have written all its changes. */
  public Round begin(TableFeed.Capture capture) {
    return new Round(capture);
  }

  /**
   * The work on one view. Each call returns at a full page, which the caller takes before the next
   * call.
   */
  public final class Round {
    private final OrderedCells keys;
    private final OrderedCells elements;
    private final ChangedRows changes;
    private final Iterator<Bytes> changedKeys;
    private @Nullable ElementCopy unfinished;
    private boolean full;

    private Round(TableFeed.Capture capture) {
      this.keys = capture.view().keys();
      this.elements = capture.view().elements();
      this.changes = capture.changes();
      this.changedKeys = changes.keys().iterator();
    }

    public boolean hasChanges() {
      return unfinished != null || changedKeys.hasNext();
    }

    public void writeChanges() {
      full = false;
      if (unfinished != null) {
        unfinished.repeatKey();
        unfinished = unfinished.write() ? null : unfinished;
      }
      while (!full && changedKeys.hasNext()) {
        Bytes key = changedKeys.next();
        if (scanned || (lastKey != null && key.compareTo(lastKey) <= 0)) {
          writeChange(key);
        }
      }
    }

    private void writeChange(Bytes key) {
      StoredValue stored = keys.get(key.array());
      Optional<ChangedRows.OfCollection> within =
          stored != null && stored.hasElements()
              ? changes
                  .within(key, stored.number())
                  .filter(some -> some.ranges().isEmpty() || !LoadApplier.isHash(stored))
              : Optional.empty();
      ElementCopy copy = writeKey(key, stored, within.isPresent());
      if (within.isEmpty() && nextElement != null && Objects.equals(key, lastKey)) {
        nextElement = copy == null ? null : copy.position; // the scan starts this key again
      } else if (copy != null) {
        within.ifPresent(copy::limitTo);
        unfinished = copy.write() ? null : copy;
      }
    }

    /** Continues the scan. Call it only after all changes were written. */
    public void scan() {
      full = false;
      if (lastKey != null && nextElement != null) {
        scanKey(lastKey, keys.get(lastKey.array()));
      }
      if (!full) {
        long stepEnd = scannedRows + MAX_KEYS_PER_STEP;
        keys.scan(
            lastKey == null ? new byte[0] : OrderedCells.after(lastKey.array()),
            null,
            stored -> {
              Bytes key = stored.key();
              scannedBytes += (long) key.length() + stored.length();
              scanKey(key, stored);
              full |= ++scannedRows >= stepEnd;
              return !full;
            });
        scanned = !full;
      }
    }

    private void scanKey(Bytes key, @Nullable StoredValue stored) {
      Bytes resumeAt = nextElement;
      lastKey = key;
      nextElement = null;
      ElementCopy copy = writeKey(key, stored, resumeAt != null);
      if (copy != null) {
        copy.position = resumeAt == null ? copy.position : resumeAt;
        nextElement = copy.write() ? null : copy.position;
        scannedBytes += copy.bytes;
        scannedRows += copy.rows;
      }
    }

    /** Writes a key or its removal. Returns the copy of its elements, if it has any. */
    private @Nullable ElementCopy writeKey(
        Bytes key, @Nullable StoredValue stored, boolean keepsElements) {
      if (stored != null && ShardLocalKeys.isScriptTime(key)) {
        pages.forEach((target, page) ->
            page.putKey(LoadPage.RAISE_SCRIPT_TIME, localKeys.scriptTimeOf(target), stored));
      }
      if (StoredIndex.isKey(key)) {
        pages.forEach((target, page) -> writeIndex(page, localKeys.indexIn(target, key), stored));
        return null;
      }
      if (!ShardLocalKeys.isCopied(key)) {
        return null;
      }
      int target = to.shardOf(new Key(key));
      LoadPage page = Objects.requireNonNull(pages.get(target), "a key is in the wrong shard");
      Bytes name = localKeys.nameIn(target, key);
      if (stored != null) {
        page.putKey(keepsElements ? LoadPage.UPDATE_KEY : LoadPage.REPLACE_KEY, name, stored);
      } else if (sendsRemovals()) {
        page.removeKey(name);
      }
      full = page.size() >= pageBytes;
      return stored != null && stored.hasElements() ? new ElementCopy(page, name, stored) : null;
    }

    private void writeIndex(LoadPage page, Bytes name, @Nullable StoredValue stored) {
      if (stored == null || stored.isCollection()) {
        page.removeKey(name);
      } else {
        Bytes whole = stored.string(elements);
        page.putKey(
            LoadPage.REPLACE_KEY,
            name,
            StoredValue.of(name, whole, stored.revision(), StoredValue.NO_DEADLINE));
      }
      full |= page.size() >= pageBytes;
    }

    private boolean sendsRemovals() {
      return rules.follows(ReshardingRules.Rule.REMOVED_ROWS_ARE_SENT);
    }

    /** Writes all elements of one key, or the changed ones. */
    private final class ElementCopy {
      private final LoadPage page;
      private final Bytes name;
      private final StoredValue owner;
      private final Bytes limit; // behind the parts that loads carry
      private Iterator<Map.Entry<Bytes, Bytes>> ranges = Collections.emptyIterator();
      private Iterator<Bytes> changed = Collections.emptyIterator();
      private @Nullable Bytes position; // in the current range
      private Bytes end; // of the current range
      private long bytes;
      private long rows;

      ElementCopy(LoadPage page, Bytes name, StoredValue owner) {
        long number = owner.number();
        this.page = page;
        this.name = name;
        this.owner = owner;
        this.limit =
            Bytes.wrap(
                LoadApplier.isHash(owner)
                    ? Elements.start(number, FieldDeadlines.BY_TIME)
                    : Elements.prefix(number + 1));
        this.position = Bytes.wrap(Elements.start(number, Elements.MAIN));
        this.end = limit;
      }

      void limitTo(ChangedRows.OfCollection within) {
        position = null;
        ranges = within.ranges().entrySet().iterator();
        changed = within.elements().iterator();
      }

      void repeatKey() {
        page.putKey(LoadPage.UPDATE_KEY, name, owner);
      }

      /** Returns whether all is written. It makes progress even if the key has filled the page. */
      boolean write() {
        do {
          if (position != null) {
            byte[] from = position.array();
            position = null;
            elements.scan(from, end.array(), this::writeScanned);
          } else if (ranges.hasNext()) {
            Map.Entry<Bytes, Bytes> range = ranges.next();
            position = range.getKey(); // the removal may have been undone
            end = range.getValue();
            page.removeRange(position, end);
          } else if (changed.hasNext()) {
            writeChanged(changed.next());
          } else {
            return true;
          }
          full = page.size() >= pageBytes;
        } while (!full);
        return false;
      }

      private boolean writeScanned(StoredValue element) {
        page.putElement(element);
        rows++;
        bytes += element.cell().length - Elements.nameAt(element);
        if (page.size() >= pageBytes) {
          position = Bytes.wrap(OrderedCells.after(element.key().array()));
        }
        return position == null;
      }

      private void writeChanged(Bytes key) {
        if (key.compareTo(limit) >= 0) {
          return;
        }
        StoredValue element = elements.get(key.array());
        if (element != null) {
          page.putElement(element);
        } else if (sendsRemovals()) {
          page.removeElement(key);
        }
      }
    }
  }
}
