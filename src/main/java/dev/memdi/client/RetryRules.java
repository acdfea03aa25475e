package dev.memdi.client;

import dev.memdi.api.Condition;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;

/**
 * Decides what may be sent to another node although the first one may have done it, if it has no
 * number by which nodes know it again.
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
   * What the outcome of a repeated operation says about all its attempts. If a write is refused,
   * the reason may be that an earlier attempt has done it. With a number, the shard would say so.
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
