package dev.memdi.api.admin;

import dev.memdi.api.ByteSize;
import dev.memdi.api.jdk.Words;
import java.util.Optional;

/**
 * The number of shards of a keyspace with leaders, and the progress of its change.
 *
 * @param shards the shards that serve clients
 * @param target the number that the keyspace will have; {@code shards} if nothing changes
 * @param auto whether the keyspace grows by itself
 * @param obstacle why the next step waits; empty if it does not
 * @param failures the failed attempts for this target
 * @param pauseMillis how long the last switch delayed requests; empty if that is unknown
 * @param retiredShards earlier shards that are not dropped yet, and still take space
 * @param warning about the capacity for automatic growth, or a silent retired shard; usually empty
 */
public record ReshardingStatus(
    String keyspace,
    int shards,
    int target,
    boolean auto,
    Phase phase,
    long copiedBytes,
    long totalBytes,
    String obstacle,
    int failures,
    String lastFailure,
    Optional<Long> pauseMillis,
    int retiredShards,
    String warning) {

  public enum Phase {
    IDLE,
    /** The next attempt has not started. */
    WAITING,
    COPYING,
    /** The copy follows the writes closely, and the cluster tries to switch to it. */
    SWITCHING,
    CANCELLING;

    /** The name in JSON and metrics. */
    public String label() {
      return Words.of(this);
    }
  }

  /** The copied part of the data, from 0 to 100. */
  public int percent() {
    return phase == Phase.SWITCHING
        ? 100
        : (int) Math.min(100, 100 * copiedBytes / Math.max(1, totalBytes));
  }

  /** One line for operators. */
  public String summary() {
    String present = Words.counted(shards, "shard");
    String text =
        switch (phase) {
          case IDLE ->
              "has "
                  + present
                  + pauseMillis.map("; requests waited for %d ms"::formatted).orElse("");
          case WAITING -> "is waiting to go from %s to %d".formatted(present, target);
          case COPYING ->
              "is copying %s into %d".formatted(present, target)
                  + (totalBytes == 0
                      ? ""
                      : ": %d %% of %s".formatted(percent(), ByteSize.text(totalBytes)));
          case SWITCHING -> "is switching from %s to %d".formatted(present, target);
          case CANCELLING -> "is cancelling its resharding";
        };
    return "keyspace "
        + keyspace
        + " "
        + text
        + (obstacle.isEmpty() || phase == Phase.IDLE ? "" : "; " + obstacle)
        + (failures == 0 ? "" : "; attempt %d failed: %s".formatted(failures, lastFailure));
  }
}
