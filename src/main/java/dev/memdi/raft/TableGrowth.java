package dev.memdi.raft;

/**
 * Estimates how much heap a table still needs while the chunks of its snapshot arrive. A large
 * value is a chunk of its own, and says nothing about the keys behind it. So the recent chunks
 * count if they are smaller than the average.
 *
 * @param recentChunk a moving average of what the chunks have added
 * @param missingBytes 0 until a quarter of the chunks has arrived
 */
record TableGrowth(long bytes, long recentChunk, long missingBytes) {
  static final TableGrowth NONE = new TableGrowth(0, 0, 0);

  private static final int RECENT_CHUNKS = 16;

  /** The estimate after the chunk with that number has brought the table to {@code tableBytes}. */
  TableGrowth after(int chunk, int chunks, long tableBytes) {
    int arrived = chunk + 1;
    long recent =
        chunk == 0 ? tableBytes : recentChunk + (tableBytes - bytes - recentChunk) / RECENT_CHUNKS;
    long each = arrived < chunks / 4.0 ? 0 : Math.clamp(recent, 0, tableBytes / arrived);
    return new TableGrowth(tableBytes, recent, (chunks - arrived) * each);
  }
}
