package dev.memdi.api.resharding;

import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import java.util.Optional;

/**
 * The refusal of a retired shard. It proves that no attempt of the request has had an effect there,
 * or ever will. Routers forward the request to the successor, so clients do not see it.
 *
 * <p>A new case of {@link Refusal} would break the switches of released programs.
 */
public final class Retirement {
  private static final String PREFIX = "the keyspace was resharded: retry at generation ";

  private Retirement() {}

  public static Refusal refusal(ShardGeneration successor) {
    return new Refusal.Unavailable(PREFIX + successor);
  }

  /** The generation that a refusal names; empty for any other refusal. */
  public static Optional<ShardGeneration> successorIn(Refusal refusal) {
    return refusal instanceof Refusal.Unavailable(String why) && why.startsWith(PREFIX)
        ? ShardGeneration.parse(why.substring(PREFIX.length()))
        : Optional.empty();
  }

  public static Optional<ShardGeneration> successorIn(Outcome outcome) {
    return outcome instanceof Outcome.Refused(Refusal refusal)
        ? successorIn(refusal)
        : Optional.empty();
  }
}
