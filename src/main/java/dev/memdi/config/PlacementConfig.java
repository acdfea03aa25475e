package dev.memdi.config;

import java.time.Duration;

/**
 * The settings in {@code memdi.placement}.
 *
 * @param balance whether replicas and leaders move for the sake of space and load
 * @param replaceInMemoryAfter how long a node may be silent before others take its replicas of
 *     keyspaces in memory
 * @param replaceOnDiskAfter the same for keyspaces on disk
 * @param rate the bytes per second that a node sends for moves
 * @param reportInterval how often the balancer asks for reports while nothing changes
 */
public record PlacementConfig(
    boolean balance,
    Duration replaceInMemoryAfter,
    Duration replaceOnDiskAfter,
    long rate,
    Duration reportInterval,
    ReshardingSettings resharding) {

  /** The balancer's interval while something changes. */
  private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);

  private static final Duration MAX_INTERVAL = Duration.ofSeconds(10);
  private static final String INTERVAL = "memdi.placement.report-interval";

  static PlacementConfig read(ConfigReader reader) {
    return new PlacementConfig(
        reader.flag("memdi.placement.balance"),
        reader.duration("memdi.placement.replace-in-memory-after"),
        reader.duration("memdi.placement.replace-on-disk-after"),
        reader.bytes("memdi.placement.rate", SettingRange.atLeast(1L << 20, "1MiB (a second)")),
        reader.duration(INTERVAL, SettingRange.from(MIN_INTERVAL, MAX_INTERVAL, "1s to 10s")),
        ReshardingSettings.read(reader));
  }

  void check(Problems problems) {
    checkSilence(problems, "memdi.placement.replace-in-memory-after", replaceInMemoryAfter);
    checkSilence(problems, "memdi.placement.replace-on-disk-after", replaceOnDiskAfter);
  }

  /** The balancer counts a node as silent only when three of its reports are missing. */
  private void checkSilence(Problems problems, String key, Duration value) {
    Duration shortest = reportInterval.multipliedBy(3);
    problems.expect(
        value.compareTo(shortest) >= 0,
        key,
        "must be at least %ds; a number without a unit is in milliseconds"
            .formatted(Math.ceilDiv(shortest.toMillis(), 1_000)),
        INTERVAL);
  }
}
