package dev.memdi.raft.storage;

import dev.memdi.engine.EngineException;
import dev.memdi.engine.EngineStore;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.table.layered.ReplicaStores;
import java.io.NotSerializableException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.jspecify.annotations.Nullable;

/**
 * Committed entries in a temporary store of the engine. No snapshot names that store, so it is
 * deleted after a crash. Each call may wait for the disk.
 *
 * <pre>
 *   key = last index of a batch | term of the entry before it      value = the batch, as in the log
 * </pre>
 */
public final class SpillStore {
  /** The entries of one append. */
  public record Batch(long previousTerm, List<Entry> entries) {
    public long last() {
      return entries.getLast().last();
    }

    public long bytes() {
      return entries.stream().mapToLong(Entry::bytes).sum();
    }
  }

  private final ReplicaStores stores;
  private final SerializerWithStringManifest serializer;
  private ReplicaStores.@Nullable Named store;
  private String manifest = "";

  /**
   * @param serializer that of {@link LogEvent}
   */
  public SpillStore(ReplicaStores stores, SerializerWithStringManifest serializer) {
    this.stores = stores;
    this.serializer = serializer;
  }

  public void add(Batch batch) {
    if (store == null) {
      store = stores.create();
    }
    LogEvent event = LogEvent.of(new DurableChange.EntriesAppended(batch.entries()));
    manifest = serializer.manifest(event);
    byte[] key = key(batch.last(), batch.previousTerm());
    store.store().write(List.of(new EngineStore.Change(key, serializer.toBinary(event))));
  }

  /** The batches from the one with the entry after that index on: one, then up to that size. */
  public List<Batch> after(long index, long bytes) {
    List<Batch> found = new ArrayList<>();
    long[] left = {bytes};
    if (store != null) {
      store
          .store()
          .scan(
              key(index + 1, 0),
              key(Long.MAX_VALUE, 0),
              (key, value) -> found.add(decode(key, value)) && (left[0] -= value.length) > 0);
    }
    return found;
  }

  public void delete() {
    if (store != null) {
      stores.delete(store);
      store = null;
    }
  }

  private Batch decode(byte[] key, byte[] value) {
    try {
      var event = (LogEvent) serializer.fromBinary(value, manifest);
      var appended = (DurableChange.EntriesAppended) event.change();
      return new Batch(ByteBuffer.wrap(key).getLong(Long.BYTES), appended.entries());
    } catch (NotSerializableException e) {
      throw EngineException.damage("spilled entries are unreadable", e);
    }
  }

  private static byte[] key(long index, long term) {
    return ByteBuffer.allocate(2 * Long.BYTES).putLong(index).putLong(term).array();
  }
}
