package dev.memdi.sim;

import dev.memdi.api.Sickness;
import dev.memdi.health.core.HealthJudge;
import dev.memdi.health.core.Vitals;
import dev.memdi.health.core.VitalsMeter;
import dev.memdi.sim.disk.DiskListener;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Runs the production core of each node's health. It measures the simulated disks and timers, and
 * replaces the exchange of the values and verdicts.
 */
final class SimHealth {
  private static final Duration ANSWERS_WITHIN = Duration.ofMillis(100);

  /** The disks and loads of {@link SickNodes} stand for ones that many times as large. */
  private static final long SCALE = 1000;

  private final World world;
  private final Runnable changed;
  private final Map<String, Process> processes = new TreeMap<>();
  private final Map<String, Sickness> verdicts = new TreeMap<>();

  SimHealth(World world, Runnable changed) {
    this.world = world;
    this.changed = changed;
  }

  Map<String, Sickness> verdicts() {
    return verdicts;
  }

  void started(SimNode machine) {
    Process process = new Process(machine);
    processes.put(machine.name(), process);
    machine.disks().troubles().listen(process);
    process.tick(process.now());
  }

  private final class Process implements DiskListener {
    private final SimNode machine;
    private final VitalsMeter meter;
    private final HealthJudge judge;

    Process(SimNode machine) {
      this.machine = machine;
      this.meter = new VitalsMeter(now());
      this.judge = new HealthJudge(now());
    }

    private long now() {
      return machine.clock().nanos();
    }

    @Override
    public Runnable forcing(String file, long bytes) {
      meter.wrote(SCALE * bytes);
      if (!file.endsWith(".seg")) {
        return () -> {};
      }
      long begunAt = now();
      meter.writeBegun(begunAt);
      return () -> meter.writeEnded(begunAt, now());
    }

    void tick(long dueAt) {
      Duration next = meter.tick(now(), now() - dueAt, 0);
      Vitals own = meter.vitals(now());
      if (judge.tick(now(), own)) {
        ask(own);
      }
      publish();
      long nextAt = now() + next.toNanos();
      machine.schedule(next, () -> tick(nextAt));
    }

    /** A paused peer answers when it runs again, and the question waits a moment for it. */
    private void ask(Vitals own) {
      List<Vitals> answers = new ArrayList<>();
      List<Process> asked =
          processes.values().stream()
              .filter(peer -> peer != this && peer.machine.alive())
              .filter(peer -> peer.judge.verdict().isEmpty())
              .filter(peer -> !world.network().isCut(machine, peer.machine))
              .toList();
      asked.forEach(peer ->
          peer.machine.schedule(Duration.ZERO, () -> answers.add(peer.meter.vitals(peer.now()))));
      boolean allRun = asked.stream().noneMatch(peer -> peer.machine.paused());
      machine.schedule(
          allRun ? Duration.ofMillis(1) : ANSWERS_WITHIN,
          () -> {
            judge.answered(now(), own, List.copyOf(answers));
            publish();
          });
    }

    private void publish() {
      Optional<Sickness> verdict = judge.verdict().map(HealthJudge.Verdict::cause);
      if (!verdict.equals(Optional.ofNullable(verdicts.get(machine.name())))) {
        verdicts.compute(machine.name(), (_, _) -> verdict.orElse(null));
        changed.run();
      }
    }
  }
}
