package dev.memdi.metrics;

import dev.memdi.api.EngineUsage;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;

/** The metrics of a node's storage engines. One thread updates them. */
final class EngineMeters {
  private final MultiGauge disks;
  private volatile EngineUsage usage;

  EngineMeters(MeterRegistry registry, EngineUsage first) {
    usage = first;
    disks =
        MultiGauge.builder("memdi.engine.disk.bytes")
            .description("Disk space of the stores on this node, without the log")
            .register(registry);
    Gauge.builder("memdi.engine.memory.bytes", () -> usage.memory())
        .description("Caches and buffers of the engines; see memdi.engine.memory")
        .register(registry);
    Gauge.builder("memdi.engine.disk.free.bytes", () -> usage.free())
        .description("Free space on the disk of the engines")
        .register(registry);
    Gauge.builder("memdi.engine.disk.reserve.bytes", () -> usage.reserve())
        .description("Free space below which writes that add data are refused")
        .register(registry);
  }

  EngineUsage usage() {
    return usage;
  }

  void show(EngineUsage now) {
    usage = now;
    disks.register(
        now.keyspaces().stream().map(stored -> row(stored.keyspace(), stored.engine())).toList());
  }

  private MultiGauge.Row<?> row(String keyspace, String engine) {
    return MultiGauge.Row.of(
        Tags.of("keyspace", keyspace, "engine", engine),
        () ->
            usage.keyspaces().stream()
                .filter(stored -> stored.keyspace().equals(keyspace))
                .mapToLong(EngineUsage.Stored::disk)
                .sum());
  }
}
