package dev.memdi.config;

import java.time.Duration;

/**
 * The settings in {@code memdi.resharding}.
 *
 * @param growAfter how long a keyspace must need more shards before it grows by itself
 * @param dropAfter how long retired shards stay at least
 */
public record ReshardingSettings(Duration growAfter, Duration dropAfter) {
  private static final String GROW_AFTER = "memdi.resharding.grow-after";
  private static final String DROP_AFTER = "memdi.resharding.drop-after";

  static ReshardingSettings read(ConfigReader reader) {
    return new ReshardingSettings(reader.duration(GROW_AFTER), reader.duration(DROP_AFTER));
  }

  void check(Problems problems) {
    String rule = "must be at least 1s; a number without a unit is in milliseconds";
    problems.expect(growAfter.toSeconds() >= 1, GROW_AFTER, growAfter, rule);
    problems.expect(dropAfter.toSeconds() >= 1, DROP_AFTER, dropAfter, rule);
  }
}
