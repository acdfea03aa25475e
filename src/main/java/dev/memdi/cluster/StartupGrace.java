package dev.memdi.cluster;

import java.time.Duration;
import org.slf4j.event.Level;

/**
 * Decides how loudly a node reports the conditions that every start has, such as missing nodes and
 * shards without a leader. They are progress at first, and problems only if they last.
 */
public final class StartupGrace {
  /** Long enough for the nodes of a cluster to start on overloaded machines. */
  public static final Duration PERIOD = Duration.ofMinutes(2);

  /** Long enough for machines to reboot. Until then, nothing suggests disaster recovery. */
  public static final Duration BEFORE_RECOVERY_ADVICE = Duration.ofMinutes(5);

  private StartupGrace() {}

  public static boolean isOver(Duration uptime) {
    return uptime.compareTo(PERIOD) >= 0;
  }

  /** The log level for a condition that is normal while nodes start. */
  public static Level level(Duration uptime) {
    return isOver(uptime) ? Level.WARN : Level.INFO;
  }
}
