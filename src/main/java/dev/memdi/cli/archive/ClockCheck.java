package dev.memdi.cli.archive;

import static dev.memdi.recovery.archive.KeyspaceArchiver.MAX_SKEW_MILLIS;

import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * Judges the clocks of the nodes that take points. The times of points only rise, so one from a
 * clock that is ahead would shift all that follow. Not thread-safe.
 */
final class ClockCheck {
  /** A slow answer makes a clock seem behind, but never ahead, so this bound can be tight. */
  private static final long WARN_AHEAD_MILLIS = 5_000;

  enum Verdict {
    ACCEPT,
    WARN,
    REFUSE
  }

  private @Nullable URI lastNode;
  private long lastSkew;
  private boolean wasAccepted;

  /**
   * Refuses a clock that is far off, until the next attempt agrees: then the archiver's own clock
   * is more likely wrong. For a clock that is ahead, that attempt must be at another node.
   *
   * @param skewMillis how far the node's clock is ahead of the archiver's
   */
  Verdict judge(URI node, long skewMillis) {
    boolean isOff = Math.abs(skewMillis) > MAX_SKEW_MILLIS;
    boolean isConfirmed =
        Math.abs(lastSkew) > MAX_SKEW_MILLIS
            && Math.abs(skewMillis - lastSkew) <= MAX_SKEW_MILLIS
            && (wasAccepted || skewMillis < 0 || !node.equals(lastNode));
    lastNode = node;
    lastSkew = skewMillis;
    wasAccepted = !isOff || isConfirmed;
    if (!wasAccepted) {
      return Verdict.REFUSE;
    }
    return isOff || skewMillis > WARN_AHEAD_MILLIS ? Verdict.WARN : Verdict.ACCEPT;
  }
}
