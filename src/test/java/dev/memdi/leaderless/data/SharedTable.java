package dev.memdi.leaderless.data;

import java.util.Optional;

/** The table of a partition that runs outside of a node. */
public final class SharedTable {
  private SharedTable() {}

  public static VersionTable of(PublishedKeys published) {
    return new VersionTable((keys, bytes, heap) -> {}, published, Optional.empty());
  }
}
