package dev.memdi.api.codec;

import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.Operation;
import dev.memdi.api.Step;
import java.util.List;

/**
 * What a request asks of a shard or a coordinator, beyond reading and writing keys. It accompanies
 * the request's operation. Only {@link ControlCodec} knows how the two are sent.
 */
public sealed interface ControlRequest {
  /** Asks the coordinator of shard 0 to freeze, thaw, pause or unpause all shards. */
  record ChangeFreeze(FreezeChange change) implements ControlRequest {}

  /**
   * Asks the coordinator of shard 0 for snapshots of all shards at one point in time. The result is
   * an array with a handle for each snapshot.
   */
  record OpenSnapshots() implements ControlRequest {}

  /** Asks a coordinator to drop the locks that its earlier batches have left behind. */
  record DropStaleLocks() implements ControlRequest {}

  /** Asks a shard whether it is frozen or paused. {@link Freeze#stateIn} reads the outcome. */
  record QueryFreeze() implements ControlRequest {}

  /** Tells a shard to skip the queued read with the same sequence number, if there is one. */
  record CancelRead() implements ControlRequest {}

  /**
   * Lets the coordinator of shard 0 commit the sets of an {@link Operation.Exec} without reading
   * their keys, so that the results report only success.
   */
  record BlindSets() implements ControlRequest {
    /** Whether all steps are sets without a TTL or a condition, whose effects depend on no data. */
    public static boolean allows(List<Step> steps) {
      for (int i = 0; i < steps.size(); i++) {
        if (!(steps.get(i) instanceof Step.Make(Operation.Set set)
            && set.expiry() instanceof Expiry.Never
            && set.condition() instanceof Condition.Always)) {
          return false;
        }
      }
      return !steps.isEmpty();
    }
  }

  /** An operation without keys that reaches the receiver, and passes the right locks and pauses. */
  default Operation emptyOperation() {
    return switch (this) {
      case QueryFreeze query -> new Operation.Fetch(Bytes.EMPTY);
      case CancelRead cancel -> new Operation.GetMany(List.of());
      default -> new Operation.Exec(new Operation.Steps(List.of(), List.of()), false);
    };
  }
}
