package dev.memdi.leaderless.data;

import dev.memdi.leaderless.core.version.KeyTable;

/** The table of a partition that runs outside of a node. */
public final class SharedTable {
  private SharedTable() {}

  public static KeyTable of(PublishedKeys published) {
    return new VersionTable((keys, bytes, heap) -> {}, published);
  }
}
