package dev.memdi.engine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.memdi.engine.rocksdb.RocksEngine;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** RocksDB, which records its use by the nodes in this JVM. The settings name this class. */
public final class ObservedEngine implements Engine {
  /** The use of the engines of one test. */
  public static final class Use {
    private final Map<String, Throwable> calls = new ConcurrentHashMap<>();
    private final Set<String> returned = ConcurrentHashMap.newKeySet();
    private final Map<String, AtomicLong> syncs = new ConcurrentHashMap<>();

    /** Each kind of call that may wait, as {@code "get on THREAD"}, with a stack trace. */
    public Map<String, Throwable> calls() {
      return Map.copyOf(calls);
    }

    /** The keys of the rows that RocksDB has returned, as Latin-1. */
    public Set<String> returned() {
      return Set.copyOf(returned);
    }

    /** How often each open store was synced, by its path. */
    public Map<String, Long> syncs() {
      Map<String, Long> counts = new ConcurrentHashMap<>();
      syncs.forEach((store, count) -> counts.put(store, count.get()));
      return counts;
    }

    private void call(String method) {
      calls.computeIfAbsent(
          method + " on " + Thread.currentThread().getName(), _ -> new Throwable());
    }
  }

  private static final Map<Path, Use> USES = new ConcurrentHashMap<>();

  private final Engine rocks;
  private final Path directory;
  private final Use use;

  /** Records the engines that are created below {@code folder} from now on. */
  public static Use below(Path folder) {
    return USES.computeIfAbsent(folder, _ -> new Use());
  }

  public ObservedEngine(EngineOptions options) {
    directory = options.directory();
    use = below(USES.keySet().stream().filter(directory::startsWith).findAny().orElseThrow());
    use.call("new");
    rocks = new RocksEngine(options);
  }

  @Override
  public EngineStore open(String name) {
    use.call("open");
    return new Store(rocks.open(name), directory.resolve(name).toString());
  }

  @Override
  public List<String> names() {
    use.call("names");
    return rocks.names();
  }

  @Override
  public void delete(String name) {
    use.call("delete");
    rocks.delete(name);
  }

  @Override
  public long memoryBytes() {
    return rocks.memoryBytes();
  }

  @Override
  public void close() {
    use.call("close of the engine");
    rocks.close();
  }

  private class Reader implements EngineReader {
    private final EngineReader rows;

    Reader(EngineReader rows) {
      this.rows = rows;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
      use.call("get");
      byte[] value = rows.get(key);
      if (value != null) {
        use.returned.add(new String(key, ISO_8859_1));
      }
      return value;
    }

    @Override
    public void scanBackward(byte[] from, byte[] to, Visitor visitor) {
      use.call("scan");
      rows.scanBackward(
          from,
          to,
          (key, value) -> {
            use.returned.add(new String(key, ISO_8859_1));
            return visitor.visit(key, value);
          });
    }

    @Override
    public void scan(byte[] from, byte[] to, Visitor visitor) {
      use.call("scan");
      rows.scan(
          from,
          to,
          (key, value) -> {
            use.returned.add(new String(key, ISO_8859_1));
            return visitor.visit(key, value);
          });
    }
  }

  private final class Store extends Reader implements EngineStore {
    private final EngineStore store;
    private final String path;
    private final AtomicLong syncs = new AtomicLong();

    Store(EngineStore store, String path) {
      super(store);
      this.store = store;
      this.path = path;
      use.syncs.put(path, syncs);
    }

    @Override
    public void write(List<Change> ascending) {
      use.call("write");
      store.write(ascending);
    }

    @Override
    public void deleteRange(byte[] from, byte[] to) {
      use.call("deleteRange");
      store.deleteRange(from, to);
    }

    @Override
    public void sync() {
      use.call("sync");
      store.sync();
      syncs.incrementAndGet();
    }

    @Override
    public View view() {
      use.call("view");
      return new StoreView(store.view());
    }

    @Override
    public long diskBytes() {
      return store.diskBytes();
    }

    @Override
    public void close() {
      use.call("close");
      store.close();
      use.syncs.remove(path);
    }
  }

  private final class StoreView extends Reader implements EngineStore.View {
    private final EngineStore.View view;

    StoreView(EngineStore.View view) {
      super(view);
      this.view = view;
    }

    @Override
    public void close() {
      use.call("close of a view");
      view.close();
    }
  }
}
