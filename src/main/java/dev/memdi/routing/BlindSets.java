package dev.memdi.routing;

import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Step;
import dev.memdi.api.feature.Feature;
import java.util.List;

/**
 * Requests to a coordinator that have only sets without TTLs and conditions. It commits them
 * without reading their keys, so their results only report success. That needs {@link
 * Feature#ORDERED_PIPELINES}, which the sender confirms by two checks that always hold.
 */
public final class BlindSets {
  private static final Operation.Check ALWAYS =
      new Operation.Check(new Key(Bytes.EMPTY), Condition.ALWAYS);
  private static final List<Operation.Check> MARK = List.of(ALWAYS, ALWAYS);

  private BlindSets() {}

  /** Whether all steps are such sets. */
  public static boolean are(List<Step> steps) {
    for (Step step : steps) {
      if (!(step instanceof Step.Make(Operation.Set set)
          && set.expiry() instanceof Expiry.Never
          && set.condition() instanceof Condition.Always)) {
        return false;
      }
    }
    return !steps.isEmpty();
  }

  public static Operation.Exec marked(List<Step> sets) {
    return new Operation.Exec(new Operation.Steps(MARK, sets), false);
  }

  public static boolean isMarked(Operation.Exec exec) {
    return exec.steps().checks().equals(MARK)
        && !exec.needsRevisions()
        && are(exec.steps().steps());
  }
}
