package dev.memdi.engine;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * An engine in the heap that promises no more than its contract: a crash keeps a random subset of
 * the writes since the last sync. Only for one thread.
 */
public final class SimEngine implements Engine {
  private static final class Files {
    NavigableMap<byte[], byte[]> durable = new TreeMap<>(Arrays::compareUnsigned);
    NavigableMap<byte[], byte[]> present = new TreeMap<>(Arrays::compareUnsigned);
    final List<EngineStore.Change> unsynced = new ArrayList<>();
  }

  private final Map<String, Files> stores = new TreeMap<>();
  private final Map<String, Store> open = new HashMap<>();
  private final RandomGenerator random;
  private int views;

  public SimEngine(RandomGenerator random) {
    this.random = random;
  }

  /** The number of views that are not closed. */
  public int openViews() {
    return views;
  }

  @Override
  public EngineStore open(String name) {
    if (open.containsKey(name)) {
      throw new AssertionError("the store " + name + " is open already");
    }
    Store store = new Store(name, stores.computeIfAbsent(name, _ -> new Files()));
    open.put(name, store);
    return store;
  }

  @Override
  public List<String> names() {
    return List.copyOf(stores.keySet());
  }

  @Override
  public void delete(String name) {
    if (open.containsKey(name)) {
      throw new AssertionError("the store " + name + " is deleted while it is open");
    }
    stores.remove(name);
  }

  /** Like a crash, after which the engine may be used again. */
  @Override
  public void close() {
    names().stream().filter(open::containsKey).forEach(name -> open.get(name).close());
  }

  private static void apply(EngineStore.Change change, Map<byte[], byte[]> rows) {
    if (change.value() == null) {
      rows.remove(change.key());
    } else {
      rows.put(change.key(), change.value());
    }
  }

  private abstract static class Reader implements EngineReader {
    abstract NavigableMap<byte[], byte[]> rows();

    @Override
    public byte @Nullable [] get(byte[] key) {
      return rows().get(key);
    }

    @Override
    public void scan(byte[] from, byte[] to, Visitor visitor) {
      var row = rows().ceilingEntry(from);
      while (row != null
          && Arrays.compareUnsigned(row.getKey(), to) < 0
          && visitor.visit(row.getKey(), row.getValue())) {
        row = rows().higherEntry(row.getKey());
      }
    }
  }

  private final class Store extends Reader implements EngineStore {
    private final String name;
    private final Files files;
    private final List<Copy> copies = new ArrayList<>();
    private boolean closed;

    Store(String name, Files files) {
      this.name = name;
      this.files = files;
    }

    @Override
    NavigableMap<byte[], byte[]> rows() {
      if (closed) {
        throw EngineException.failure("the store " + name + " is closed", null);
      }
      return files.present;
    }

    @Override
    public void write(List<Change> ascending) {
      byte[] before = {};
      for (Change change : ascending) {
        if (Arrays.compareUnsigned(before, change.key()) >= 0) {
          throw new AssertionError("the keys of a write do not ascend");
        }
        before = change.key();
        apply(change, rows());
        files.unsynced.add(change);
      }
    }

    @Override
    public void sync() {
      rows();
      files.unsynced.forEach(change -> apply(change, files.durable));
      files.unsynced.clear();
    }

    @Override
    public View view() {
      copies.add(new Copy(new TreeMap<>(rows())));
      views++;
      return copies.getLast();
    }

    @Override
    public long diskBytes() {
      return files.durable.entrySet().stream()
          .mapToLong(row -> row.getKey().length + row.getValue().length)
          .sum();
    }

    @Override
    public void close() {
      if (!closed) {
        files.unsynced.removeIf(_ -> random.nextBoolean());
        sync();
        files.present = new TreeMap<>(files.durable);
        List.copyOf(copies).forEach(Copy::close);
        closed = true;
        open.remove(name);
      }
    }

    private final class Copy extends Reader implements View {
      private final NavigableMap<byte[], byte[]> rows;

      Copy(NavigableMap<byte[], byte[]> rows) {
        this.rows = rows;
      }

      @Override
      NavigableMap<byte[], byte[]> rows() {
        if (!copies.contains(this)) {
          throw EngineException.failure("a view of the store " + name + " is closed", null);
        }
        return rows;
      }

      @Override
      public void close() {
        views -= copies.remove(this) ? 1 : 0;
      }
    }
  }
}
