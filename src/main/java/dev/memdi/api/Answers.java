package dev.memdi.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Outcomes of operations that one edge incarnation sent to one shard. There is one message for each
 * burst, or a few if the answers are large.
 *
 * @param progress a sign that the shard still works on the edge's other operations
 * @param slowSteps they come before their answers, in a message of their own
 */
@Internal
public record Answers(
    int shard, List<Answer> answers, @Nullable Progress progress, List<SlowStep> slowSteps) {
  /** What delays the answers of a shard that still works. */
  public enum Progress {
    /** The queue of the leader or of its coordinator moves. */
    QUEUE,
    /** The holder of the shard's lock, or a scan beside the store, still works. */
    LOCK,
    /** The shard runs a long command, and answers after it. */
    LONG_COMMAND
  }

  public Answers {
    answers = List.copyOf(answers);
    slowSteps = List.copyOf(slowSteps);
  }

  public Answers(int shard, List<Answer> answers, @Nullable Progress progress) {
    this(shard, answers, progress, List.of());
  }

  public static Answers ofSlowSteps(int shard, List<SlowStep> steps) {
    return new Answers(shard, List.of(), null, steps);
  }

  public Answers(int shard, List<Answer> answers) {
    this(shard, answers, null);
  }

  /** A report without answers. */
  public Answers(int shard, Progress progress) {
    this(shard, List.of(), progress);
  }

  /** The outcome of the operation to which the edge gave the number {@code sequence}. */
  public record Answer(long sequence, Outcome outcome) {}

  /** How long the step or read at that position of an operation was executed, without waiting. */
  public record SlowStep(long sequence, int position, long nanos) {
    /** Shorter steps are not reported. */
    public static final long MIN_NANOS = 1_000_000;
  }
}
