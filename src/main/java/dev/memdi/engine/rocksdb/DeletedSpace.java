package dev.memdi.engine.rocksdb;

import dev.memdi.engine.EngineException;
import dev.memdi.engine.EngineStore.Change;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;

/**
 * Compacts a store when its deleted values take a tenth of its size, or of the free disk. Without
 * further writes, RocksDB would keep them. Its own trigger counts tombstones, so it misses large
 * values and ranges, and rewrites a large store for a few scattered keys.
 */
final class DeletedSpace {
  private static final int SAMPLES = 64;

  private final RocksDB db;
  private final NativeGuard guard;
  private final LongSupplier enough;
  private final Consumer<String> failed;
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicBoolean compacting = new AtomicBoolean();
  private volatile boolean closing;

  DeletedSpace(
      RocksDB db, NativeGuard guard, Path path, LongSupplier diskBytes, RocksTroubles troubles) {
    this.db = db;
    this.guard = guard;
    failed = why -> troubles.failed(path, "can't free the space of deleted keys: " + why);
    enough = () -> Math.min(diskBytes.getAsLong(), path.toFile().getUsableSpace()) / 10;
  }

  /** Estimates what changes will delete. The caller holds the guard. */
  void add(List<Change> changes) throws RocksDBException {
    int stride = 1 + changes.size() / SAMPLES;
    for (int i = 0; i < changes.size(); i += stride) {
      Change change = changes.get(i);
      int size = change.value() == null ? db.get(change.key(), new byte[0]) : RocksDB.NOT_FOUND;
      bytes.addAndGet(size == RocksDB.NOT_FOUND ? 0 : (long) stride * (change.key().length + size));
    }
  }

  /** Likewise, for a range. */
  void add(byte[] from, byte[] to) {
    try (Slice start = new Slice(from);
        Slice end = new Slice(to)) {
      List<Range> range = List.of(new Range(start, end));
      bytes.addAndGet(db.getApproximateSizes(range, SizeApproximationFlag.INCLUDE_FILES)[0]);
    }
  }

  /** A compaction that is cancelled from now on has not failed. */
  void storeCloses() {
    closing = true;
  }

  void compactIfDue() {
    if (bytes.get() > enough.getAsLong() && compacting.compareAndSet(false, true)) {
      bytes.set(0);
      Thread.ofPlatform().daemon().name("memdi-rocksdb-compaction").start(this::compact);
    }
  }

  private void compact() {
    try {
      guard.run(db::compactRange);
    } catch (EngineException e) {
      if (!closing) {
        failed.accept(String.valueOf(e.getMessage()));
      }
      return;
    } finally {
      compacting.set(false);
    }
    compactIfDue();
  }
}
