package dev.memdi.raft.core;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.log.Log;
import java.util.List;

/** Inputs with the usual values for what a test does not vary. */
public final class Inputs {
  private Inputs() {}

  /** Reads that may see any key, with a clock that counts all pauses. */
  public static Input.Read read(long token) {
    return new Input.Read(token, Long.MIN_VALUE, true);
  }

  public static Input.BecomeLeader becomeLeader(long term, List<NodeId> supporters) {
    return new Input.BecomeLeader(term, supporters, List.of(), 0);
  }

  public static Input.SnapshotTaken snapshotTaken(Log.Base base, int chunks) {
    return new Input.SnapshotTaken(base, chunks, 1);
  }
}
