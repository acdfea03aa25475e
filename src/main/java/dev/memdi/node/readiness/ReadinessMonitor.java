package dev.memdi.node.readiness;

import dev.memdi.api.Finding;
import dev.memdi.api.Findings;
import dev.memdi.api.Status;
import dev.memdi.routing.Administration;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports in the log and in the metric {@code memdi_ready} when this node can't serve. Also logs
 * the node's findings. Otherwise only a status request would show them.
 */
public final class ReadinessMonitor {
  /** A node that starts or loses a leader is usually ready again before the second poll. */
  static final Duration PERIOD = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger(ReadinessMonitor.class);

  private final FindingLog findingLog = new FindingLog(LOG::warn, LOG::info);
  private boolean wasReady = true; // at the last poll
  private String told = ""; // why it is not ready, as the log has it
  private volatile boolean ready;

  ReadinessMonitor() {}

  /** Polls the node until its actor system stops. */
  public static void start(
      ActorSystem<?> system,
      Administration administration,
      Findings findings,
      MeterRegistry meters) {
    ReadinessMonitor monitor = new ReadinessMonitor();
    Gauge.builder("memdi.ready", monitor, each -> each.ready ? 1 : 0)
        .strongReference(true)
        .description("1 if the node is ready, as in /health/ready")
        .register(meters);
    monitor.poll(system, administration, findings);
  }

  private void poll(ActorSystem<?> system, Administration administration, Findings findings) {
    var _ =
        administration
            .node()
            .thenAccept(node -> {
              ready = node.ready();
              seen(node).ifPresent(node.ready() ? LOG::info : LOG::warn);
              findingLog.seen(findings.current());
              system
                  .scheduler()
                  .scheduleOnce(
                      PERIOD,
                      () -> poll(system, administration, findings),
                      system.executionContext());
            });
  }

  /** Returns the line to log, if there is news. Calls never overlap. */
  Optional<String> seen(Status.Node node) {
    boolean isLasting = !wasReady && !node.ready();
    wasReady = node.ready();
    String news = isLasting ? node.readiness() : "";
    if (news.equals(told) || (news.isEmpty() && !node.ready())) {
      return Optional.empty();
    }
    told = news;
    return Optional.of(news.isEmpty() ? "this node can serve again" : "can't serve: " + news);
  }

  /**
   * Logs a finding when it appears, and when no finding of its kind is left. Every start has a
   * moment without a quorum, so that is logged only if it lasts until the next poll.
   */
  static final class FindingLog {
    private final Consumer<String> appeared;
    private final Consumer<String> ended;
    private List<Finding> seen = List.of();
    private List<Finding> logged = List.of();

    FindingLog(Consumer<String> appeared, Consumer<String> ended) {
      this.appeared = appeared;
      this.ended = ended;
    }

    void seen(List<Finding> now) {
      List<Finding> current =
          now.stream()
              .filter(finding -> finding.kind() != Finding.Kind.NO_QUORUM || seen.contains(finding))
              .toList();
      seen = now;
      current.stream()
          .filter(finding -> logged.stream().noneMatch(finding::isLike))
          .forEach(finding -> appeared.accept(finding.text()));
      logged.stream()
          .filter(earlier -> current.stream().noneMatch(left -> left.kind() == earlier.kind()))
          .forEach(earlier -> ended.accept("resolved: " + earlier.text()));
      logged = current;
    }
  }
}
