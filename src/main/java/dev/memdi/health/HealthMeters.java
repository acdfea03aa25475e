package dev.memdi.health;

import dev.memdi.api.Sickness;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Shows a node's health to Prometheus. */
final class HealthMeters {
  private static final String ROUND_TRIP = "memdi.peer.round.trip";

  /** The upper bounds double from 125 µs to 16 s. */
  private static final Duration[] BUCKETS =
      IntStream.range(0, 18)
          .mapToObj(n -> Duration.ofNanos(125_000L << n))
          .toArray(Duration[]::new);

  private final MeterRegistry registry;
  private final Timer fsyncs;

  HealthMeters(MeterRegistry registry, Supplier<Optional<Sickness>> sickness) {
    this.registry = registry;
    this.fsyncs =
        Timer.builder("memdi.fsync")
            .description("Fsyncs of the log, each with its write; in a database, the writes")
            .serviceLevelObjectives(BUCKETS)
            .register(registry);
    for (Sickness cause : Sickness.values()) {
      Gauge.builder("memdi.node.sick", () -> sickness.get().equals(Optional.of(cause)) ? 1 : 0)
          .description("1 while this node is sick for that cause")
          .tag("cause", cause.name().toLowerCase(Locale.ROOT).replace('_', '-'))
          .register(registry);
    }
  }

  void fsync(long nanos) {
    fsyncs.record(nanos, TimeUnit.NANOSECONDS);
  }

  void roundTrip(String peer, long nanos) {
    Timer.builder(ROUND_TRIP)
        .description("Round trips to another node, through the event loops of both")
        .tag("peer", peer)
        .serviceLevelObjectives(BUCKETS)
        .register(registry)
        .record(nanos, TimeUnit.NANOSECONDS);
  }

  void forget(String peer) {
    registry.find(ROUND_TRIP).tag("peer", peer).meters().forEach(registry::remove);
  }
}
