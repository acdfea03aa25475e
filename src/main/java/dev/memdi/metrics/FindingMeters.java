package dev.memdi.metrics;

import dev.memdi.api.Finding;
import dev.memdi.api.Findings;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;

/** Counts the problems and warnings of a node by their kind. A kind without any shows 0. */
final class FindingMeters {
  private FindingMeters() {}

  static void register(MeterRegistry registry, Findings findings) {
    for (Finding.Kind kind : Finding.Kind.values()) {
      Gauge.builder(
              kind.isProblem() ? "memdi.problems" : "memdi.warnings",
              findings,
              all -> all.current().stream().filter(finding -> finding.kind() == kind).count())
          .tag("kind", kind.label())
          .strongReference(true)
          .register(registry);
    }
  }
}
