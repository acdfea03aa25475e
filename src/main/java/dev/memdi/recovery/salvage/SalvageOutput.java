package dev.memdi.recovery.salvage;

import dev.memdi.api.Result;
import java.io.IOException;
import java.util.List;

/** Receives the keys of all shards and partitions, keyspace by keyspace. */
public interface SalvageOutput {

  /**
   * @param number counts through all keyspaces, from 0
   */
  void beginShard(int number, long revision) throws IOException;

  /** A page that is not empty, as in a backup. */
  void page(List<Result.Entry> entries, boolean collections) throws IOException;

  /** Takes back the shard that has begun. It will begin again. */
  void discardShard() throws IOException;

  /** Returns the number of the shard's keys. */
  long endShard() throws IOException;

  /** Is called very often during long work. */
  void progress(String work);
}
