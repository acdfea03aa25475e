package dev.memdi.cli.backup;

import java.util.Map;
import java.util.Optional;

/**
 * What the user has asked a restore for.
 *
 * @param names the keyspaces to restore, from their names in the backup to those in the cluster
 * @param mayBeOpen whether the keys of a closed cluster may go into an open one
 */
record RestorePlan(
    Map<String, String> names,
    Existing existing,
    boolean createKeyspaces,
    boolean mayBeOpen,
    Optional<String> engine) {
  /** What happens to the keys that the cluster has. */
  enum Existing {
    REFUSED,
    OVERWRITTEN,
    MERGED
  }
}
