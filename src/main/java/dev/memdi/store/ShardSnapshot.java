package dev.memdi.store;

import dev.memdi.api.Bytes;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.resharding.ShardLifecycle;
import dev.memdi.command.Popped;
import dev.memdi.store.transaction.ParticipantState;
import dev.memdi.table.Table;
import dev.memdi.table.layered.Delta;
import dev.memdi.table.layered.DeltaEncoder;
import dev.memdi.table.layered.LayeredView;
import java.util.List;
import java.util.Optional;

/**
 * The whole state of a shard at one point of its log. Immutable and thread-safe. It is encoded as a
 * sequence of rows, divided into chunks. A chunk is encoded on demand, into the same bytes each
 * time.
 *
 * <pre>
 *   chunk = version | shard | index | stamp | chunkBytes | number | of | rows… | CRC32C 4 bytes
 *   rows  = the states of two-phase commit, freeze and resharding if in use, then unconfirmed pops,
 *           then closed incarnations, then each session followed by its outcomes,
 *           then keys in order, then the elements of collections in order
 * </pre>
 *
 * <p>The version is 1 if there are no collections, so that earlier versions can read it, and else
 * 2. Version 3 is only on disk, for a table in a storage engine. In place of keys and elements, it
 * has the pieces of a {@link DeltaEncoder}, each as the only row of a chunk. Once the log had a
 * command, keys and outcomes may be new to earlier versions: then 4 replaces 1 and 2, and 5
 * replaces 3.
 */
public final class ShardSnapshot {
  static final int PLAIN = 1;
  static final int WITH_COLLECTIONS = 2;
  static final int WITH_DELTA = 3;
  static final int WITH_COMMANDS = 4;
  static final int WITH_COMMANDS_AND_DELTA = 5;
  static final int ROW_CLOSED = 1;
  static final int ROW_SESSION = 2;
  static final int ROW_KEPT = 3;
  static final int ROW_KEY = 4;
  static final int ROW_COLLECTION = 5;
  static final int ROW_ELEMENT = 6;
  static final int ROW_DELTA = 7;
  static final int ROW_TRANSACTIONS = 8;
  static final int ROW_UNCONFIRMED = 9;
  static final int ROW_FREEZE = 10;
  static final int ROW_LIFECYCLE = 11;
  static final int ROW_PIPELINED_TRANSACTIONS = 12;

  /** A row of the session data. */
  sealed interface Row {}

  record Transactions(ParticipantState state) implements Row {}

  record Frozen(Freeze freeze) implements Row {}

  record Lifecycle(ShardLifecycle lifecycle) implements Row {}

  record Unconfirmed(Popped popped) implements Row {}

  record Closed(long incarnation) implements Row {}

  record Session(long incarnation, long floor) implements Row {}

  /** An outcome of the session in the rows before. */
  record Kept(long sequence, Outcome outcome) implements Row {}

  private final int shard;
  private final long index;
  private final long stamp;
  private final int chunkBytes;
  private final List<Row> sessions;
  private final Table.View table;
  private final boolean usesCommands;
  private final SnapshotPages pages;
  private final SnapshotEncoder encoder;

  /** If {@code only} is present, the chunks have that in place of the table. */
  ShardSnapshot(
      int shard,
      long index,
      long stamp,
      int chunkBytes,
      List<Row> sessions,
      Table.View table,
      boolean usesCommands,
      Optional<Delta> only) {
    if (chunkBytes < 1) {
      throw new IllegalArgumentException("a chunk has at least one byte: " + chunkBytes);
    }
    this.shard = shard;
    this.index = index;
    this.stamp = stamp;
    this.chunkBytes = chunkBytes;
    this.sessions = List.copyOf(sessions);
    this.table = table;
    this.usesCommands = usesCommands;
    this.pages = new SnapshotPages(table);
    this.encoder = new SnapshotEncoder(this, chunkBytes, only);
  }

  public int shard() {
    return shard;
  }

  /** The index of the last entry that the snapshot includes. */
  public long index() {
    return index;
  }

  /** The shard time of the last entry that the snapshot includes. */
  public long stampMillis() {
    return stamp;
  }

  /** What a storage engine may lack of this state; empty for a table in memory. */
  public Optional<Delta> delta() {
    return table instanceof LayeredView layered ? Optional.of(layered.delta()) : Optional.empty();
  }

  /** The snapshot for this replica's own disk. Its chunks need no storage engine and no release. */
  public ShardSnapshot forDisk() {
    return new ShardSnapshot(
        shard, index, stamp, chunkBytes, sessions, table, usesCommands, delta());
  }

  /** Ends the reads of chunks and pages. With a storage engine, all three wait for the disk. */
  public void release() {
    table.release();
  }

  /** At least one, so that an empty shard can be sent too. */
  public int chunkCount() {
    return encoder.count();
  }

  /** An upper bound for the size of a chunk with keys or elements. */
  public long maxChunkBytes() {
    return encoder.maxPieceBytes();
  }

  /** See {@link Table.View#footprint}. */
  public long footprint() {
    return table.footprint();
  }

  /** The chunk of that number, counted from 0. */
  public Bytes chunk(int number) {
    return encoder.chunk(number);
  }

  /** Its chunks, for a reader that does not keep the snapshot itself. */
  public SnapshotEncoder encoder() {
    return encoder;
  }

  /**
   * A page of keys, in order.
   *
   * @param collections whether the entries have a {@link CollectionPart} each, instead of a value
   * @param next the position behind this page
   * @param last whether no keys follow
   */
  public record Page(List<Result.Entry> entries, boolean collections, long next, boolean last) {
    public Page {
      entries = List.copyOf(entries);
    }
  }

  /**
   * The keys from a position on, which is 0 or where another page ended: about {@code maxBytes}
   * bytes, or a single larger entry. Omits keys whose deadline has passed at {@code shardTime}.
   */
  public Page page(long position, int maxBytes, long shardTime) {
    return pages.at(position, maxBytes, shardTime);
  }

  boolean usesCommands() {
    return usesCommands;
  }

  List<Row> sessions() {
    return sessions;
  }

  Table.View table() {
    return table;
  }
}
