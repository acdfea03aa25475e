package dev.memdi.routing;

import dev.memdi.api.Refusal;
import dev.memdi.api.codec.Freeze;
import org.jspecify.annotations.Nullable;

/**
 * A reason why a session does not send an operation. A new reason needs a constant here, and one
 * class that calls {@link PendingRequests#hold} and {@link PendingRequests#release}.
 */
enum Hold {
  /**
   * Its execution depends on the feature level or the limits of a cluster that is not known yet.
   */
  CLUSTER_VIEW(/* renumbers= */ false, ClusterLimits.NOT_JOINED),

  /** It waits for a reservation: see {@link MemoryHolds}. */
  CLIENT_MEMORY(/* renumbers= */ true, null),

  /** It waits for the end of a {@code CLIENT PAUSE}: see {@link PauseHolds}. */
  CLIENT_PAUSE(/* renumbers= */ true, Freeze.PAUSED);

  /**
   * Whether a write of this node gives up its number. That is needed after a shard has refused it,
   * since the shard answers each retry of that number with the same refusal.
   */
  final boolean renumbers;

  /** The refusal if the timeout passes during the hold; null if the hold suspends the timeout. */
  @SuppressWarnings("ImmutableEnumChecker") // refusals are immutable records
  final @Nullable Refusal atTimeout;

  Hold(boolean renumbers, @Nullable Refusal atTimeout) {
    this.renumbers = renumbers;
    this.atTimeout = atTimeout;
  }
}
