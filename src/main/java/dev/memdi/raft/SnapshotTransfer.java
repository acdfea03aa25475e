package dev.memdi.raft;

import dev.memdi.api.Bytes;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.Role;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.environment.MovePace;
import dev.memdi.store.ShardSnapshot;
import dev.memdi.store.SnapshotAssembler;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Holds the bytes of the snapshot that is sent and of the snapshot that arrives. */
final class SnapshotTransfer {
  private record Offered(Log.Base base, ShardSnapshot snapshot) {}

  private @Nullable Offered offered;
  private final int shard;
  private final MovePace pace;
  private SnapshotAssembler arriving;

  SnapshotTransfer(int shard, MovePace pace) {
    this.shard = shard;
    this.pace = pace;
    this.arriving = new SnapshotAssembler(shard);
  }

  void offer(Log.Base base, ShardSnapshot snapshot) {
    offered = new Offered(base, snapshot);
  }

  /**
   * The chunk with its bytes; empty if it has to wait.
   *
   * @param forMove whether the shard has all its replicas without the receiver
   */
  Optional<Message> fill(Message.SnapshotChunk chunk, boolean forMove) {
    Offered current = offered;
    if (current == null || !current.base().equals(chunk.base())) {
      throw new IllegalStateException("no snapshot at " + chunk.base().index());
    }
    Bytes bytes = current.snapshot().chunk(chunk.chunk());
    return forMove && !pace.allows(bytes.length())
        ? Optional.empty()
        : Optional.of(chunk.withBytes(bytes));
  }

  /** Releases the snapshot when no follower needs it. */
  void releaseUnless(RaftCore core) {
    boolean used =
        core.role() instanceof Role.Leader leader
            && !(leader.snapshot() instanceof Role.SnapshotState.None);
    if (!used) {
      offered = null;
    }
  }

  void keep(Message.SnapshotChunk chunk) {
    if (chunk.chunk() == 0) {
      arriving = new SnapshotAssembler(shard);
    }
    arriving.add(chunk.bytes());
  }

  ShardSnapshot assembled() {
    ShardSnapshot snapshot = arriving.snapshot();
    arriving = new SnapshotAssembler(shard);
    return snapshot;
  }
}
