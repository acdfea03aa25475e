package dev.memdi.leaderless.conditional;

import dev.memdi.leaderless.core.Put;

/** Takes in writes that a {@link Sequencer} has accepted. */
public interface DecidedWrites {
  /**
   * @param isMine whether this replica has to send them to all others
   */
  void take(Put put, boolean isMine);
}
