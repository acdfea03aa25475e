package dev.memdi.node.startup;

import dev.memdi.config.Settings;
import dev.memdi.placement.core.Space;
import java.io.File;

/** Finds out how much the replicas of this node may take, in memory and on its disk. */
public final class NodeCapacity {
  private final long memory;
  private final File data;
  private final boolean isOnDisk;

  public NodeCapacity(Settings settings) {
    this.memory = settings.limits().memory();
    this.data = new File(settings.node().storage().data());
    this.isOnDisk =
        settings.cluster().keyspaces().areOnDisk() && settings.node().storage().isEmbedded();
  }

  /**
   * What is used, and what is free for more. A disk that doesn't tell has no room.
   *
   * @param used what the replicas take
   */
  public Space with(Space used) {
    return new Space(memory, isOnDisk ? used.disk() + data.getUsableSpace() : Long.MAX_VALUE);
  }
}
