package dev.memdi.cluster.discovery;

import dev.memdi.config.Address;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Nodes in the registry that stay out of this node's cluster. Perhaps there are two clusters, which
 * never become one by themselves.
 */
final class ForeignNodes {
  /** Joining takes less, unless something is wrong. */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private static final Duration REPORTS_EVERY = Duration.ofMinutes(5);

  private final Map<Address, Duration> since = new TreeMap<>(Address.ORDER);
  private Duration nextReport = Duration.ZERO;

  /**
   * Returns a warning, if one is due.
   *
   * @param nodes all that are in the registry and not in the cluster
   */
  Optional<String> report(List<Address> nodes, Duration now) {
    since.keySet().retainAll(nodes);
    nodes.forEach(node -> since.putIfAbsent(node, now));
    List<Address> lasting =
        since.entrySet().stream()
            .filter(node -> now.minus(node.getValue()).compareTo(PATIENCE) >= 0)
            .map(Map.Entry::getKey)
            .toList();
    if (lasting.isEmpty() || now.compareTo(nextReport) < 0) {
      return Optional.empty();
    }
    nextReport = now.plus(REPORTS_EVERY);
    return Optional.of(
        "%s: in the registry, but not in the cluster of this node. Their logs say why; if they are in"
                .formatted(lasting)
            + " a cluster of their own, restart them");
  }
}
