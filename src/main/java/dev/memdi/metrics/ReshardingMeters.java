package dev.memdi.metrics;

import dev.memdi.api.admin.ReshardingStatus;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** The metrics of reshardings. All nodes report the same values, from their cached catalogs. */
public record ReshardingMeters(Supplier<List<ReshardingStatus>> keyspaces) {

  public static void register(
      Supplier<List<ReshardingStatus>> keyspaces,
      Supplier<Number> missingNodes,
      MeterRegistry registry) {
    ReshardingMeters meters = new ReshardingMeters(keyspaces);
    for (ReshardingStatus.Phase phase : ReshardingStatus.Phase.values()) {
      meters
          .sum(
              "keyspaces",
              "Keyspaces in this phase of a resharding",
              each -> each.phase() == phase ? 1 : 0)
          .tag("phase", phase.label())
          .register(registry);
    }
    meters
        .sum("copied", "Data that the running resharding has copied", ReshardingStatus::copiedBytes)
        .baseUnit("bytes")
        .register(registry);
    meters
        .sum("size", "Data that the running resharding must copy", ReshardingStatus::totalBytes)
        .baseUnit("bytes")
        .register(registry);
    meters
        .sum("failures", "Failed attempts of unfinished reshardings", ReshardingStatus::failures)
        .register(registry);
    meters
        .sum(
            "retired.shards",
            "Replaced shards that still take space",
            ReshardingStatus::retiredShards)
        .register(registry);
    meters
        .sum(
            "warnings",
            "Keyspaces that run out of space to grow, or have a silent retired shard",
            each -> each.warning().isEmpty() ? 0 : 1)
        .register(registry);
    Gauge.builder("memdi.resharding.missing.nodes", missingNodes)
        .description("Nodes to add, so that a resharding that is due has the space for its copy")
        .register(registry);
    Gauge.builder(
            "memdi.resharding.pause",
            () ->
                keyspaces.get().stream()
                        .mapToLong(each -> each.pauseMillis().orElse(0L))
                        .max()
                        .orElse(0)
                    / 1000.0)
        .description("Longest pause among the last switches of all keyspaces")
        .baseUnit("seconds")
        .register(registry);
  }

  private Gauge.Builder<?> sum(
      String name, String description, ToLongFunction<ReshardingStatus> value) {
    return Gauge.builder(
            "memdi.resharding." + name, () -> keyspaces.get().stream().mapToLong(value).sum())
        .description(description);
  }
}
