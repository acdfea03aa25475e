package dev.memdi.engine;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * An engine in the heap that promises no more than its contract: a crash keeps a random subset of
 * the writes since the last sync. Only for one thread.
 */
public final class SimEngine implements Engine {
  /** The kinds of calls that can fail. */
  public enum Call {
    OPEN,
    /** Of one row. */
    READ,
    /** Of one row. */
    WRITE,
    SYNC,
    VIEW,
    DELETE
  }

  /** Sees each call before it takes effect, and fails it by an {@link EngineException}. */
  public interface Faults {
    Faults NONE = (_, _) -> {};

    void before(Call call, String store);
  }

  private static final class Files {
    NavigableMap<byte[], byte[]> durable = new TreeMap<>(Arrays::compareUnsigned);
    NavigableMap<byte[], byte[]> present = new TreeMap<>(Arrays::compareUnsigned);
    final NavigableSet<byte[]> tombstones = new TreeSet<>(Arrays::compareUnsigned);
    final List<EngineStore.Change> unsynced = new ArrayList<>();
  }

  private static final HexFormat HEX = HexFormat.of();

  private final Map<String, Files> stores = new TreeMap<>();
  private final Map<String, Store> open = new HashMap<>();
  private final RandomGenerator random;
  private Faults faults = Faults.NONE;
  private int views;
  private long touched;

  public SimEngine(RandomGenerator random) {
    this.random = random;
  }

  public void setFaults(Faults faults) {
    this.faults = faults;
  }

  /** All rows in hexadecimal, by their stores, as a copy of the volume would have them. */
  public SortedMap<String, SortedMap<String, String>> image() {
    SortedMap<String, SortedMap<String, String>> image = new TreeMap<>();
    stores.forEach((name, files) -> {
      SortedMap<String, String> rows = new TreeMap<>();
      files.present.forEach((key, value) -> rows.put(HEX.formatHex(key), HEX.formatHex(value)));
      image.put(name, rows);
    });
    return image;
  }

  /** Replaces all stores by those of an {@link #image}. None may be open. */
  public void restore(Map<String, SortedMap<String, String>> image) {
    names().forEach(this::remove);
    image.forEach((name, rows) -> {
      Files files = new Files();
      rows.forEach((key, value) -> files.present.put(HEX.parseHex(key), HEX.parseHex(value)));
      files.durable.putAll(files.present);
      stores.put(name, files);
    });
  }

  /** Whether a store has a row of the lowest kind, which marks that a flush has begun. */
  public boolean isMarked(String store) {
    return stores.get(store).present.lowerKey(new byte[] {1}) != null;
  }

  /** The rows that reads have touched, with the tombstones that scans of an LSM tree would pass. */
  public long touched() {
    return touched;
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
    faults.before(Call.OPEN, name);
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
    faults.before(Call.DELETE, name);
    remove(name);
  }

  private void remove(String name) {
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

  private abstract class Reader implements EngineReader {
    final String name;

    Reader(String name) {
      this.name = name;
    }

    private NavigableMap<byte[], byte[]> read() {
      faults.before(Call.READ, name);
      touched++;
      return rows();
    }

    abstract NavigableMap<byte[], byte[]> rows();

    @Override
    public byte @Nullable [] get(byte[] key) {
      return read().get(key);
    }

    @Override
    public void scanBackward(byte[] from, byte[] to, Visitor visitor) {
      byte[] at = to;
      while (true) {
        var row = read().lowerEntry(at);
        boolean ends = row == null || Arrays.compareUnsigned(row.getKey(), from) < 0;
        pass(ends ? from : row.getKey(), at);
        if (ends || !visitor.visit(row.getKey(), row.getValue())) {
          return;
        }
        at = row.getKey();
      }
    }

    @Override
    public void scan(byte[] from, byte[] to, Visitor visitor) {
      byte[] at = from;
      while (true) {
        var row = read().ceilingEntry(at);
        boolean ends = row == null || Arrays.compareUnsigned(row.getKey(), to) >= 0;
        pass(at, ends ? to : row.getKey());
        if (ends || !visitor.visit(row.getKey(), row.getValue())) {
          return;
        }
        at = Arrays.copyOf(row.getKey(), row.getKey().length + 1);
      }
    }

    private void pass(byte[] from, byte[] to) {
      Files files = stores.get(name);
      if (files != null && Arrays.compareUnsigned(from, to) < 0) {
        touched += files.tombstones.subSet(from, to).size();
      }
    }
  }

  private final class Store extends Reader implements EngineStore {
    private final Files files;
    private final List<Copy> copies = new ArrayList<>();
    private boolean closed;

    Store(String name, Files files) {
      super(name);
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
        faults.before(Call.WRITE, name);
        apply(change, rows());
        files.unsynced.add(change);
        if (change.value() == null) {
          files.tombstones.add(change.key());
        } else {
          files.tombstones.remove(change.key());
        }
      }
    }

    @Override
    public void sync() {
      rows();
      faults.before(Call.SYNC, name);
      keepUnsynced();
    }

    private void keepUnsynced() {
      files.unsynced.forEach(change -> apply(change, files.durable));
      files.unsynced.clear();
    }

    @Override
    public View view() {
      faults.before(Call.VIEW, name);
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
        keepUnsynced();
        files.present = new TreeMap<>(files.durable);
        List.copyOf(copies).forEach(Copy::close);
        closed = true;
        open.remove(name);
      }
    }

    private final class Copy extends Reader implements View {
      private final NavigableMap<byte[], byte[]> rows;

      Copy(NavigableMap<byte[], byte[]> rows) {
        super(Store.this.name);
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
