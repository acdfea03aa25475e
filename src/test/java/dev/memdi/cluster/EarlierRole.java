package dev.memdi.cluster;

import dev.memdi.api.NodeId;
import java.util.Optional;

/** The role of a node of an earlier version, which names no limit for the memory of a command. */
public final class EarlierRole {
  private EarlierRole() {}

  /** A node that holds data. */
  public static NodeRole of(
      NodeId id, Optional<String> http, Optional<String> resp, Optional<Long> memory, int level) {
    return new NodeRole(id, http, resp, memory, level, true, Optional.empty());
  }
}
