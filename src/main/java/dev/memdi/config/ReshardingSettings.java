package dev.memdi.config;

import java.time.Duration;

/**
 * The settings in {@code memdi.resharding}.
 *
 * @param growAfter how long a keyspace must need more shards before it grows by itself
 * @param dropAfter how long retired shards stay, unless a node needs its loan back
 */
public record ReshardingSettings(Duration growAfter, Duration dropAfter) {
  static ReshardingSettings read(ConfigReader reader) {
    SettingRange<Duration> range =
        SettingRange.atLeast(
            Duration.ofSeconds(1), "1s; a number without a unit is in milliseconds");
    return new ReshardingSettings(
        reader.duration("memdi.resharding.grow-after", range),
        reader.duration("memdi.resharding.drop-after", range));
  }
}
