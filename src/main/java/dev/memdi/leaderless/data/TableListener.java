package dev.memdi.leaderless.data;

/** Learns by how much the contents of a partition's table have changed. */
public interface TableListener {
  /**
   * @param keys also those that have expired a moment ago
   * @param bytes the size of keys and values
   * @param heap what they take in memory
   */
  void changed(int keys, long bytes, long heap);
}
