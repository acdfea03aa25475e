package dev.memdi.table;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.SetRun;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The value of a key, or the number of its collection, with its revision and deadline. Immutable,
 * so that snapshots can share it. The table stores a {@link Cell}; this object is only a view of
 * one.
 */
public final class StoredValue {
  /** The deadline of a key without a TTL. */
  public static final long NO_DEADLINE = Long.MAX_VALUE;

  private final byte[] cell;

  private StoredValue(byte[] cell) {
    this.cell = cell;
  }

  /** Creates the entry for {@code key}. */
  public static StoredValue of(Bytes key, Bytes value, long revision, long deadline) {
    return new StoredValue(Cell.pack(key.array(), value.array(), revision, deadline));
  }

  /** Creates the entry for {@code key} with what was written as its value. */
  public static StoredValue of(Bytes key, ByteWriter value, long revision, long deadline) {
    return new StoredValue(
        Cell.pack(key.array(), value.array(), 0, value.size(), revision, deadline));
  }

  /** Creates the entry for {@code key} with the joined pieces as its value. */
  public static StoredValue of(Bytes key, List<ByteBuffer> pieces, long revision, long deadline) {
    int length = pieces.stream().mapToInt(ByteBuffer::remaining).sum();
    byte[] cell = Cell.blank(key.length(), length, revision, deadline);
    ByteBuffer rest = ByteBuffer.wrap(cell).position(Cell.keyAt(cell)).put(key.array());
    pieces.forEach(rest::put);
    return new StoredValue(cell);
  }

  /** Creates an element whose value is a copy of a part of an array. */
  public static StoredValue ofPart(byte[] key, byte[] source, int from, int to) {
    return new StoredValue(Cell.pack(key, source, from, to - from, 0, NO_DEADLINE));
  }

  /** Creates the entry for the set at that position of a run. */
  public static StoredValue of(SetRun run, int at, long revision) {
    int length = run.keyLength(at) + run.valueLength(at);
    byte[] cell = Cell.blank(run.keyLength(at), run.valueLength(at), revision, NO_DEADLINE);
    System.arraycopy(run.array(), run.keyAt(at), cell, cell.length - length, length);
    return new StoredValue(cell);
  }

  /**
   * Reads an entry as a snapshot has it: key, value, revision and the deadline, if there is one.
   * Copies each byte once.
   */
  public static StoredValue read(ByteReader in) {
    ByteReader key = in.takeReader();
    ByteReader value = in.takeReader();
    long revision = in.takeUpTo(Long.MAX_VALUE, "a revision");
    long deadline = in.takeBoolean() ? in.takeSigned() : NO_DEADLINE;
    byte[] cell = Cell.blank(key.remaining(), value.remaining(), revision, deadline);
    key.copyRest(cell, Cell.keyAt(cell));
    value.copyRest(cell, Cell.valueAt(cell));
    return new StoredValue(cell);
  }

  /** Creates the entry for a key that holds the collection with that number. */
  public static StoredValue collection(
      Bytes key, CollectionType type, long number, long revision, long deadline) {
    return new StoredValue(Cell.collection(key.array(), type.code(), number, revision, deadline));
  }

  /** The content of a key whose hash has {@link FieldDeadlines}, for {@link #as}. */
  public static StoredValue timedHash(long number, long first, long end) {
    return new StoredValue(Cell.timedHash(CollectionType.HASH.code(), number, first, end));
  }

  /**
   * Restores the entry for a key with elements from one with the same bytes as its value. Empty if
   * these name neither a collection nor {@link StringPieces}.
   */
  public static Optional<StoredValue> collectionOf(StoredValue bytes) {
    StoredValue stored = new StoredValue(Cell.asCollection(bytes.cell.clone()));
    if (bytes.length() == StringPieces.BYTES && stored.isInPieces()) {
      StringPieces pieces = stored.pieces();
      return Optional.of(stored).filter(_ -> pieces.length() >= 0 && pieces.pieceBytes() > 0);
    }
    boolean valid =
        stored.hasFieldDeadlines()
            ? Cell.type(stored.cell) == CollectionType.HASH.code()
            : bytes.length() == Cell.COLLECTION_BYTES
                && CollectionType.of(Cell.type(stored.cell)).isPresent();
    return valid ? Optional.of(stored) : Optional.empty();
  }

  /** A view of a cell. */
  public static StoredValue at(byte[] cell) {
    return new StoredValue(cell);
  }

  /** An entry that marks {@code key} as removed. */
  public static StoredValue removal(Bytes key, long revision) {
    return new StoredValue(Cell.removal(key.array(), revision));
  }

  public byte[] cell() {
    return cell;
  }

  /** A copy of the key. */
  public Bytes key() {
    return Bytes.wrap(Cell.key(cell));
  }

  /** A copy of the string that the key holds, which may be in pieces among these elements. */
  public Bytes string(OrderedCells elements) {
    return isInPieces() ? Bytes.wrap(pieces().read(elements, 0, stringLength())) : value();
  }

  /** The length of the string that the key holds, which may be in pieces. */
  public int stringLength() {
    return isInPieces() ? pieces().length() : length();
  }

  /** A copy of the value in the cell. For a key, see {@link #string}. */
  public Bytes value() {
    int at = Cell.valueAt(cell);
    return at == cell.length ? Bytes.EMPTY : Bytes.copyOf(cell, at, cell.length);
  }

  /** Reads the value without a copy. */
  public ByteReader reader() {
    return new ByteReader(cell, Cell.valueAt(cell), length());
  }

  /** The length of the value in the cell. */
  public int length() {
    return cell.length - Cell.valueAt(cell);
  }

  /** This value or collection for another key, revision or deadline. */
  public StoredValue as(Bytes key, long revision, long deadline) {
    return new StoredValue(Cell.repack(cell, key.array(), revision, deadline));
  }

  /** Whether the key holds a collection instead of a value. */
  public boolean isCollection() {
    return hasElements() && Cell.type(cell) != StringPieces.TYPE;
  }

  /** Whether the key holds a string as {@link #pieces}. */
  public boolean isInPieces() {
    return hasElements() && Cell.type(cell) == StringPieces.TYPE;
  }

  /** Whether the key has a {@link #number}: it holds a collection, or a string in pieces. */
  public boolean hasElements() {
    return Cell.isCollection(cell);
  }

  public StringPieces pieces() {
    return StringPieces.at(cell, Cell.valueAt(cell));
  }

  /** The type of the collection. */
  public CollectionType type() {
    return CollectionType.of(Cell.type(cell)).orElseThrow();
  }

  /** The number of the collection, by which its {@link Elements} are found. */
  public long number() {
    return Cell.number(cell);
  }

  /** This key of a collection, with the elements of another number. */
  public StoredValue withNumber(long number) {
    return new StoredValue(Cell.withNumber(cell, number));
  }

  /** Whether its key is below that of the other one. */
  public boolean isBefore(StoredValue other) {
    return Cell.compareKeys(cell, other.cell) < 0;
  }

  public boolean startsWith(Bytes prefix) {
    return Cell.startsWith(cell, prefix.array());
  }

  public long revision() {
    return Cell.revision(cell);
  }

  public long deadline() {
    return Cell.deadline(cell);
  }

  /** The deadline by a clock that is that many milliseconds ahead. */
  public long shiftedDeadline(long shift) {
    return hasDeadline() && deadline() < NO_DEADLINE - Math.max(shift, 0)
        ? deadline() + shift
        : deadline();
  }

  public boolean hasDeadline() {
    return Cell.hasDeadline(cell);
  }

  public boolean isRemoval() {
    return Cell.isRemoval(cell);
  }

  /** When the key expires, or all fields of its hash have; else {@link #NO_DEADLINE}. */
  public long end() {
    return Math.min(deadline(), endOfFields());
  }

  /** Whether the key has expired, or all fields of its hash have. */
  public boolean isDue(long shardTime) {
    long end = end();
    return end != NO_DEADLINE && end <= shardTime;
  }

  /** Whether the key holds a hash with {@link FieldDeadlines}. */
  public boolean hasFieldDeadlines() {
    return Cell.isTimedHash(cell);
  }

  /** Whether the key holds a hash that still stores an expired field. */
  public boolean hasDueField(long shardTime) {
    return hasFieldDeadlines() && Cell.firstFieldDeadline(cell) <= shardTime;
  }

  /** The time at which the first field of its hash expires, or {@link #NO_DEADLINE}. */
  public long firstFieldDeadline() {
    return hasFieldDeadlines() ? Cell.firstFieldDeadline(cell) : NO_DEADLINE;
  }

  /** The time at which the last field of its hash expires, or {@link #NO_DEADLINE}. */
  public long endOfFields() {
    return hasFieldDeadlines() ? Cell.endOfFields(cell) : NO_DEADLINE;
  }

  /** The earliest deadline of the key and its fields, at which {@link Deadlines} has it. */
  public long nextDeadline() {
    return hasFieldDeadlines() ? Math.min(deadline(), Cell.firstFieldDeadline(cell)) : deadline();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof StoredValue stored && Arrays.equals(cell, stored.cell);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(cell);
  }
}
