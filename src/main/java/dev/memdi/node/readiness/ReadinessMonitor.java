package dev.memdi.node.readiness;

import dev.memdi.admin.ClusterAdministration;
import dev.memdi.api.Findings;
import dev.memdi.api.Status;
import dev.memdi.cluster.StartupGrace;
import dev.memdi.routing.Routers;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Polls a node, and reports its readiness in the log and in the metric {@code memdi_ready}. Also
 * logs the node's findings. Otherwise only a status request would show them.
 */
public final class ReadinessMonitor {
  /** A node that loses a leader is usually ready again before the second poll. */
  static final Duration PERIOD = Duration.ofSeconds(10);

  /** Until the node is first ready, so that the log reports it promptly. */
  private static final Duration PERIOD_AT_START = Duration.ofMillis(200);

  private static final Logger LOG = LoggerFactory.getLogger(ReadinessMonitor.class);

  private final ActorSystem<?> system;
  private final ClusterAdministration administration;
  private final Findings findings;
  private final StartupLog startupLog;
  private final ReadinessLog readinessLog = new ReadinessLog(ReadinessMonitor::log);
  private final FindingLog findingLog;
  private Duration nextFindings = Duration.ZERO;
  private boolean hasStarted;
  private volatile boolean ready;

  public ReadinessMonitor(
      ActorSystem<?> system,
      ClusterAdministration administration,
      Findings findings,
      Routers routers,
      StartupLog startupLog) {
    this.system = system;
    this.administration = administration;
    this.findings = findings;
    this.startupLog = startupLog;
    this.findingLog =
        new FindingLog(
            ReadinessMonitor::log,
            name -> routers.named(name).filter(it -> it.keyspace().isOnDisk()).isPresent());
  }

  /** Polls the node until its actor system stops. */
  public void start(MeterRegistry meters) {
    Gauge.builder("memdi.ready", this, monitor -> monitor.ready ? 1 : 0)
        .strongReference(true)
        .description("1 if the node is ready, as in /health/ready")
        .register(meters);
    pollAfter(PERIOD_AT_START);
  }

  private void pollAfter(Duration delay) {
    Runnable poll =
        () -> {
          var _ = administration.node().thenAccept(this::report);
        };
    system.scheduler().scheduleOnce(delay, poll, system.executionContext());
  }

  private void report(Status.Node node) {
    ready = node.ready();
    hasStarted |= node.ready() && startupLog.ready(node.uptime());
    readinessLog.seen(node);
    if (node.uptime().compareTo(nextFindings) >= 0) {
      nextFindings = node.uptime().plus(PERIOD);
      findingLog.seen(findings.current(), node.uptime());
    }
    pollAfter(hasStarted || StartupGrace.isOver(node.uptime()) ? PERIOD : PERIOD_AT_START);
  }

  private static void log(Level level, String line) {
    LOG.atLevel(level).log(line);
  }
}
