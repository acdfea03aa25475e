package dev.memdi.engine.rocksdb;

import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.rocksdb.InfoLogLevel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Logs and counts the stalls and background errors of a node's stores. Thread-safe. */
final class RocksTroubles {
  private static final Logger LOG = LoggerFactory.getLogger(RocksEngine.class);
  private static final long SECOND = 1_000_000_000;

  /** A flush waits while compactions are behind, and RocksDB neither counts nor logs that. */
  private static final long USUAL_FLUSH = 2 * SECOND;

  /** RocksDB tries failed work again each second, in each store. */
  private static final long BETWEEN_LINES = 10 * SECOND;

  private final LongSupplier nanos;
  private final Map<Path, Long> stalledFrom = new HashMap<>(); // of the running flushes
  private final Map<Level, Long> loggedAt = new EnumMap<>(Level.class);
  private long stallNanos;
  private long errors;

  RocksTroubles(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** Replaces a store's file LOG. The caller closes it after the store. */
  org.rocksdb.Logger newLogger(Path store) {
    return new org.rocksdb.Logger(InfoLogLevel.WARN_LEVEL) {
      @Override
      protected void log(InfoLogLevel level, String line) {
        switch (level) {
          case ERROR_LEVEL, FATAL_LEVEL -> failed(store, line);
          // a short wait for a memtable is usual in a burst of writes
          case WARN_LEVEL ->
              report(line.contains("immutable memtables") ? Level.INFO : Level.WARN, store, line);
          default -> {}
        }
      }
    };
  }

  synchronized void failed(Path store, String why) {
    errors++;
    report(Level.ERROR, store, why);
  }

  synchronized void flushBegins(Path store) {
    stalledFrom.put(store, nanos.getAsLong() + USUAL_FLUSH);
  }

  synchronized void flushEnded(Path store) {
    countStalls();
    stalledFrom.remove(store);
  }

  /** Includes the flushes that still wait. */
  synchronized long stallMicros() {
    countStalls();
    return stallNanos / 1000;
  }

  synchronized long errors() {
    return errors;
  }

  private void countStalls() {
    long now = nanos.getAsLong();
    for (Map.Entry<Path, Long> flush : stalledFrom.entrySet()) {
      if (now - flush.getValue() > 0) {
        stallNanos += now - flush.setValue(now);
        report(Level.WARN, flush.getKey(), "writes stall: the disk or the compactions are behind");
      }
    }
  }

  private synchronized void report(Level level, Path store, String line) {
    long now = nanos.getAsLong();
    Long last = loggedAt.get(level);
    if (last == null || now - last >= BETWEEN_LINES) {
      loggedAt.put(level, now);
      LOG.atLevel(level).log("the store {}: {}", store, line.strip());
    }
  }
}
