package dev.memdi.node.engine;

import dev.memdi.engine.EngineStatistics;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.File;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** The metrics of the data directory's disk, and of the work of the engines. */
final class StorageMeters {
  private final MeterRegistry meters;
  private volatile List<EngineStatistics> engines = List.of();

  StorageMeters(MeterRegistry meters) {
    this.meters = meters;
    count(
        "memdi.engine.cache.hits",
        "Blocks that were read from the cache",
        EngineStatistics::cacheHits);
    count(
        "memdi.engine.cache.misses",
        "Blocks that were not in the cache",
        EngineStatistics::cacheMisses);
    count(
        "memdi.engine.stall.seconds",
        "Time for which writes to stores were stalled; a flush counts after 2 s",
        engine -> engine.stallMicros() / 1e6);
    count(
        "memdi.engine.errors",
        "Errors of the engines, such as failed compactions",
        EngineStatistics::errors);
    Gauge.builder(
            "memdi.engine.pending.compaction.bytes",
            () -> sum(EngineStatistics::pendingCompactionBytes))
        .description("Bytes that compactions still have to rewrite")
        .register(meters);
  }

  static void registerDisk(File data, MeterRegistry meters) {
    Gauge.builder("memdi.disk.free.bytes", data::getUsableSpace)
        .description("Free space on the disk of memdi.node.data")
        .register(meters);
    Gauge.builder("memdi.disk.size.bytes", data::getTotalSpace)
        .description("Size of the disk of memdi.node.data")
        .register(meters);
  }

  void show(List<EngineStatistics> now) {
    engines = now;
  }

  private void count(String name, String description, ToDoubleFunction<EngineStatistics> figure) {
    FunctionCounter.builder(name, this, all -> all.sum(figure))
        .description(description)
        .register(meters);
  }

  private double sum(ToDoubleFunction<EngineStatistics> figure) {
    return engines.stream().mapToDouble(figure).sum();
  }
}
