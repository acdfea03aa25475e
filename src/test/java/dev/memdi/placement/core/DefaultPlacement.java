package dev.memdi.placement.core;

import java.time.Duration;

/** The balancer's settings as {@code reference.conf} has them. */
public final class DefaultPlacement {
  public static final PlacementSettings SETTINGS =
      new PlacementSettings(
          Duration.ofSeconds(30), Duration.ofMinutes(10), true, Duration.ofSeconds(10));

  private DefaultPlacement() {}
}
