package dev.memdi.api;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/**
 * The current problems and warnings of one node. They reach {@code memdi status}, {@code
 * /cluster/health}, the console, the metrics and the log. Thread-safe.
 */
@Internal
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
    return merged(all);
  }

  /** Joins findings that differ only in their keyspaces, and puts the worst first. */
  public static List<Finding> merged(Collection<Finding> findings) {
    Map<Finding, SortedSet<String>> keyspaces = new LinkedHashMap<>();
    for (Finding finding : findings) {
      keyspaces
          .computeIfAbsent(new Finding(finding.kind(), finding.text()), first -> new TreeSet<>())
          .addAll(finding.keyspaces());
    }
    return keyspaces.entrySet().stream()
        .map(each ->
            new Finding(each.getKey().kind(), each.getKey().text(), List.copyOf(each.getValue())))
        .sorted(
            Comparator.comparing((Finding finding) -> finding.kind().effect())
                .thenComparing(Finding::kind))
        .toList();
  }
}
