package dev.memdi.example;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.memdi.engine.Engine;
import dev.memdi.engine.EngineException;
import dev.memdi.engine.EngineOptions;
import dev.memdi.engine.EngineStore;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.RootReference;
import org.h2.mvstore.type.ByteArrayDataType;
import org.h2.mvstore.type.StringDataType;

/** Keeps each store in one file of H2's MVStore. */
public final class MvEngine implements Engine {
  private final Path directory;
  private final Map<String, MVStore> files = new HashMap<>();

  public MvEngine(EngineOptions options) {
    directory = options.directory();
  }

  @Override
  public synchronized EngineStore open(String name) {
    return attempt(() -> {
      MVStore file = new MVStore.Builder().fileName(directory.resolve(name).toString()).open();
      files.put(name, file);
      try (FileChannel entries = FileChannel.open(directory)) {
        entries.force(true); // a new file's name must survive a power cut too
        return new Store(file);
      } catch (IOException | MVStoreException e) {
        file.closeImmediately();
        throw e;
      }
    });
  }

  @Override
  public List<String> names() {
    return attempt(() -> {
      try (var paths = Files.list(directory)) {
        return paths.map(path -> path.getFileName().toString()).toList();
      }
    });
  }

  @Override
  public synchronized void delete(String name) {
    files.remove(name);
    attempt(() -> Files.deleteIfExists(directory.resolve(name)));
  }

  @Override
  public synchronized void close() {
    files.values().forEach(MVStore::closeImmediately);
  }

  private static <T> T attempt(Callable<T> call) {
    try {
      return call.call();
    } catch (Exception e) {
      throw e instanceof MVStoreException mv && mv.getErrorCode() == DataUtils.ERROR_FILE_CORRUPT
          ? EngineException.damage(e.toString(), e)
          : EngineException.failure(e.toString(), e);
    }
  }

  /** Strings with one character for each byte sort like unsigned bytes. */
  private static String text(byte[] key) {
    return new String(key, ISO_8859_1);
  }

  private static final class Store implements EngineStore {
    private final MVStore file;
    private final MVMap<String, byte[]> map;

    Store(MVStore file) {
      this.file = file;
      var types = new MVMap.Builder<String, byte[]>().keyType(StringDataType.INSTANCE);
      map = file.openMap("rows", types.valueType(ByteArrayDataType.INSTANCE));
    }

    @Override
    public byte[] get(byte[] key) {
      try (View now = view()) {
        return now.get(key);
      }
    }

    @Override
    public void scan(byte[] from, byte[] to, Visitor visitor) {
      try (View now = view()) {
        now.scan(from, to, visitor);
      }
    }

    @Override
    public void scanBackward(byte[] from, byte[] to, Visitor visitor) {
      try (View now = view()) {
        now.scanBackward(from, to, visitor);
      }
    }

    @Override
    public void write(List<Change> ascending) {
      for (Change change : ascending) {
        String key = text(change.key());
        use(() -> change.value() == null ? map.remove(key) : map.put(key, change.value()));
      }
    }

    @Override
    public void sync() {
      use(() -> {
        file.commit();
        file.executeFilestoreOperation(file::sync); // waits for commits in the background
        return null;
      });
    }

    @Override
    public View view() {
      return use(Version::new);
    }

    @Override
    public long diskBytes() {
      return file.getFileStore().size();
    }

    @Override
    public void close() {
      file.closeImmediately();
    }

    private <T> T use(Callable<T> call) {
      if (file.isClosed()) {
        throw EngineException.failure("the store is closed", null);
      }
      return attempt(call);
    }

    /** The tree is copied on write, so its root is a view. The pin keeps its pages in the file. */
    private final class Version implements View {
      private final MVStore.TxCounter pin = file.registerVersionUsage();
      private final RootReference<String, byte[]> root = map.flushAndGetRoot();
      private final AtomicBoolean closed = new AtomicBoolean();

      @Override
      public byte[] get(byte[] key) {
        return read(() -> map.get(root.root, text(key)));
      }

      @Override
      public void scan(byte[] from, byte[] to, Visitor visitor) {
        String end = text(to);
        var rows = read(() -> map.cursor(root, text(from), null, false));
        while (read(rows::hasNext)) {
          String key = rows.next();
          if (key.compareTo(end) >= 0
              || !visitor.visit(key.getBytes(ISO_8859_1), rows.getValue())) {
            return;
          }
        }
      }

      @Override
      public void scanBackward(byte[] from, byte[] to, Visitor visitor) {
        String end = text(to);
        var rows = read(() -> map.cursor(root, end, text(from), true));
        while (read(rows::hasNext)) {
          String key = rows.next();
          if (!key.equals(end) && !visitor.visit(key.getBytes(ISO_8859_1), rows.getValue())) {
            return;
          }
        }
      }

      @Override
      public void close() {
        if (!closed.getAndSet(true) && !file.isClosed()) {
          file.deregisterVersionUsage(pin);
        }
      }

      private <T> T read(Callable<T> call) {
        if (closed.get()) {
          throw EngineException.failure("the view is closed", null);
        }
        return use(call);
      }
    }
  }
}
