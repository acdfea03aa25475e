package dev.memdi.health;

import dev.memdi.api.Clock;
import dev.memdi.api.Finding;
import dev.memdi.cluster.HealthChanged;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.durable.disk.LogWrites;
import dev.memdi.health.core.HealthJudge;
import dev.memdi.health.core.HealthJudge.Verdict;
import dev.memdi.health.core.Vitals;
import dev.memdi.health.core.VitalsMeter;
import io.micrometer.core.instrument.MeterRegistry;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.dispatch.ExecutionContexts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures this node, has it judged, and reports the verdict. Thread-safe.
 *
 * <p>It ticks on the thread that fires the timers of the event loops. That thread has no work of
 * its own, so it shows the lateness that all loops share, and not that of a loop with much to do.
 */
public final class HealthMonitor implements LogWrites.Observer {
  private static final Logger LOG = LoggerFactory.getLogger(HealthMonitor.class);
  private static final long PING_NANOS = Duration.ofSeconds(5).toNanos();

  /**
   * @param timer runs a task after a delay, in its own thread
   * @param worker for all that might delay that thread
   * @param collecting the nanoseconds for which the garbage collector has stopped the process
   */
  record Surroundings(
      Clock clock,
      BiConsumer<Duration, Runnable> timer,
      Executor worker,
      LongSupplier collecting,
      Consumer<HealthChanged> changes) {}

  private final Surroundings around;
  private final Clock clock;
  private final Peers peers;
  private final HealthMeters meters;
  private final HealthNotes notes;
  private final VitalsMeter meter; // guarded by this
  private final HealthJudge judge; // guarded by this
  private long collected;
  private long pingedAt;
  private Optional<Verdict> pinged = Optional.empty();

  HealthMonitor(Surroundings around, Peers peers, MeterRegistry registry) {
    this.around = around;
    this.clock = around.clock();
    this.peers = peers;
    this.meter = new VitalsMeter(clock.nanos());
    this.judge = new HealthJudge(clock.nanos());
    this.meters = new HealthMeters(registry, () -> verdict().map(Verdict::cause));
    this.notes = new HealthNotes(peers, clock, meters, this::vitals, around.changes());
    this.pingedAt = clock.nanos();
    peers.serve(PeerNote.Topic.HEALTH, notes);
    tick(clock.nanos());
  }

  /** Watches the node until its actor system stops. */
  public static HealthMonitor start(
      ActorSystem<?> system, Clock clock, Peers peers, MeterRegistry registry) {
    var inThisThread = ExecutionContexts.fromExecutor(Runnable::run);
    List<GarbageCollectorMXBean> pauses =
        ManagementFactory.getGarbageCollectorMXBeans().stream()
            .filter(collector -> !collector.getName().endsWith("Cycles")) // these are concurrent
            .toList();
    Surroundings around =
        new Surroundings(
            clock,
            (delay, task) -> {
              try {
                var _ = system.scheduler().scheduleOnce(delay, task, inThisThread);
              } catch (IllegalStateException e) {
                LOG.debug("measuring no more, since the node has stopped", e);
              }
            },
            system.executionContext(),
            () -> pauses.stream().mapToLong(it -> it.getCollectionTime() * 1_000_000).sum(),
            changed -> system.eventStream().tell(new EventStream.Publish<>(changed)));
    HealthMonitor monitor = new HealthMonitor(around, peers, registry);
    LogWrites.of(system.classicSystem()).observeBy(monitor);
    return monitor;
  }

  @Override
  public synchronized LogWrites.Write begin() {
    long begunAt = clock.nanos();
    meter.writeBegun(begunAt);
    return isDurable -> ended(begunAt, isDurable);
  }

  private synchronized void ended(long begunAt, boolean isDurable) {
    if (isDurable) {
      long now = clock.nanos();
      meter.writeEnded(begunAt, now);
      meters.fsync(now - begunAt);
    } else {
      meter.writeDropped(begunAt);
    }
  }

  @Override
  public synchronized void wrote(long bytes) {
    meter.wrote(bytes);
  }

  private synchronized void tick(long due) {
    long now = clock.nanos();
    long before = collected;
    collected = around.collecting().getAsLong();
    Duration next = meter.tick(now, now - due, collected - before);
    around.timer().accept(next, () -> tick(now + next.toNanos())); // whatever fails below
    Vitals own = meter.vitals(now);
    if (judge.tick(now, own)) {
      around.worker().execute(() -> notes.ask(others -> answered(own, others)));
    }
    if (!judge.verdict().equals(pinged) || now - pingedAt >= PING_NANOS) {
      pinged = judge.verdict();
      pingedAt = now;
      around.worker().execute(() -> notes.ping(this::verdict));
    }
  }

  private synchronized void answered(Vitals own, List<Vitals> others) {
    judge.answered(clock.nanos(), own, others);
  }

  private synchronized Vitals vitals() {
    return meter.vitals(clock.nanos());
  }

  private synchronized Optional<Verdict> verdict() {
    return judge.verdict();
  }

  private synchronized boolean isStalled() {
    return judge.isStalled();
  }

  /**
   * @param onDisk the keyspaces whose requests wait for a log, unless two other nodes take over
   */
  public List<Finding> findings(List<String> onDisk) {
    List<Finding> findings = new ArrayList<>();
    verdict().ifPresent(sick -> findings.add(new Finding(Finding.Kind.NODE_SICK, sick.text())));
    if (isStalled()) {
      boolean isReplaced = !findings.isEmpty() && peers.running().size() >= 2;
      findings.add(
          new Finding(
              Finding.Kind.LOG_STALLED,
              "a write to the log has been open for over %d s; check the disk or the database"
                  .formatted(HealthJudge.STALL.toSeconds()),
              isReplaced ? List.of() : onDisk));
    }
    return findings;
  }
}
