package dev.memdi.metrics;

import com.sun.management.OperatingSystemMXBean;
import dev.memdi.api.Clock;
import dev.memdi.api.NodeLoad;
import dev.memdi.api.Status;
import dev.memdi.routing.Latencies;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Measures this node's load between two requests for it, so it costs nothing while there are none.
 */
final class LoadMeter {
  /** Requests within this time get the same answer. */
  static final Duration SHORTEST = Duration.ofSeconds(1);

  private record Reading(long nanos, long requests, long cpuNanos, Latencies.Counts latencies) {}

  private final Clock clock;
  private final MeterRegistry registry;
  private final LongSupplier cpuNanos;
  private final Latencies latencies = new Latencies();
  private Reading last;
  private NodeLoad load;

  /**
   * @param registry has the meters of the requests
   * @param cpuNanos the CPU time that the process has taken
   */
  LoadMeter(Clock clock, MeterRegistry registry, LongSupplier cpuNanos) {
    this.clock = clock;
    this.registry = registry;
    this.cpuNanos = cpuNanos;
    this.last = read();
    this.load = between(last, last);
  }

  /** The CPU time of this process; 0 if it is unknown. */
  static long ofProcess() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean machine
        ? Math.max(0, machine.getProcessCpuTime())
        : 0;
  }

  Latencies latencies() {
    return latencies;
  }

  /** The load since the last call, or since the node's start. */
  synchronized NodeLoad look() {
    if (clock.nanos() - last.nanos >= SHORTEST.toNanos()) {
      Reading now = read();
      load = between(last, now);
      last = now;
    }
    return load;
  }

  private Reading read() {
    return new Reading(clock.nanos(), requests(), cpuNanos.getAsLong(), latencies.counts());
  }

  private long requests() {
    double overResp =
        registry.find("memdi.resp.requests").functionCounters().stream()
            .mapToDouble(FunctionCounter::count)
            .sum();
    double overHttp =
        registry.find("memdi.http.key.requests").counters().stream()
            .mapToDouble(Counter::count)
            .sum();
    long overGrpc =
        registry.find("memdi.grpc.requests").timers().stream().mapToLong(Timer::count).sum();
    return (long) (overResp + overHttp) + overGrpc;
  }

  private static NodeLoad between(Reading before, Reading after) {
    Latencies.Counts answers = after.latencies.since(before.latencies);
    long heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    return new NodeLoad(
        Duration.ofNanos(after.nanos - before.nanos),
        after.requests - before.requests,
        answers.within(0.5),
        answers.within(0.99),
        Duration.ofNanos(after.cpuNanos - before.cpuNanos),
        new Status.Memory(heap, Runtime.getRuntime().maxMemory()));
  }
}
