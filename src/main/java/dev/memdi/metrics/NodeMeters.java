package dev.memdi.metrics;

import dev.memdi.memory.ChildAccount;
import dev.memdi.memory.HeapGuard;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Use;
import dev.memdi.routing.ClientMemory;
import dev.memdi.statistics.NodeStatistics;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.stream.LongStream;

/** Shows the {@link NodeStatistics} to Prometheus. */
public final class NodeMeters {
  private static final String DURATION = "memdi_request_duration_seconds";

  /** The upper bounds of the buckets: powers of two, from 16 µs to 17 s. */
  private static final long[] MICROS = LongStream.rangeClosed(4, 24).map(n -> 1L << n).toArray();

  private NodeMeters() {}

  public static void register(NodeStatistics node, PrometheusMeterRegistry meters) {
    MultiCollector collector =
        () -> {
          NodeStatistics.Snapshot now = node.snapshot();
          return MetricSnapshots.of(
              durations(now),
              counter("memdi_keyspace_hits", "Reads that found their key", now.hits()),
              counter("memdi_keyspace_misses", "Reads that found nothing", now.misses()),
              counter(
                  "memdi_expired_keys",
                  "Keys whose TTL has ended; one node counts each",
                  now.expired()),
              counter(
                  "memdi_evicted_keys",
                  "Keys that were removed to free memory; one node counts each",
                  now.evicted()));
        };
    meters.getPrometheusRegistry().register(collector);
  }

  public static void register(ClientMemory memory, PrometheusMeterRegistry meters) {
    MemoryAccount account = memory.account();
    account.children().forEach(child -> register(child, meters));
    Gauge.builder("memdi.client.memory.used.bytes", memory, ClientMemory::used)
        .description("Unsent replies and messages of all clients")
        .register(meters);
    Gauge.builder("memdi.client.memory.limit.bytes", memory, ClientMemory::limit)
        .description("What the unsent replies and messages of all clients may take now")
        .register(meters);
    Gauge.builder("memdi.client.memory.waiting.reads", memory, ClientMemory::waitingReads)
        .description("Reads that wait for memory for their answers")
        .register(meters);
    FunctionCounter.builder(
            "memdi.client.memory.disconnects", account.child(Use.REPLIES), ChildAccount::refusals)
        .description("Slow clients that were disconnected to free memory")
        .register(meters);
    Gauge.builder("memdi.client.memory.state.bytes", account.child(Use.STATE), ChildAccount::used)
        .description("What connections retain: names, subscriptions, watched keys and prefixes")
        .register(meters);
    FunctionCounter.builder("memdi.heap.guard.refusals", account.guard(), HeapGuard::refusals)
        .description("Large requests that were refused because the heap was nearly full")
        .register(meters);
    FunctionCounter.builder("memdi.heap.guard.disconnects", account.guard(), HeapGuard::disconnects)
        .description("Connections that were closed because the heap was nearly full")
        .register(meters);
  }

  private static void register(ChildAccount child, PrometheusMeterRegistry meters) {
    String name = child.use().label();
    Gauge.builder("memdi.account.used.bytes", child, ChildAccount::used)
        .description("The heap that a child of the node's memory account holds")
        .tag("child", name)
        .register(meters);
    Gauge.builder("memdi.account.limit.bytes", child, ChildAccount::limit)
        .description("What a child may hold now, which changes with the free memory")
        .tag("child", name)
        .register(meters);
    FunctionCounter.builder("memdi.account.waits", child, ChildAccount::waits)
        .description("How often work has waited for a child's memory")
        .tag("child", name)
        .register(meters);
    FunctionCounter.builder("memdi.account.refusals", child, ChildAccount::refusals)
        .description("How often work was refused, dropped or disconnected at a child's limit")
        .tag("child", name)
        .register(meters);
  }

  private static CounterSnapshot counter(String name, String help, long value) {
    var point = CounterSnapshot.CounterDataPointSnapshot.builder().value((double) value).build();
    return CounterSnapshot.builder().name(name).help(help).dataPoint(point).build();
  }

  private static HistogramSnapshot durations(NodeStatistics.Snapshot now) {
    var all =
        HistogramSnapshot.builder()
            .name(DURATION)
            .help(
                "Requests until their answer, in buckets that double from 16 microseconds to 17 seconds");
    now.latencies()
        .forEach((protocol, counts) -> {
          var buckets = ClassicHistogramBuckets.builder();
          long before = 0;
          for (long micros : MICROS) {
            buckets.bucket(micros / 1e6, counts.below(micros) - before);
            before = counts.below(micros);
          }
          buckets.bucket(Double.POSITIVE_INFINITY, counts.total() - before);
          all.dataPoint(
              HistogramSnapshot.HistogramDataPointSnapshot.builder()
                  .labels(Labels.of("protocol", protocol.label()))
                  .classicHistogramBuckets(buckets.build())
                  .sum(counts.nanos() / 1e9)
                  .build());
        });
    return all.build();
  }
}
