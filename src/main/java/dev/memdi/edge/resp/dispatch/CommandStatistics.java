package dev.memdi.edge.resp.dispatch;

import dev.memdi.edge.resp.protocol.ErrorCounts;
import dev.memdi.routing.Latencies;
import dev.memdi.statistics.NodeStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToLongFunction;

/** The figures of one Redis protocol server since {@code CONFIG RESETSTAT}. Thread-safe. */
public final class CommandStatistics implements NodeStatistics.ScriptCounts {
  /**
   * The calls of one command. Those in scripts have no time, and rejected ones were not executed.
   */
  public record Calls(Latencies times, LongAdder inScripts, LongAdder rejected, LongAdder failed) {}

  private final NodeStatistics node;
  private final ErrorCounts errors;
  private final Map<String, Calls> calls = new ConcurrentHashMap<>();
  private final LongAdder rejectedConnections = new LongAdder();
  private final Traffic input = new Traffic();
  private final Traffic output = new Traffic();
  private final AtomicLong peakMemory = new AtomicLong();
  private volatile NodeStatistics.Snapshot atReset;
  private volatile long requestsPerSecond;
  private long sampledRequests;
  private long sampledAt;

  public CommandStatistics(NodeStatistics node, ErrorCounts errors) {
    this.errors = errors;
    this.node = node;
    this.atReset = node.snapshot();
  }

  public NodeStatistics node() {
    return node;
  }

  Calls of(String command) {
    Calls known = calls.get(command);
    return known != null
        ? known
        : calls.computeIfAbsent(
            command,
            _ -> new Calls(new Latencies(), new LongAdder(), new LongAdder(), new LongAdder()));
  }

  @Override
  public void countCalls(String command, int started, int rejected, int failed) {
    Calls all = of(command);
    all.inScripts().add(started);
    if (rejected + failed > 0) {
      all.rejected().add(rejected);
      all.failed().add(failed);
    }
  }

  @Override
  public void countErrors(String code, int times) {
    errors.add(code, times);
  }

  /** The commands that were called, by name. */
  public Map<String, Calls> calls() {
    return new TreeMap<>(calls);
  }

  /** The growth of one of the node's counters. */
  public long sinceReset(ToLongFunction<NodeStatistics.Snapshot> counter) {
    long before = counter.applyAsLong(atReset);
    return counter.applyAsLong(node.snapshot()) - before;
  }

  /** Updates the rates and the peak of memory. Called about once a second. */
  public synchronized void sample(long requests, long nanos) {
    double seconds = Math.max(1, nanos - sampledAt) / 1e9;
    requestsPerSecond = Math.round((requests - sampledRequests) / seconds);
    input.sample(seconds);
    output.sample(seconds);
    sampledRequests = requests;
    sampledAt = nanos;
    var _ = peakMemory(node.keys().usedMemory());
  }

  public long requestsPerSecond() {
    return requestsPerSecond;
  }

  public Traffic input() {
    return input;
  }

  public Traffic output() {
    return output;
  }

  /** The maximum memory in all samples, and in this one. */
  public long peakMemory(long used) {
    return peakMemory.accumulateAndGet(used, Math::max);
  }

  public LongAdder rejectedConnections() {
    return rejectedConnections;
  }

  public void reset() {
    rejectedConnections.reset();
    input.reset();
    output.reset();
    peakMemory.set(0);
    calls.clear();
    atReset = node.snapshot();
  }
}
