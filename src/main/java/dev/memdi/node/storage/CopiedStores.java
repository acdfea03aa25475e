package dev.memdi.node.storage;

import dev.memdi.api.EngineNames;
import dev.memdi.api.jdk.Directories;
import dev.memdi.api.jdk.IoSupplier;
import dev.memdi.engine.Engine;
import dev.memdi.engine.EngineException;
import dev.memdi.engine.EngineOptions;
import dev.memdi.engine.EngineStore;
import dev.memdi.recovery.replay.ScratchDirectory;
import dev.memdi.recovery.salvage.Survivors;
import dev.memdi.table.layered.FlushRules;
import dev.memdi.table.layered.ReplicaStores;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;

/**
 * An engine in a scratch directory, with copies of a stopped node's stores. Hard links would not
 * do, since an engine may write to any of its files.
 */
record CopiedStores(Path source, Path target, Engine engine) implements Engine {
  private static final long MEMORY_BYTES = 64 << 20;

  /**
   * @param source the engine's folder in the data directory
   */
  static Survivors.Copies of(
      Path source, String name, Path parent, BiFunction<String, EngineOptions, Engine> engines) {
    ScratchDirectory scratch = scratchIn(parent);
    try {
      if (!name.equals(EngineNames.ROCKSDB)) {
        copy(source, scratch.path()); // any of its files may belong to a store
      }
      Engine engine = engines.apply(name, new EngineOptions(scratch.path(), MEMORY_BYTES));
      var stores =
          new ReplicaStores(
              name,
              new CopiedStores(source, scratch.path(), engine),
              "salvage",
              new AtomicLong()::incrementAndGet,
              FlushRules.SOUND);
      return new Survivors.Copies(
          Optional.of(stores),
          () -> {
            try (scratch) {
              engine.close();
            }
          });
    } catch (RuntimeException e) {
      scratch.close();
      throw e;
    }
  }

  private static ScratchDirectory scratchIn(Path parent) {
    try {
      return ScratchDirectory.below(parent);
    } catch (IOException e) {
      throw EngineException.failure("can't copy a store: " + e.getMessage(), e);
    }
  }

  /** A store of RocksDB is a directory, so only the one that a snapshot names is copied. */
  @Override
  public EngineStore open(String name) {
    if (name.matches("\\w[\\w.-]*") && Files.notExists(target.resolve(name))) {
      copy(source.resolve(name), target.resolve(name));
    }
    return engine.open(name);
  }

  @Override
  public List<String> names() {
    return engine.names();
  }

  @Override
  public void delete(String name) {
    engine.delete(name);
  }

  @Override
  public void close() {
    engine.close();
  }

  /** A missing store is left out. The snapshot that needs it then reports the damage. */
  private static void copy(Path from, Path to) {
    if (Files.notExists(from)) {
      return;
    }
    try {
      if (!Files.isDirectory(from)) {
        copyFile(from, to);
        return;
      }
      Files.createDirectories(to);
    } catch (IOException e) {
      throw EngineException.failure("can't copy a store: " + e.getMessage(), e);
    }
    for (Path file : reading(from, () -> Directories.list(from))) {
      copy(file, to.resolve(String.valueOf(file.getFileName())));
    }
  }

  /** {@link Files#copy} would keep a read-only mode, and not tell which side has failed. */
  private static void copyFile(Path from, Path to) throws IOException {
    try (InputStream in = reading(from, () -> Files.newInputStream(from));
        OutputStream out = Files.newOutputStream(to)) {
      byte[] piece = new byte[1 << 18];
      for (int length; (length = reading(from, () -> in.read(piece))) > 0; ) {
        out.write(piece, 0, length);
      }
    }
  }

  private static <T> T reading(Path source, IoSupplier<T> read) {
    try {
      return read.get();
    } catch (IOException | UncheckedIOException e) {
      throw EngineException.damage("can't read %s: %s".formatted(source, e), e);
    }
  }
}
