package dev.memdi.store.transaction;

import dev.memdi.api.Outcome;

/**
 * The outcome of a request in a batch, with the numbers that its edge gave to the request.
 *
 * @param provisional whether it has {@linkplain PendingRevisions pending revisions}
 */
public record BatchAnswer(
    long incarnation, long floor, long sequence, Outcome outcome, boolean provisional) {

  /** The answer with its final outcome. */
  public BatchAnswer with(Outcome other) {
    return new BatchAnswer(incarnation, floor, sequence, other, false);
  }
}
