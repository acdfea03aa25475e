package dev.memdi.store;

import static dev.memdi.store.ShardSnapshot.PLAIN;
import static dev.memdi.store.ShardSnapshot.ROW_CLOSED;
import static dev.memdi.store.ShardSnapshot.ROW_COLLECTION;
import static dev.memdi.store.ShardSnapshot.ROW_DELTA;
import static dev.memdi.store.ShardSnapshot.ROW_ELEMENT;
import static dev.memdi.store.ShardSnapshot.ROW_FREEZE;
import static dev.memdi.store.ShardSnapshot.ROW_KEPT;
import static dev.memdi.store.ShardSnapshot.ROW_KEY;
import static dev.memdi.store.ShardSnapshot.ROW_LIFECYCLE;
import static dev.memdi.store.ShardSnapshot.ROW_PIPELINED_TRANSACTIONS;
import static dev.memdi.store.ShardSnapshot.ROW_SESSION;
import static dev.memdi.store.ShardSnapshot.ROW_TRANSACTIONS;
import static dev.memdi.store.ShardSnapshot.ROW_UNCONFIRMED;
import static dev.memdi.store.ShardSnapshot.WITH_COLLECTIONS;
import static dev.memdi.store.ShardSnapshot.WITH_COMMANDS;
import static dev.memdi.store.ShardSnapshot.WITH_COMMANDS_AND_DELTA;
import static dev.memdi.store.ShardSnapshot.WITH_DELTA;

import dev.memdi.api.Bytes;
import dev.memdi.api.Outcome;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.codec.OperationCodec;
import dev.memdi.api.codec.OutcomeCodec;
import dev.memdi.api.jdk.Digests;
import dev.memdi.api.resharding.ReshardingCodec;
import dev.memdi.api.resharding.ShardLifecycle;
import dev.memdi.command.Popped;
import dev.memdi.store.ShardSnapshot.Closed;
import dev.memdi.store.ShardSnapshot.Frozen;
import dev.memdi.store.ShardSnapshot.Kept;
import dev.memdi.store.ShardSnapshot.Lifecycle;
import dev.memdi.store.ShardSnapshot.Row;
import dev.memdi.store.ShardSnapshot.Session;
import dev.memdi.store.ShardSnapshot.Transactions;
import dev.memdi.store.ShardSnapshot.Unconfirmed;
import dev.memdi.store.transaction.ParticipantState;
import dev.memdi.store.transaction.TransactionCodec;
import dev.memdi.table.Cell;
import dev.memdi.table.Pieces;
import dev.memdi.table.StoredValue;
import dev.memdi.table.layered.Delta;
import dev.memdi.table.layered.DeltaEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/** Encodes the chunks of a {@link ShardSnapshot} on demand. Thread-safe. */
public final class SnapshotEncoder {
  /** Consecutive chunks with the same kind of rows. */
  private record Section(int chunks, ObjIntConsumer<ByteWriter> encoder, IntConsumer dropBefore) {
    Section(int chunks, ObjIntConsumer<ByteWriter> encoder) {
      this(chunks, encoder, _ -> {});
    }
  }

  private record Cut(int version, List<Section> sections, long maxPieceBytes) {
    int chunks() {
      return Math.max(1, sections.stream().mapToInt(Section::chunks).sum());
    }
  }

  private final int shard;
  private final long index;
  private final long stamp;
  private final int chunkBytes;
  private final Optional<Delta> only; // what is encoded in place of the table
  private final AtomicReference<@Nullable ByteWriter> spare = new AtomicReference<>();
  private @Nullable ShardSnapshot uncut;
  private @Nullable Cut cut;

  SnapshotEncoder(ShardSnapshot snapshot, int chunkBytes, Optional<Delta> only) {
    this.shard = snapshot.shard();
    this.index = snapshot.index();
    this.stamp = snapshot.stampMillis();
    this.chunkBytes = chunkBytes;
    this.only = only;
    this.uncut = snapshot;
  }

  public int count() {
    return cut().chunks();
  }

  long maxPieceBytes() {
    return cut().maxPieceBytes;
  }

  /** The chunk of that number, counted from 0. */
  public Bytes chunk(int number) {
    int usual = Math.min(chunkBytes, 1 << 20) + 256;
    ByteWriter out =
        Objects.requireNonNullElseGet(spare.getAndSet(null), () -> new ByteWriter(usual));
    encode(number, out);
    Bytes chunk = out.toBytes();
    out.truncate(0);
    spare.set(chunk.length() <= usual ? out : null);
    return chunk;
  }

  /** Writes that chunk into an empty writer. */
  public void encode(int number, ByteWriter out) {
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
    out.putInt(Digests.crc32c(out.array(), 0, out.size()));
  }

  /**
   * Gives up the chunks before that one. Writes copy the nodes that a snapshot shares, so a table
   * can take twice its memory while all of them are kept.
   */
  public void dropBefore(int number) {
    int rest = number;
    for (Section section : cut().sections) {
      section.dropBefore.accept(Math.clamp(rest, 0, section.chunks));
      rest -= section.chunks;
    }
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
      case Closed(long incarnation) -> out.tag(ROW_CLOSED).putLong(incarnation);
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

  /** Computed on first use, outside the store's thread. */
  private synchronized Cut cut() {
    if (cut == null) {
      ShardSnapshot of = Objects.requireNonNull(uncut);
      cut = only.isPresent() ? cutDelta(of, only.get()) : cutTable(of);
      uncut = null;
    }
    return cut;
  }

  private Cut cutTable(ShardSnapshot snapshot) {
    Pieces elements = snapshot.table().elementPieces(chunkBytes);
    Pieces keys = snapshot.table().keyPieces(chunkBytes);
    return new Cut(
        snapshot.usesCommands() ? WITH_COMMANDS : elements.count() == 0 ? PLAIN : WITH_COLLECTIONS,
        List.of(cutSessions(snapshot.sessions()), section(keys, false), section(elements, true)),
        Math.max(keys.maxWeight(), elements.maxWeight()));
  }

  private static Section section(Pieces pieces, boolean ofElements) {
    return new Section(
        pieces.count(),
        (out, piece) -> pieces.visit(piece, stored -> encode(stored, ofElements, out)),
        pieces::dropBefore);
  }

  private Cut cutDelta(ShardSnapshot snapshot, Delta delta) {
    DeltaEncoder encoder = new DeltaEncoder(delta, chunkBytes);
    Section pieces =
        new Section(
            encoder.count(),
            (out, piece) -> {
              out.putByte(ROW_DELTA);
              encoder.encode(piece, out);
            });
    return new Cut(
        snapshot.usesCommands() ? WITH_COMMANDS_AND_DELTA : WITH_DELTA,
        List.of(cutSessions(snapshot.sessions()), pieces),
        Long.MAX_VALUE);
  }

  private Section cutSessions(List<Row> sessions) {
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
