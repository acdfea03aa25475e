package dev.memdi.engine.rocksdb;

import dev.memdi.engine.Engine;
import dev.memdi.engine.EngineException;
import dev.memdi.engine.EngineOptions;
import dev.memdi.engine.EngineStatistics;
import dev.memdi.engine.EngineStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The stores of a node in RocksDB. This class can be loaded without RocksDB's jar. */
public final class RocksEngine implements Engine {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,127}");

  /** The file that names the other files of a RocksDB. */
  private static final String CURRENT = "CURRENT";

  private final Path directory;
  private final RocksSettings settings;
  private final NativeGuard guard;
  private final Map<String, RocksStore> open = new ConcurrentHashMap<>();

  /**
   * Loads the native library, unless this JVM has it already.
   *
   * @throws EngineException if it can't be loaded
   */
  public RocksEngine(EngineOptions options) {
    directory = options.directory().toAbsolutePath();
    try {
      RocksLibrary.load(directory.resolve(".native"));
    } catch (NoClassDefFoundError e) {
      throw EngineException.failure(
          "the engine rocksdb needs the library org.rocksdb:rocksdbjni, which is not on the class"
              + " path. Add it to the application's dependencies, as docs/engines.md shows",
          e);
    }
    guard = new NativeGuard("RocksDB in " + directory);
    settings = new RocksSettings(options.memoryBytes());
  }

  @Override
  public EngineStore open(String name) {
    return guard.call(() -> {
      Path path = pathOfClosed(name);
      List<String> files = Files.notExists(path) ? List.of() : list(path);
      boolean create = !files.contains(CURRENT);
      if (create) {
        if (files.stream().anyMatch(file -> file.endsWith(".sst"))) {
          throw EngineException.damage(path + " has data, but no file " + CURRENT, null);
        }
        remove(path); // what a crash during the creation has left
        Files.createDirectory(path);
      }
      // RocksDB syncs only the entries of its own directory.
      try (FileChannel entries = FileChannel.open(directory)) {
        entries.force(true);
      } catch (AccessDeniedException _) {
        // Windows opens no directory, and needs no such sync.
      }
      RocksStore store = new RocksStore(path, create, settings, () -> open.remove(name));
      open.put(name, store);
      return store;
    });
  }

  @Override
  public List<String> names() {
    return guard.call(() ->
        list(directory).stream()
            .filter(NAME.asMatchPredicate())
            .filter(name -> Files.isDirectory(directory.resolve(name)))
            .sorted()
            .toList());
  }

  @Override
  public void delete(String name) {
    guard.run(() -> remove(pathOfClosed(name)));
  }

  @Override
  public long memoryBytes() {
    return guard.peek(settings::memoryBytes, 0L);
  }

  @Override
  public EngineStatistics statistics() {
    long pending = open.values().stream().mapToLong(RocksStore::pendingCompactionBytes).sum();
    return guard.peek(() -> settings.statistics(pending), EngineStatistics.NONE);
  }

  @Override
  public void close() {
    guard.close(() -> {
      open.values().forEach(EngineStore::close);
      settings.close();
    });
  }

  private Path pathOfClosed(String name) {
    if (!NAME.matcher(name).matches()) {
      throw EngineException.failure("'" + name + "' is not the name of a store", null);
    }
    if (open.containsKey(name)) {
      throw EngineException.failure("the store " + name + " is open. Close it first", null);
    }
    return directory.resolve(name);
  }

  /** {@link #CURRENT} goes first, so that a part of a store never passes for a whole one. */
  private static void remove(Path store) throws IOException {
    if (!Files.notExists(store)) {
      Files.deleteIfExists(store.resolve(CURRENT));
      for (String file : list(store)) {
        Files.delete(store.resolve(file));
      }
      Files.delete(store);
    }
  }

  private static List<String> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> file.getFileName().toString()).toList();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }
}
