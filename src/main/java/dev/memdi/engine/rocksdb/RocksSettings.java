package dev.memdi.engine.rocksdb;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.memdi.engine.EngineStatistics;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.EnumSet;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.CompressionType;
import org.rocksdb.Env;
import org.rocksdb.HistogramType;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.Priority;
import org.rocksdb.Statistics;
import org.rocksdb.TickerType;
import org.rocksdb.WriteBufferManager;

/** The options of a node's stores, and the memory that they share. */
final class RocksSettings implements AutoCloseable {
  private static final long MIB = 1 << 20;

  /** Pinned, so that the release before can read what a newer library has written. */
  private static final int FORMAT_VERSION = 7;

  final RocksTroubles troubles = new RocksTroubles(System::nanoTime);

  /** Without histograms, which would read the clock for each get. */
  private final Statistics counters = new Statistics(EnumSet.allOf(HistogramType.class));

  private final LRUCache cache;
  private final WriteBufferManager memtables;
  private final long maxPinned;
  private final BloomFilter filter = new BloomFilter(10);
  private final Options options = new Options();

  RocksSettings(long memoryBytes) {
    // Few shards, so that one has space for a large value. Data can't evict the indexes and filters
    // from their half.
    cache = new LRUCache(memoryBytes, 3, false, 0.5);
    // The cache shrinks by what the memtables take. RocksDB's own limit on them is too weak: writes
    // continue while flushes queue up. With its stalls, they would wait for idle stores forever.
    memtables = new WriteBufferManager(memoryBytes, cache, false);
    maxPinned = memoryBytes / 2;
    options
        .setStatistics(counters)
        .setWriteBufferManager(memtables)
        .setWriteBufferSize(Math.clamp(memoryBytes / 8, MIB, 32 * MIB))
        .setArenaBlockSize(MIB / 4)
        .setAvoidFlushDuringShutdown(true)
        .setCompressionType(CompressionType.LZ4_COMPRESSION)
        .setTableFormatConfig(
            new BlockBasedTableConfig()
                .setFormatVersion(FORMAT_VERSION)
                .setBlockCache(cache)
                .setFilterPolicy(filter)
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                // Only one key in 8 is whole. A search of the smaller index touches less memory.
                .setIndexBlockRestartInterval(8)
                .setPartitionFilters(true)
                .setCacheIndexAndFilterBlocks(true)
                .setCacheIndexAndFilterBlocksWithHighPriority(true)
                .setPinTopLevelIndexAndFilter(true));
    setCompactions();
    limitFiles();
  }

  /** Options for one store, which the caller closes. */
  Options newOptions() {
    return new Options(options);
  }

  /** Whether memtables, and the little else that can't be evicted, take half of the memory. */
  boolean isShortOfMemory() {
    return cache.getPinnedUsage() > maxPinned;
  }

  EngineStatistics statistics(long pendingCompactionBytes) {
    return new EngineStatistics(
        counters.getTickerCount(TickerType.BLOCK_CACHE_HIT),
        counters.getTickerCount(TickerType.BLOCK_CACHE_MISS),
        counters.getTickerCount(TickerType.STALL_MICROS) + troubles.stallMicros(),
        troubles.errors(),
        pendingCompactionBytes);
  }

  long memoryBytes() {
    return cache.getUsage();
  }

  @Override
  public void close() {
    options.close();
    filter.close();
    counters.close();
    memtables.close();
    cache.close();
  }

  private void setCompactions() {
    // All stores of the process share these threads.
    int threads = Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 2, 8);
    Env.getDefault()
        .incBackgroundThreadsIfNeeded(threads, Priority.LOW)
        .incBackgroundThreadsIfNeeded(threads / 2, Priority.HIGH);
    options
        .setMaxBackgroundJobs(threads + 1)
        .setMaxFileOpeningThreads(1)
        // The size of level 0 when it is compacted: four flushes.
        .setMaxBytesForLevelBase(64 * MIB)
        // A compaction needs this much free disk. The default is 1.6 GiB.
        .setMaxCompactionBytes(512 * MIB)
        // Even a single deletion reaches the last level, and frees its space.
        .setTtl(Duration.ofDays(1).toSeconds())
        .setMaxCompactionTriggerWakeupSeconds(Duration.ofHours(1).toSeconds());
  }

  private void limitFiles() {
    long ofProcess =
        ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
            ? unix.getMaxFileDescriptorCount()
            : Long.MAX_VALUE;
    options
        .setMaxOpenFiles(Math.clamp(ofProcess / 64, 32, 4096))
        .setTableCacheNumshardbits(2)
        .setAllowFAllocate(false)
        .setMaxManifestFileSize(4 * MIB)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setStatsDumpPeriodSec(0)
        .setStatsPersistPeriodSec(0)
        // Writes out a little at a time, so that the fsyncs of the log don't wait for a whole file.
        .setBytesPerSync(MIB);
  }
}
