package dev.memdi.raft.environment;

/**
 * Lets a node keep its blank replicas from bootstrapping a shard. A bootstrap needs the promise of
 * every node, so one closed gate prevents it. Agreed initial voters and invited replicas start
 * regardless. Thread-safe.
 */
public interface BootstrapGate {
  BootstrapGate OPEN =
      new BootstrapGate() {
        @Override
        public boolean isOpen() {
          return true;
        }

        @Override
        public void found(int shard, boolean exists) {}
      };

  boolean isOpen();

  /** Whether the shard belongs to a later generation than its keyspace's initial one. */
  default boolean mayBeginWithLoads() {
    return false;
  }

  /** A replica has read its log, or has joined. {@code exists} if it has any trace of the shard. */
  void found(int shard, boolean exists);
}
