package dev.memdi.recovery.archive;

import dev.memdi.api.Bytes;
import dev.memdi.raft.SnapshotExporter;
import dev.memdi.recovery.archive.feed.FeedCodec;
import dev.memdi.recovery.archive.store.ArchiveStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Stores the chunks of a base in parts. The name of the last part shows that it is complete. */
public final class BaseWriter {
  private final ArchiveStore store;
  private final String keyspace;
  private final BaseId base;
  private final int shards;
  private final int partBytes;
  private final List<ArchiveObject.Block> blocks = new ArrayList<>();
  private int shard;
  private int part;
  private long waitingBytes;
  private long storedBytes;
  private boolean isComplete;

  public BaseWriter(
      ArchiveStore store, String keyspace, BaseId base, int shards, ArchivePolicy policy) {
    this.store = store;
    this.keyspace = keyspace;
    this.base = base;
    this.shards = shards;
    this.partBytes = policy.objectBytes();
  }

  /** Adds the next chunk. They come shard by shard. */
  public void add(SnapshotExporter.Chunk chunk) throws IOException {
    blocks.add(ArchiveObject.Block.of(shard, FeedCodec.encode(chunk)));
    waitingBytes += blocks.getLast().bytes().length();
    if (chunk.number() + 1 == chunk.count()) {
      shard++;
    }
    if (shard == shards || waitingBytes >= partBytes) {
      String name = ObjectNames.part(keyspace, base, part, shard == shards);
      Bytes object = ArchiveObject.encode(ArchiveObject.Kind.PART, Bytes.utf8(name), blocks);
      store.create(name, object);
      part++;
      isComplete = shard == shards;
      storedBytes += object.length();
      blocks.clear();
      waitingBytes = 0;
    }
  }

  public boolean isComplete() {
    return isComplete;
  }

  /**
   * Deletes the parts of a base that has failed, since they may take the space that segments need.
   */
  public void abort() throws IOException {
    while (part > 0) {
      store.delete(ObjectNames.part(keyspace, base, --part, false));
    }
  }

  /** The shard of the next chunk, counted from 0. */
  public int shard() {
    return shard;
  }

  public long storedBytes() {
    return storedBytes;
  }
}
