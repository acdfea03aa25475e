package dev.memdi.node.readiness;

import dev.memdi.api.Finding;
import dev.memdi.cluster.StartupGrace;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.slf4j.event.Level;

/**
 * Logs a finding when it appears, and when no finding of its kind is left. Findings that a normal
 * start causes are logged only if they last. Its only clock is the node's uptime.
 */
final class FindingLog {
  private final BiConsumer<Level, String> log;
  private final Predicate<String> isOnDisk;

  /** The uptime at which each current finding appeared, by its text. */
  private final Map<String, Duration> appeared = new HashMap<>();

  private final Set<Finding.Kind> advised = new HashSet<>();
  private List<Finding> logged = List.of();

  /**
   * @param isOnDisk whether the keyspace of a name has logs that a salvage can read
   */
  FindingLog(BiConsumer<Level, String> log, Predicate<String> isOnDisk) {
    this.log = log;
    this.isOnDisk = isOnDisk;
  }

  void seen(List<Finding> findings, Duration uptime) {
    appeared.keySet().retainAll(findings.stream().map(Finding::text).toList());
    findings.forEach(finding -> appeared.putIfAbsent(finding.text(), uptime));
    List<Finding> due = findings.stream().filter(finding -> isDue(finding, uptime)).toList();
    due.stream()
        .filter(finding -> logged.stream().noneMatch(finding::isLike))
        .forEach(finding -> log.accept(Level.WARN, finding.text()));
    logged.stream()
        .filter(earlier -> findings.stream().noneMatch(left -> left.kind() == earlier.kind()))
        .forEach(earlier -> log.accept(Level.INFO, "resolved: " + earlier.text()));
    logged = due;
    advised.retainAll(due.stream().map(Finding::kind).toList());
    for (Finding finding : due) {
      if (hasLasted(finding, uptime, StartupGrace.BEFORE_RECOVERY_ADVICE)) {
        recoveryAdvice(finding)
            .filter(_ -> advised.add(finding.kind()))
            .ifPresent(advice -> log.accept(Level.WARN, advice));
      }
    }
  }

  private boolean isDue(Finding finding, Duration uptime) {
    return switch (finding.kind()) {
      case NOT_JOINED -> hasLasted(finding, uptime, StartupGrace.PERIOD); // another node starts
      case NO_LEADER,
          NO_CATALOG,
          NO_QUORUM,
          REPLAYING,
          WRONG_DIRECTORY,
          OLD_RELEASE,
          BROKEN_LINK,
          ZONE_LOSS,
          NO_ZONE ->
          StartupGrace.isOver(uptime) && hasLasted(finding, uptime, ReadinessMonitor.PERIOD);
      case NODE_SICK -> false; // logged at once, by its source
      default -> true;
    };
  }

  private boolean hasLasted(Finding finding, Duration uptime, Duration time) {
    return uptime.minus(appeared.getOrDefault(finding.text(), uptime)).compareTo(time) >= 0;
  }

  private Optional<String> recoveryAdvice(Finding finding) {
    if (finding.kind() == Finding.Kind.NO_CATALOG) {
      return Optional.of(advice("the catalog", "memdi catalog rebuild"));
    }
    return finding.kind() == Finding.Kind.NO_LEADER
            && finding.keyspaces().stream().anyMatch(isOnDisk)
        ? Optional.of(advice("a shard", "memdi salvage"))
        : Optional.empty();
  }

  private static String advice(String subject, String command) {
    return ("%s has had no leader for %d minutes: start the missing nodes. If a majority of the"
            + " disks is lost for good: %s")
        .formatted(subject, StartupGrace.BEFORE_RECOVERY_ADVICE.toMinutes(), command);
  }
}
