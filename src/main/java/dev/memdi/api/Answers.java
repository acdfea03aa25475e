package dev.memdi.api;

import java.util.List;

/**
 * Outcomes of operations that one edge incarnation sent to one shard. There is one message for each
 * burst, or a few if the answers are large.
 */
@Internal
public record Answers(int shard, List<Answer> answers) {
  public Answers {
    answers = List.copyOf(answers);
  }

  /**
   * Tells an edge that the holder of the shard's lock, or a scan beside the store, still works. No
   * operation has that number, so earlier releases ignore it.
   */
  public static final Answer LOCK_PROGRESS = new Answer(0, new Outcome.Unknown("locked"));

  /** Like {@link #LOCK_PROGRESS}: the shard runs a long command, and answers after it. */
  public static final Answer BUSY = new Answer(0, new Outcome.Unknown("busy"));

  public static Answers busy(int shard) {
    return new Answers(shard, List.of(BUSY));
  }

  /** The outcome of the operation to which the edge gave the number {@code sequence}. */
  public record Answer(long sequence, Outcome outcome) {}
}
