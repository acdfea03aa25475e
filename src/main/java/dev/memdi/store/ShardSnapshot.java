package dev.memdi.store;

import dev.memdi.api.Bytes;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.codec.OperationCodec;
import dev.memdi.api.codec.OutcomeCodec;
import dev.memdi.api.resharding.ReshardingCodec;
import dev.memdi.api.resharding.ShardLifecycle;
import dev.memdi.command.Popped;
import dev.memdi.store.transaction.ParticipantState;
import dev.memdi.store.transaction.TransactionCodec;
import dev.memdi.table.Cell;
import dev.memdi.table.Pieces;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import dev.memdi.table.layered.Delta;
import dev.memdi.table.layered.DeltaEncoder;
import dev.memdi.table.layered.LayeredView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ObjIntConsumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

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

  /** Consecutive chunks with the same kind of rows. */
  private record Section(int chunks, ObjIntConsumer<ByteWriter> encoder) {}

  private record Cut(int version, List<Section> sections, long maxPieceBytes) {
    int chunks() {
      return Math.max(1, sections.stream().mapToInt(Section::chunks).sum());
    }
  }

  private final int shard;
  private final long index;
  private final long stamp;
  private final int chunkBytes;
  private final List<Row> sessions;
  private final Table.View table;
  private final boolean usesCommands;
  private final Optional<Delta> only; // what is encoded in place of the table
  private final SnapshotPages pages;
  private final AtomicReference<@Nullable ByteWriter> spare = new AtomicReference<>();
  private volatile @Nullable Cut cut; // computed on first use, outside the store's thread

  ShardSnapshot(
      int shard,
      long index,
      long stamp,
      int chunkBytes,
      List<Row> sessions,
      Table.View table,
      boolean usesCommands) {
    this(shard, index, stamp, chunkBytes, sessions, table, usesCommands, Optional.empty());
  }

  private ShardSnapshot(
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
    this.only = only;
    this.pages = new SnapshotPages(table);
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
    return cut().chunks();
  }

  /** An upper bound for the size of a chunk with keys or elements. */
  public long maxChunkBytes() {
    return cut().maxPieceBytes;
  }

  /** See {@link Table.View#footprint}. */
  public long footprint() {
    return table.footprint();
  }

  /** The chunk of that number, counted from 0. */
  public Bytes chunk(int number) {
    int usual = Math.min(chunkBytes, 1 << 20) + 256;
    ByteWriter out =
        Objects.requireNonNullElseGet(spare.getAndSet(null), () -> new ByteWriter(usual));
    encodeChunk(number, out);
    Bytes chunk = out.toBytes();
    out.truncate(0);
    spare.set(chunk.length() <= usual ? out : null);
    return chunk;
  }

  /** Writes that chunk into an empty writer. */
  public void encodeChunk(int number, ByteWriter out) {
    Cut where = cut();
    if (number < 0 || number >= where.chunks()) {
      throw new IndexOutOfBoundsException("chunk " + number + " of " + where.chunks());
    }
    out.putByte(where.version);
    out.putVarint(shard);
    out.putVarint(index);
    out.putSigned(stamp);
    out.putVarint(chunkBytes);
    out.putVarint(number);
    out.putVarint(where.chunks());
    int rest = number;
    for (Section section : where.sections) {
      if (rest >= 0 && rest < section.chunks) {
        section.encoder.accept(out, rest);
      }
      rest -= section.chunks;
    }
    CRC32C crc = new CRC32C();
    crc.update(out.array(), 0, out.size());
    out.putInt((int) crc.getValue());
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

  private static void encode(Row row, ByteWriter out) {
    switch (row) {
      case Transactions(ParticipantState state) -> {
        out.putByte(state.predecessors().isEmpty() ? ROW_TRANSACTIONS : ROW_PIPELINED_TRANSACTIONS);
        TransactionCodec.write(state, out);
      }
      case Frozen(Freeze freeze) -> {
        out.putByte(ROW_FREEZE);
        freeze.write(out);
      }
      case Lifecycle(ShardLifecycle lifecycle) -> {
        out.putByte(ROW_LIFECYCLE);
        ReshardingCodec.write(lifecycle, out);
      }
      case Unconfirmed(Popped popped) -> {
        out.putByte(ROW_UNCONFIRMED);
        OperationCodec.writeCall(popped.step().call(), out);
      }
      case Closed(long incarnation) -> {
        out.putByte(ROW_CLOSED);
        out.putLong(incarnation);
      }
      case Session(long incarnation, long floor) -> {
        out.putByte(ROW_SESSION);
        out.putLong(incarnation);
        out.putSigned(floor);
      }
      case Kept(long sequence, Outcome outcome) -> {
        out.putByte(ROW_KEPT);
        out.putSigned(sequence);
        OutcomeCodec.write(outcome, out);
      }
    }
  }

  private static void encode(StoredValue stored, boolean isElement, ByteWriter out) {
    byte[] cell = stored.cell();
    out.putByte(isElement ? ROW_ELEMENT : stored.hasElements() ? ROW_COLLECTION : ROW_KEY);
    out.putVarint(Cell.keyLength(cell));
    out.putRaw(cell, Cell.keyAt(cell), Cell.keyLength(cell));
    out.putVarint(stored.length());
    out.putRaw(cell, Cell.valueAt(cell), stored.length());
    out.putVarint(stored.revision());
    // Most keys have no deadline, which takes a single byte.
    out.putBoolean(stored.hasDeadline());
    if (stored.hasDeadline()) {
      out.putSigned(stored.deadline());
    }
  }

  private Cut cut() {
    Cut known = cut;
    if (known == null) {
      known = only.map(this::cutDelta).orElseGet(this::cutTable);
      cut = known;
    }
    return known;
  }

  private Cut cutTable() {
    Pieces elements = table.elementPieces(chunkBytes);
    Pieces keys = table.keyPieces(chunkBytes);
    return new Cut(
        usesCommands ? WITH_COMMANDS : elements.count() == 0 ? PLAIN : WITH_COLLECTIONS,
        List.of(cutSessions(), section(keys, false), section(elements, true)),
        Math.max(keys.maxWeight(), elements.maxWeight()));
  }

  private static Section section(Pieces pieces, boolean ofElements) {
    return new Section(
        pieces.count(),
        (out, piece) -> pieces.visit(piece, stored -> encode(stored, ofElements, out)));
  }

  private Cut cutDelta(Delta delta) {
    DeltaEncoder encoder = new DeltaEncoder(delta, chunkBytes);
    Section pieces =
        new Section(
            encoder.count(),
            (out, piece) -> {
              out.putByte(ROW_DELTA);
              encoder.encode(piece, out);
            });
    return new Cut(
        usesCommands ? WITH_COMMANDS_AND_DELTA : WITH_DELTA,
        List.of(cutSessions(), pieces),
        Long.MAX_VALUE);
  }

  private Section cutSessions() {
    List<Integer> starts = new ArrayList<>();
    ByteWriter row = new ByteWriter();
    long size = 0;
    for (int i = 0; i < sessions.size(); i++) {
      encode(sessions.get(i), row);
      if (i == 0 || size + row.size() > chunkBytes) {
        starts.add(i);
        size = 0;
      }
      size += row.size();
      row.truncate(0);
    }
    int chunks = starts.size();
    starts.add(sessions.size());
    return new Section(
        chunks,
        (out, piece) ->
            sessions
                .subList(starts.get(piece), starts.get(piece + 1))
                .forEach(one -> encode(one, out)));
  }
}
