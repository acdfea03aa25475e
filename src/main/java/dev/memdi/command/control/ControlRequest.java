package dev.memdi.command.control;

import dev.memdi.api.Operation;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.codec.FreezeChange;

/**
 * A request that controls a shard or a coordinator, and reads or writes no key. It travels as an
 * ordinary operation, which {@link ControlCodec} encodes and recognises.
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

  /** The operation that carries this request. */
  default Operation operation() {
    return ControlCodec.encode(this);
  }
}
