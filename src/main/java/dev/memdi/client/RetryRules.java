package dev.memdi.client;

import dev.memdi.api.Condition;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;

/**
 * Decides whether a request without a write number may be retried, although the first node may have
 * executed it.
 */
final class RetryRules {
  private RetryRules() {}

  /**
   * Whether it makes no difference if the operation is done twice. A write at a revision has an
   * effect only once, since it changes the revision.
   */
  static boolean isIdempotent(Operation operation) {
    return switch (operation) {
      case Operation.Read read -> true;
      case Operation.Set set -> set.condition() instanceof Condition.AtRevision;
      case Operation.Delete delete -> delete.condition() instanceof Condition.AtRevision;
      case Operation.Write write -> false;
    };
  }

  /**
   * The outcome of all attempts, given that of the last one. A retried write may be refused because
   * an earlier attempt has succeeded. Only for a numbered write does the shard rule that out.
   */
  static Outcome outcomeOfAllAttempts(Operation operation, boolean numbered, Outcome last) {
    return operation instanceof Operation.Write
            && last instanceof Outcome.Refused refused
            && !(numbered && refused.refusal().isOfTheData())
        ? new Outcome.Unknown(
            "a node failed while it executed this, and then: " + refused.refusal().message())
        : last;
  }
}
