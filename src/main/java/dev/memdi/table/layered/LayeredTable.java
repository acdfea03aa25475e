package dev.memdi.table.layered;

import dev.memdi.engine.EngineException;
import dev.memdi.table.BPlusTree;
import dev.memdi.table.Deadlines;
import dev.memdi.table.Elements;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import dev.memdi.table.TableBuilder;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A table in a storage engine, with its recent changes in the heap. Each write reads the old value,
 * so the number of keys and their bytes are exact.
 */
public final class LayeredTable extends Table {
  private static final byte[] ALL = {};

  private final LayeredStore store;
  private final LayeredTree keys;
  private final LayeredElements elements;
  private Size size = Size.NONE;
  private @Nullable RankCache ranks; // of keys; writes pay for it only after the first draw

  public LayeredTable(ReplicaStores stores) {
    this(new LayeredStore(stores), RankCache::new);
  }

  LayeredTable(LayeredStore store, Function<OrderedCells, RankCache> newRanks) {
    super(new LayeredDeadlines(store));
    this.store = store;
    this.keys = store.tree(RowKind.KEY);
    this.elements = new LayeredElements(store, newRanks);
  }

  /** Fills a new store. What {@code build} returns is durable, but no snapshot names it yet. */
  public static TableBuilder builder(ReplicaStores stores) {
    return new Builder(stores);
  }

  /** See {@link LayeredStore#flushed}. */
  public void flushed(Delta delta) {
    store.flushed(delta);
  }

  @Override
  public long count() {
    return size.count();
  }

  @Override
  public long bytes() {
    Size inElements = elements.total();
    return BPlusTree.bytes(size.weight(), size.count())
        + Elements.bytes(inElements.weight(), inElements.count());
  }

  @Override
  public long footprint() {
    return store.deltaBytes();
  }

  @Override
  public Elements elements() {
    return elements;
  }

  @Override
  public OrderedCells keys() {
    return keys;
  }

  @Override
  protected @Nullable StoredValue putKey(byte[] key, StoredValue stored) {
    StoredValue before = keys.put(key, stored);
    size = size.replacing(before, stored);
    if (ranks != null && before == null) {
      ranks.added(ALL, size, key);
    }
    return before;
  }

  @Override
  protected @Nullable StoredValue removeKey(byte[] key) {
    StoredValue before = keys.remove(key);
    size = size.replacing(before, null);
    if (ranks != null && before != null) {
      ranks.changed(ALL, new KeyRange(key, OrderedCells.after(key)), -1);
    }
    return before;
  }

  @Override
  protected long rank(byte[] key) {
    return ranks().rank(ALL, count(), key);
  }

  @Override
  protected @Nullable StoredValue at(long rank) {
    return ranks().at(ALL, count(), rank);
  }

  private RankCache ranks() {
    ranks = ranks == null ? new RankCache(keys) : ranks;
    return ranks;
  }

  @Override
  public LayeredView view(long index) {
    return new LayeredView(store.view(index, counters()));
  }

  @Override
  public Cached cached() {
    return new Cached(store.delta(RowKind.KEY).view(), null);
  }

  @Override
  protected void replace(View view) {
    LayeredView other = (LayeredView) view;
    store.restore(other.delta());
    size = other.keySize();
    ranks = null;
    ttls().restore(other.ttls());
    elements.restore(other.elementSize());
  }

  private List<Long> counters() {
    return LayeredView.counters(size, elements.total(), ttls().toList());
  }

  private static final class Builder implements TableBuilder {
    private final ReplicaStores stores;
    private final LayeredTable table;
    private final Deadlines deadlines;
    private ReplicaStores.@Nullable Named filled;

    Builder(ReplicaStores stores) {
      this.stores = stores;
      this.table = new LayeredTable(stores);
      this.deadlines = new LayeredDeadlines(table.store);
    }

    @Override
    public void add(List<StoredValue> keys, List<StoredValue> elements) {
      discardOnFailure(() -> write(keys, elements));
    }

    private void write(List<StoredValue> keys, List<StoredValue> elements) {
      for (StoredValue stored : keys) {
        table.keys.write(stored);
        table.ttls().replace(null, stored);
        table.size = table.size.replacing(null, stored);
        if (stored.nextDeadline() != StoredValue.NO_DEADLINE) {
          deadlines.add(stored.key().array(), stored.nextDeadline());
        }
      }
      elements.forEach(table.elements::add);
      Delta added = capture(0);
      added.write();
      table.store.drop(added);
    }

    @Override
    public View build(long index) {
      Delta markers = capture(index);
      discardOnFailure(markers::flush);
      table.store.drop(markers);
      return LayeredView.of(capture(index));
    }

    @Override
    public void discard() {
      if (filled != null) {
        stores.delete(filled);
      }
    }

    /** The disk may be full because of this store, and the next attempt begins another one. */
    private void discardOnFailure(Runnable writes) {
      try {
        writes.run();
      } catch (EngineException e) {
        discard();
        throw e;
      }
    }

    private Delta capture(long index) {
      Delta delta = table.store.capture(index, table.counters());
      filled = delta.store();
      return delta;
    }
  }
}
