package dev.memdi.durable.disk;

import dev.memdi.config.PerSystem;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ActorSystem;

/**
 * How far one log has been read into its replica. The snapshot store, the journal and the replica
 * write it in turn, and any thread reads it.
 */
public final class RecoveryProgress {
  /** The phases of a replica's start, in their order. */
  public enum Phase {
    OPENING("opening the log"),
    CHECKING("checking the snapshot"),
    READING("reading the log"),
    LOADING("loading the snapshot"),
    RECEIVING("receiving a snapshot"),
    REPLAYING("replaying the log");

    private final String text;

    Phase(String text) {
      this.text = text;
    }
  }

  /** A phase with its percentage. That stays below 100, since a finished phase is over. */
  public record Step(String subject, Phase phase, int percent) {
    public static Step of(String subject, Phase phase, long done, long total) {
      return new Step(subject, phase, Math.clamp(100 * done / Math.max(1, total), 0, 99));
    }

    /** Describes the step that is furthest behind, since a node waits for that one. */
    public static Optional<String> slowest(List<Step> steps) {
      String more = steps.size() > 1 ? " (the slowest of %d)".formatted(steps.size()) : "";
      return steps.stream()
          .min(Comparator.comparing(Step::phase).thenComparingInt(Step::percent))
          .map(step -> step + more);
    }

    @Override
    public String toString() {
      return phase.text + " of " + subject + (phase == Phase.OPENING ? "" : ": " + percent + " %");
    }
  }

  private static final PerSystem<Map<String, RecoveryProgress>> FOLLOWED =
      new PerSystem<>(_ -> new ConcurrentHashMap<>());

  private volatile Step step;

  /** {@code subject} names the replica. */
  public RecoveryProgress(String subject) {
    step = new Step(subject, Phase.OPENING, 0);
  }

  /**
   * Where a plugin reports on a persistence id. Only logs that a replica is reading are known,
   * since an application may have millions of other ids.
   */
  public static RecoveryProgress of(String persistenceId, ActorSystem system) {
    return followed(system).getOrDefault(persistenceId, new RecoveryProgress(persistenceId));
  }

  /** The logs that replicas are reading, by their persistence ids. */
  public static Map<String, RecoveryProgress> followed(ActorSystem system) {
    return FOLLOWED.of(system);
  }

  public void at(Phase phase, long done, long total) {
    step = Step.of(step.subject, phase, done, total);
  }

  public Step step() {
    return step;
  }
}
