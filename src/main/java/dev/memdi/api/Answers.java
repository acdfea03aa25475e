package dev.memdi.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Outcomes of operations that one edge incarnation sent to one shard. There is one message for each
 * burst, or a few if the answers are large.
 *
 * @param progress a sign that the shard still works on the edge's other operations
 */
@Internal
public record Answers(int shard, List<Answer> answers, @Nullable Progress progress) {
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
}
