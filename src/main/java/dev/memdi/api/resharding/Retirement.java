package dev.memdi.api.resharding;

import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import java.util.Optional;

/**
 * The refusal of a retired shard. It proves that no attempt of the request has had an effect there,
 * or ever will. Routers forward the request to the successor, so clients do not see it.
 */
public final class Retirement {
  private Retirement() {}

  public static Refusal refusal(ShardGeneration successor) {
    return Refusal.Unavailable.retired(successor.toString());
  }

  /** The generation that a refusal names; empty for any other refusal. */
  public static Optional<ShardGeneration> successorIn(Refusal refusal) {
    return refusal instanceof Refusal.Unavailable unavailable
            && unavailable.kind() == RefusalKind.RETIRED
        ? ShardGeneration.parse(unavailable.successor())
        : Optional.empty();
  }

  public static Optional<ShardGeneration> successorIn(Outcome outcome) {
    return outcome instanceof Outcome.Refused(Refusal refusal)
        ? successorIn(refusal)
        : Optional.empty();
  }
}
