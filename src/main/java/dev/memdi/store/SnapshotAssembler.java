package dev.memdi.store;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.api.codec.OperationCodec;
import dev.memdi.api.codec.OutcomeCodec;
import dev.memdi.api.jdk.Digests;
import dev.memdi.api.resharding.ReshardingCodec;
import dev.memdi.command.Popped;
import dev.memdi.store.transaction.TransactionCodec;
import dev.memdi.table.MemoryTable;
import dev.memdi.table.StoredValue;
import dev.memdi.table.TableBuilder;
import dev.memdi.table.layered.DeltaDecoder;
import dev.memdi.table.layered.LayeredTable;
import dev.memdi.table.layered.LayeredView;
import dev.memdi.table.layered.ReplicaStores;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Assembles a {@link ShardSnapshot} from its chunks, which arrive in order. A chunk that is
 * damaged, out of order or part of another snapshot is rejected with a {@link
 * MalformedBytesException}. That changes nothing, so the right one may follow.
 */
public final class SnapshotAssembler {
  private final int shard;
  private final List<ShardSnapshot.Row> sessions = new ArrayList<>();
  private final TableBuilder table;
  private final DeltaDecoder delta;
  private @Nullable StoredValue lastKey;
  private @Nullable StoredValue lastElement;
  private @Nullable Header first;
  private int next;

  private record Header(int version, int shard, long index, long stamp, int chunkBytes, int of) {}

  /**
   * Accepts only snapshots of that shard.
   *
   * @param engine gets the rows in a new store, so that every call may wait for the disk. If empty,
   *     they are in the heap
   */
  public SnapshotAssembler(int shard, Optional<ReplicaStores> engine) {
    this.shard = shard;
    this.table = engine.map(LayeredTable::builder).orElseGet(MemoryTable::builder);
    this.delta = new DeltaDecoder(engine);
  }

  /** The number of the next chunk. */
  public int next() {
    return next;
  }

  /** The heap that the rows take so far. */
  public long footprint() {
    return table.footprint();
  }

  /** Whether all chunks have arrived. */
  public boolean isComplete() {
    return first != null && next == first.of;
  }

  public void add(Bytes chunk) {
    ByteReader in = checked(chunk);
    Header header = header(chunk.at(0), in);
    // Reads the whole chunk before any of it takes effect.
    List<ShardSnapshot.Row> newSessions = new ArrayList<>();
    List<StoredValue> newEntries = new ArrayList<>();
    List<StoredValue> newElements = new ArrayList<>();
    while (in.remaining() > 0) {
      int tag = in.takeByte();
      if (tag == ShardSnapshot.ROW_DELTA && hasDelta(chunk)) {
        delta.add(in); // from this node's disk, where no right chunk follows a wrong one
      } else if (tag == ShardSnapshot.ROW_ELEMENT) {
        newElements.add(StoredValue.read(in));
      } else if (lastElement == null && newElements.isEmpty() && isKey(tag)) {
        newEntries.add(
            tag == ShardSnapshot.ROW_KEY ? StoredValue.read(in) : collection(StoredValue.read(in)));
      } else if (lastKey == null && newEntries.isEmpty()) {
        newSessions.add(session(tag, in));
      } else {
        throw new MalformedBytesException("no row after the keys of a snapshot has the tag " + tag);
      }
    }
    checkOrder(newSessions);
    StoredValue last = checkOrder(newEntries, lastKey);
    StoredValue element = checkOrder(newElements, lastElement);

    sessions.addAll(newSessions);
    if (!newEntries.isEmpty() || !newElements.isEmpty()) {
      table.add(newEntries, newElements);
    }
    lastKey = last;
    lastElement = element;
    first = header;
    next++;
  }

  /** Call it once. */
  public ShardSnapshot snapshot() {
    if (first == null || !isComplete()) {
      throw new IllegalStateException("chunk " + next + " of the snapshot has not arrived yet");
    }
    return new ShardSnapshot(
        shard,
        first.index,
        first.stamp,
        first.chunkBytes,
        sessions,
        delta.hasBegun() ? LayeredView.of(delta.open()) : table.build(first.index),
        first.version >= ShardSnapshot.WITH_COMMANDS,
        Optional.empty());
  }

  /** Frees what was assembled. The snapshot must not have been installed. */
  public void discard() {
    table.discard();
  }

  /** Whether a chunk of another replica arrived intact, whether or not it is the next one. */
  public static boolean isSound(Bytes chunk) {
    try {
      checked(chunk);
      return !hasDelta(chunk);
    } catch (MalformedBytesException e) {
      return false;
    }
  }

  private static boolean hasDelta(Bytes chunk) {
    return chunk.at(0) == ShardSnapshot.WITH_DELTA
        || chunk.at(0) == ShardSnapshot.WITH_COMMANDS_AND_DELTA;
  }

  private static ByteReader checked(Bytes chunk) {
    int latestVersion = ShardSnapshot.WITH_COMMANDS_AND_DELTA;
    int length = chunk.length() - Integer.BYTES;
    if (length < 1) {
      throw new MalformedBytesException(
          "a chunk of %d bytes is too short to be one".formatted(chunk.length()));
    }
    int version = chunk.at(0) & 0xFF;
    if (version < ShardSnapshot.PLAIN || version > latestVersion) {
      throw new MalformedBytesException(
          "a chunk of format version %d; this node reads versions up to %d"
              .formatted(version, latestVersion));
    }
    int crc = Digests.crc32c(chunk.array(), 0, length);
    if (crc != new ByteReader(chunk.array(), length, Integer.BYTES).takeInt()) {
      throw new MalformedBytesException("a damaged chunk: its checksum does not match");
    }
    return new ByteReader(chunk.array(), 1, length - 1);
  }

  private Header header(int version, ByteReader in) {
    int ofShard = (int) in.takeUpTo(Integer.MAX_VALUE, "a shard");
    long index = in.takeUpTo(Long.MAX_VALUE, "an index");
    long stamp = in.takeSigned();
    int chunkBytes = (int) in.takeUpTo(Integer.MAX_VALUE, "a chunk's size");
    int number = (int) in.takeUpTo(Integer.MAX_VALUE, "a chunk's number");
    int of = (int) in.takeUpTo(Integer.MAX_VALUE, "a number of chunks");
    Header header = new Header(version, ofShard, index, stamp, chunkBytes, of);
    if (ofShard != shard) {
      throw new MalformedBytesException(
          "a chunk of shard %d; shard %d is being assembled".formatted(ofShard, shard));
    }
    if (chunkBytes < 1) {
      throw new MalformedBytesException("a chunk of a snapshot with chunks of 0 bytes");
    }
    if (first != null && !header.equals(first)) {
      throw new MalformedBytesException(
          "a chunk of another snapshot: %s instead of %s".formatted(header, first));
    }
    if (number != next || number >= of) {
      throw new MalformedBytesException(
          "chunk %d of %d arrived instead of chunk %d".formatted(number, of, next));
    }
    return header;
  }

  private static ShardSnapshot.Row session(int tag, ByteReader in) {
    return switch (tag) {
      case ShardSnapshot.ROW_TRANSACTIONS ->
          new ShardSnapshot.Transactions(TransactionCodec.readState(in, false));
      case ShardSnapshot.ROW_PIPELINED_TRANSACTIONS ->
          new ShardSnapshot.Transactions(TransactionCodec.readState(in, true));
      case ShardSnapshot.ROW_UNCONFIRMED ->
          new ShardSnapshot.Unconfirmed(Popped.ofReturn(OperationCodec.readCall(in)));
      case ShardSnapshot.ROW_FREEZE -> new ShardSnapshot.Frozen(Freeze.read(in));
      case ShardSnapshot.ROW_LIFECYCLE ->
          new ShardSnapshot.Lifecycle(ReshardingCodec.readLifecycle(in));
      case ShardSnapshot.ROW_CLOSED -> new ShardSnapshot.Closed(in.takeLong());
      case ShardSnapshot.ROW_SESSION -> new ShardSnapshot.Session(in.takeLong(), in.takeSigned());
      case ShardSnapshot.ROW_KEPT -> new ShardSnapshot.Kept(in.takeSigned(), OutcomeCodec.read(in));
      default -> throw new MalformedBytesException("no row of a snapshot has the tag " + tag);
    };
  }

  private static boolean isKey(int tag) {
    return tag == ShardSnapshot.ROW_KEY || tag == ShardSnapshot.ROW_COLLECTION;
  }

  /** The key of a collection, which was read like one with a value. */
  private static StoredValue collection(StoredValue stored) {
    return StoredValue.collectionOf(stored)
        .orElseThrow(() ->
            new MalformedBytesException("the key %s has no collection".formatted(stored.key())));
  }

  /** Outcomes have to follow their session. */
  private void checkOrder(List<ShardSnapshot.Row> more) {
    ShardSnapshot.@Nullable Row previous = sessions.isEmpty() ? null : sessions.getLast();
    for (ShardSnapshot.Row row : more) {
      if (row instanceof ShardSnapshot.Kept
          && !(previous instanceof ShardSnapshot.Session
              || previous instanceof ShardSnapshot.Kept)) {
        throw new MalformedBytesException("an outcome without a session: " + row);
      }
      previous = row;
    }
  }

  /**
   * Checks that keys ascend, which finds chunks with the right number and the wrong content.
   * Returns the last key.
   */
  private static @Nullable StoredValue checkOrder(
      List<StoredValue> more, @Nullable StoredValue before) {
    StoredValue previous = before;
    for (StoredValue stored : more) {
      if (previous != null && !previous.isBefore(stored)) {
        throw new MalformedBytesException(
            "keys of a snapshot out of order: %s after %s".formatted(stored.key(), previous.key()));
      }
      previous = stored;
    }
    return previous;
  }
}
