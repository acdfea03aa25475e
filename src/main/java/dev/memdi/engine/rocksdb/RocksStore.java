package dev.memdi.engine.rocksdb;

import dev.memdi.engine.EngineException;
import dev.memdi.engine.EngineStore;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.Env;
import org.rocksdb.FlushOptions;
import org.rocksdb.Logger;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.SstFileManager;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** One RocksDB. No lock is held while a visitor runs, so a scan never blocks {@link #close}. */
final class RocksStore implements EngineStore {
  /** The memory is checked after this much. */
  private static final int BATCH_BYTES = 1 << 20;

  /** A store may keep this much in its memtable, however short the memory is. */
  private static final int MIN_FLUSH_BYTES = 128 << 10;

  private static final int ROW_OVERHEAD = 32;

  /** A scan puts only this much into the cache. */
  private static final int CACHED_SCAN_BYTES = 32 << 10;

  /**
   * One get in so many puts its blocks into the cache. A block in demand soon gets there, and most
   * others don't cost an eviction.
   */
  private static final int GETS_PER_CACHING = 8;

  /** Native objects that must be freed before the database. */
  private interface Borrowed {
    void free();
  }

  private final Path path;
  private final NativeGuard guard;
  private final RocksSettings settings;
  private final Runnable onClose;
  private final SstFileManager files;
  private final Logger logger;
  private final RocksDB db;
  private final Options options;
  private final WriteOptions unlogged;
  private final ReadOptions uncached;
  private final DeletedSpace deleted;
  private final Set<Borrowed> borrowed = ConcurrentHashMap.newKeySet();
  private long unflushedBytes;

  RocksStore(Path path, boolean create, RocksSettings settings, Runnable onClose) {
    this.path = path;
    this.settings = settings;
    this.onClose = onClose;
    guard = new NativeGuard("the store " + path);
    files = guard.call(() -> new SstFileManager(Env.getDefault()));
    options = settings.newOptions().setCreateIfMissing(create).setSstFileManager(files);
    logger = settings.troubles.newLogger(path);
    options.setLogger(logger);
    try {
      db = guard.call(() -> RocksDB.open(options, path.toString()));
    } catch (RuntimeException e) {
      options.close();
      files.close();
      logger.close();
      throw e;
    }
    unlogged = new WriteOptions().setDisableWAL(true);
    uncached = new ReadOptions().setFillCache(false);
    deleted = new DeletedSpace(db, guard, path, this::diskBytes, settings.troubles);
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    boolean caches = ThreadLocalRandom.current().nextInt(GETS_PER_CACHING) == 0;
    return guard.<byte @Nullable []>call(() -> caches ? db.get(key) : db.get(uncached, key));
  }

  @Override
  public void scan(byte[] from, byte[] to, Visitor visitor) {
    scan(new Cursor(null, from, to, false), visitor);
  }

  @Override
  public void scanBackward(byte[] from, byte[] to, Visitor visitor) {
    scan(new Cursor(null, from, to, true), visitor);
  }

  @Override
  public void write(List<Change> ascending) {
    guard.run(() -> {
      deleted.add(ascending);
      try (WriteBatch batch = new WriteBatch()) {
        long bytes = 0;
        for (Change change : ascending) {
          if (bytes >= BATCH_BYTES) {
            write(batch, bytes);
            bytes = 0;
          }
          byte[] value = change.value();
          if (value == null) {
            batch.delete(change.key());
          } else {
            batch.put(change.key(), value);
          }
          bytes += ROW_OVERHEAD + change.key().length + (value == null ? 0 : value.length);
        }
        write(batch, bytes);
      }
    });
  }

  @Override
  public void deleteRange(byte[] from, byte[] to) {
    guard.run(() -> {
      if (Arrays.compareUnsigned(from, to) < 0) {
        deleted.add(from, to);
        db.deleteRange(unlogged, from, to);
      }
    });
  }

  @Override
  public void sync() {
    guard.run(this::flush);
    deleted.compactIfDue();
  }

  @Override
  public void erase() {
    List<Borrowed> views = List.copyOf(borrowed); // they keep old values
    for (int tenths = 0; views.stream().anyMatch(borrowed::contains); tenths++) {
      if (tenths == 600) {
        throw EngineException.failure("a backup or a copy still reads " + path, null);
      }
      LockSupport.parkNanos(100_000_000);
    }
    try (var all = new CompactRangeOptions()) {
      all.setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kForce);
      guard.run(() -> db.compactRange(db.getDefaultColumnFamily(), null, null, all));
    }
  }

  @Override
  public View view() {
    return guard.call(() -> borrow(new RocksView()));
  }

  @Override
  public long diskBytes() {
    return guard.peek(files::getTotalSize, 0L);
  }

  long pendingCompactionBytes() {
    return guard.peek(() -> db.getLongProperty("rocksdb.estimate-pending-compaction-bytes"), 0L);
  }

  @Override
  public void close() {
    deleted.storeCloses();
    // Ends the calls that wait for a flush or a compaction.
    guard.ifOpen(() -> db.cancelAllBackgroundWork(false));
    guard.close(() -> {
      borrowed.forEach(Borrowed::free);
      borrowed.clear();
      db.close();
      unlogged.close();
      uncached.close();
      options.close();
      files.close();
      logger.close();
      onClose.run();
    });
  }

  private void write(WriteBatch batch, long bytes) throws RocksDBException {
    db.write(unlogged, batch);
    batch.clear();
    unflushedBytes += bytes;
    if (unflushedBytes >= MIN_FLUSH_BYTES && settings.isShortOfMemory()) {
      flush();
    }
  }

  private void flush() throws RocksDBException {
    settings.troubles.flushBegins(path);
    try (FlushOptions waiting = new FlushOptions().setWaitForFlush(true)) {
      db.flush(waiting);
    } finally {
      settings.troubles.flushEnded(path);
    }
    unflushedBytes = 0;
  }

  private void scan(Cursor cursor, Visitor visitor) {
    RocksView view = cursor.view;
    NativeGuard.Call<Boolean> step =
        view == null ? cursor::next : () -> view.own.call(cursor::next);
    try {
      boolean more = true;
      while (more) {
        more = guard.call(step) && visitor.visit(cursor.key, cursor.value);
      }
    } finally {
      giveBack(cursor);
    }
  }

  private <T extends Borrowed> T borrow(T objects) {
    borrowed.add(objects);
    return objects;
  }

  private void giveBack(Borrowed objects) {
    guard.ifOpen(() -> {
      if (borrowed.remove(objects)) {
        objects.free();
      }
    });
  }

  /** Its calls take the store's guard first, and then its own. */
  private final class RocksView implements View, Borrowed {
    private final NativeGuard own = new NativeGuard("a view of the store " + path);
    private final Snapshot snapshot = db.getSnapshot();
    private final ReadOptions reads = new ReadOptions().setSnapshot(snapshot);

    @Override
    public byte @Nullable [] get(byte[] key) {
      return guard.<byte @Nullable []>call(
          () -> own.<byte @Nullable []>call(() -> db.get(reads, key)));
    }

    @Override
    public void scan(byte[] from, byte[] to, Visitor visitor) {
      RocksStore.this.scan(new Cursor(this, from, to, false), visitor);
    }

    @Override
    public void scanBackward(byte[] from, byte[] to, Visitor visitor) {
      RocksStore.this.scan(new Cursor(this, from, to, true), visitor);
    }

    @Override
    public void close() {
      giveBack(this);
    }

    @Override
    public void free() {
      own.close(() -> {
        reads.close();
        db.releaseSnapshot(snapshot);
      });
    }
  }

  private final class Cursor implements Borrowed {
    private final @Nullable RocksView view;
    private final byte[] from;
    private final byte[] to;
    private final boolean backward;
    private @Nullable Rows rows;
    private long cacheLeft = CACHED_SCAN_BYTES;
    private boolean caches = true;
    private byte[] key;
    private byte[] value = {};

    Cursor(@Nullable RocksView view, byte[] from, byte[] to, boolean backward) {
      this.view = view;
      this.from = from;
      this.backward = backward;
      this.key = from;
      this.to = to;
    }

    boolean next() throws RocksDBException {
      RocksIterator iterator;
      if (rows == null) {
        if (Arrays.compareUnsigned(key, to) >= 0) {
          return false;
        }
        iterator = borrow(this).seek(from, to);
      } else if (caches && cacheLeft <= 0) {
        caches = false;
        free();
        iterator = backward ? seek(from, key) : seek(Arrays.copyOf(key, key.length + 1), to);
      } else if (backward) {
        iterator = rows.iterator();
        iterator.prev();
      } else {
        iterator = rows.iterator();
        iterator.next();
      }
      if (!iterator.isValid()) {
        iterator.status(); // a failed read looks like the end
        return false;
      }
      key = iterator.key();
      value = iterator.value();
      cacheLeft -= key.length + value.length;
      return true;
    }

    /** The bounds keep RocksDB from passing tombstones outside the range. */
    private RocksIterator seek(byte[] first, byte[] behind) {
      Slice start = backward ? new Slice(first) : null;
      Slice end = new Slice(behind);
      ReadOptions reads = new ReadOptions().setIterateUpperBound(end).setFillCache(caches);
      if (start != null) {
        reads.setIterateLowerBound(start);
      }
      RocksIterator iterator =
          db.newIterator(view == null ? reads : reads.setSnapshot(view.snapshot));
      rows = new Rows(iterator, reads, start, end);
      if (backward) {
        iterator.seekToLast();
      } else {
        iterator.seek(first);
      }
      return iterator;
    }

    @Override
    public void free() {
      if (rows != null) {
        rows.iterator().close();
        rows.reads().close();
        rows.end().close();
        Slice start = rows.start();
        if (start != null) {
          start.close();
        }
      }
    }
  }

  private record Rows(
      RocksIterator iterator, ReadOptions reads, @Nullable Slice start, Slice end) {}
}
