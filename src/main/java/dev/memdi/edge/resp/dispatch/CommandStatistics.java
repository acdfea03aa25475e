package dev.memdi.edge.resp.dispatch;

import dev.memdi.routing.Latencies;
import dev.memdi.statistics.NodeStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToLongFunction;

/** The figures of one Redis protocol server since {@code CONFIG RESETSTAT}. Thread-safe. */
public final class CommandStatistics {
  /** The calls of one command. Rejected ones were not executed, and have no time. */
  public record Calls(Latencies times, LongAdder rejected, LongAdder failed) {}

  private final NodeStatistics node;
  private final Map<String, Calls> calls = new ConcurrentHashMap<>();
  private volatile NodeStatistics.Snapshot atReset;

  public CommandStatistics(NodeStatistics node) {
    this.node = node;
    this.atReset = node.snapshot();
  }

  public NodeStatistics node() {
    return node;
  }

  Calls of(Command command) {
    Calls known = calls.get(command.name());
    return known != null
        ? known
        : calls.computeIfAbsent(
            command.name(), _ -> new Calls(new Latencies(), new LongAdder(), new LongAdder()));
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

  public void reset() {
    calls.clear();
    atReset = node.snapshot();
  }
}
