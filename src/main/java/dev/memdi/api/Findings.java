package dev.memdi.api;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/**
 * The current problems and warnings of one node. They reach {@code memdi status}, {@code
 * /cluster/health}, the console, the metrics and the log. Thread-safe.
 */
public final class Findings {
  private final Map<String, Finding> raised = new ConcurrentSkipListMap<>();
  private final List<Supplier<List<Finding>>> sources = new CopyOnWriteArrayList<>();

  /** Reports a finding until it is cleared. It replaces an earlier one with the same key. */
  public void raise(String key, Finding finding) {
    raised.put(key, finding);
  }

  public void clear(String key) {
    raised.remove(key);
  }

  /** Asks {@code source} at each health check. Any thread may call it, and it must not block. */
  public void watch(Supplier<List<Finding>> source) {
    sources.add(source);
  }

  /** All current findings, the worst first. */
  public List<Finding> current() {
    List<Finding> all = new ArrayList<>(raised.values());
    sources.forEach(source -> all.addAll(source.get()));
    return all.stream()
        .distinct()
        .sorted(Comparator.comparing(finding -> finding.kind().effect()))
        .toList();
  }
}
