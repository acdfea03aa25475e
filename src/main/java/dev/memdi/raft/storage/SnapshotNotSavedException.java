package dev.memdi.raft.storage;

/**
 * The log could not store the snapshot that a replica received from its leader, so the state in
 * memory does not match the disk.
 */
public final class SnapshotNotSavedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  SnapshotNotSavedException(Throwable cause) {
    super("the leader's snapshot can't be saved: " + cause.getMessage(), cause);
  }
}
