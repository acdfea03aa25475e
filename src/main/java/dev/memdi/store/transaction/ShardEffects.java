package dev.memdi.store.transaction;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Key;
import dev.memdi.api.SetRun;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.FreezeChange;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.api.resharding.ReshardingCodec;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.table.StoredValue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What a batch changes in one shard. A shard can always apply it, since it holds results and no
 * commands. The encoding is a stored format.
 *
 * @param shardTime the time at which the batch ran
 * @param sets the plain sets of a batch that has read nothing, in their order
 * @param flushed prefixes whose keys go before the writes, each within the prefix's database
 * @param freeze a batch with one has no other effects
 * @param successor retires the shard. A batch with one has no other effects
 * @param furtherUses see {@link MergedTable#furtherUses}. They change no data
 */
public record ShardEffects(
    long shardTime,
    List<KeyWrite> writes,
    Optional<SetRun> sets,
    List<Bytes> flushed,
    Optional<FreezeChange> freeze,
    Optional<ShardGeneration> successor,
    Map<Key, Integer> furtherUses) {
  /** In place of the time, it tells that prefixes come first. No shard has that time. */
  private static final long WITH_FLUSH = Long.MIN_VALUE;

  /** In place of the time, it tells that only a {@link FreezeChange} follows. */
  private static final long FREEZE = Long.MIN_VALUE + 1;

  /** In place of the time, it tells that only the successor follows. */
  private static final long RETIRE = Long.MIN_VALUE + 2;

  /** In place of the time, after any prefixes, it tells that the uses come first. */
  private static final long WITH_USES = Long.MIN_VALUE + 3;

  private static final int SMALL_CHANGE = 16; // bytes

  private static final int REMOVAL = 0;
  private static final int VALUE = 1;
  private static final int OLD_COLLECTION = 2;
  private static final int NEW_COLLECTION = 3;
  private static final int COLLECTION_OF_KEY = 4;

  private static final int PUT = 0;
  private static final int REMOVE = 1;
  private static final int REMOVE_RANGE = 2;
  private static final int PACKED = 3;
  private static final int PATCH = 4;

  /**
   * The final state of a key.
   *
   * @param stored its value, its collection or its removal; the revision means nothing
   * @param isNew whether the shard must choose a number for the collection
   * @param elements the changes of the collection, in order
   * @param holder the key that holds the collection before the batch. It replaces the number, which
   *     is unknown if an uncommitted batch has created the collection
   */
  public record KeyWrite(
      StoredValue stored,
      List<Cause> causes,
      boolean isNew,
      List<ElementWrite> elements,
      Optional<Key> holder) {
    public KeyWrite(
        StoredValue stored, List<Cause> causes, boolean isNew, List<ElementWrite> elements) {
      this(stored, causes, isNew, elements, Optional.empty());
    }

    /** The write of a hidden key, of which no client is notified. */
    public static KeyWrite hidden(StoredValue stored) {
      return new KeyWrite(stored, List.of(Cause.SET), false, List.of());
    }
  }

  /** A change of a collection. A place is the part of an element, followed by its name. */
  public sealed interface ElementWrite {
    record Put(Bytes place, Bytes value) implements ElementWrite {}

    record Remove(Bytes place) implements ElementWrite {}

    record RemoveRange(Bytes from, Bytes to) implements ElementWrite {}

    /** Overwrites a part of a piece of a string. */
    record Patch(Bytes place, int offset, Bytes bytes) implements ElementWrite {}

    /** Many changes, whose encoding has that length: see {@link ElementPacker}. */
    record Packed(int length, Bytes deflated) implements ElementWrite {
      public void forEach(Consumer<ElementWrite> each) {
        ElementPacker.unpack(this, each);
      }
    }
  }

  public ShardEffects(
      long shardTime, List<KeyWrite> writes, Optional<SetRun> sets, List<Bytes> flushed) {
    this(shardTime, writes, sets, flushed, Optional.empty(), Optional.empty(), Map.of());
  }

  public ShardEffects(FreezeChange freeze) {
    this(Optional.of(freeze), Optional.empty());
  }

  private ShardEffects(Optional<FreezeChange> freeze, Optional<ShardGeneration> successor) {
    this(0, List.of(), Optional.empty(), List.of(), freeze, successor, Map.of());
  }

  public static ShardEffects retire(ShardGeneration successor) {
    return new ShardEffects(Optional.empty(), Optional.of(successor));
  }

  public ShardEffects with(Map<Key, Integer> uses) {
    return new ShardEffects(shardTime, writes, sets, flushed, freeze, successor, uses);
  }

  /** Whether encoded effects have a flush. */
  static boolean flushes(Bytes encoded) {
    return new ByteReader(encoded).takeSigned() == WITH_FLUSH;
  }

  /** About how many keys and elements it changes, without its plain sets. */
  public long work() {
    long work = writes.size() + (long) furtherUses.size();
    for (KeyWrite write : writes) {
      for (ElementWrite element : write.elements) {
        work += element instanceof ElementWrite.Packed packed ? packed.length / SMALL_CHANGE : 1;
      }
    }
    return work;
  }

  public Bytes toBytes() {
    ByteWriter out = ByteWriter.inPieces(256 + sets.map(SetRun::sizeInBytes).orElse(0));
    if (freeze.isPresent()) {
      out.putSigned(FREEZE);
      freeze.get().write(out);
      return out.toBytes();
    }
    if (successor.isPresent()) {
      out.putSigned(RETIRE);
      ReshardingCodec.write(successor.get(), out);
      return out.toBytes();
    }
    if (!flushed.isEmpty()) {
      out.putSigned(WITH_FLUSH);
      out.putList(flushed, out::putBytes);
    }
    if (!furtherUses.isEmpty()) {
      out.putSigned(WITH_USES);
      out.putMap(furtherUses, out::putKey, times -> out.putSigned(times));
    }
    out.putSigned(shardTime);
    out.putList(writes, write -> put(write, out));
    sets.ifPresent(run -> {
      out.putVarint(run.sizeInBytes());
      out.putRaw(run.array(), run.start(), run.sizeInBytes());
    });
    return out.toBytes();
  }

  static boolean isRetirement(ByteReader encoded) {
    return encoded.takeSigned() == RETIRE;
  }

  public static ShardEffects read(Bytes bytes) {
    ByteReader in = new ByteReader(bytes);
    long first = in.takeSigned();
    if (first == FREEZE) {
      return new ShardEffects(FreezeChange.read(in));
    }
    if (first == RETIRE) {
      return retire(ReshardingCodec.readGeneration(in));
    }
    List<Bytes> flushed = first == WITH_FLUSH ? in.takeList("prefixes", in::takeBytes) : List.of();
    long next = first == WITH_FLUSH ? in.takeSigned() : first;
    Map<Key, Integer> uses = new LinkedHashMap<>();
    for (int left = next == WITH_USES ? in.takeCount("uses") : 0; left > 0; left--) {
      uses.put(in.takeKey(), (int) in.takeSigned());
    }
    return new ShardEffects(
            next == WITH_USES ? in.takeSigned() : next,
            in.takeList("keys", () -> takeKey(in)),
            in.remaining() == 0 ? Optional.empty() : Optional.of(in.takeRun()),
            flushed)
        .with(uses);
  }

  private static void put(KeyWrite write, ByteWriter out) {
    StoredValue stored = write.stored;
    out.putBytes(stored.key());
    out.putList(write.causes, cause -> out.putVarint(cause.code()));
    if (stored.isRemoval()) {
      out.putByte(REMOVAL);
      return;
    }
    if (write.holder.isPresent()) {
      out.putByte(COLLECTION_OF_KEY);
      out.putBytes(write.holder.get().bytes());
    } else {
      out.putByte(!stored.hasElements() ? VALUE : write.isNew ? NEW_COLLECTION : OLD_COLLECTION);
    }
    out.putBytes(stored.value());
    out.putBoolean(stored.hasDeadline());
    if (stored.hasDeadline()) {
      out.putSigned(stored.deadline());
    }
    out.putList(write.elements, element -> put(element, out));
  }

  static void put(ElementWrite write, ByteWriter out) {
    switch (write) {
      case ElementWrite.Put(Bytes place, Bytes value) -> {
        out.putByte(PUT);
        out.putBytes(place);
        out.putBytes(value);
      }
      case ElementWrite.Remove(Bytes place) -> out.tag(REMOVE).putBytes(place);
      case ElementWrite.RemoveRange(Bytes from, Bytes to) -> {
        out.putByte(REMOVE_RANGE);
        out.putBytes(from);
        out.putBytes(to);
      }
      case ElementWrite.Patch(Bytes place, int offset, Bytes bytes) -> {
        out.putByte(PATCH);
        out.putBytes(place);
        out.putVarint(offset);
        out.putBytes(bytes);
      }
      case ElementWrite.Packed(int length, Bytes deflated) -> {
        out.putByte(PACKED);
        out.putVarint(length);
        out.putBytes(deflated);
      }
    }
  }

  private static KeyWrite takeKey(ByteReader in) {
    Bytes key = in.takeBytes();
    List<Cause> causes = List.copyOf(in.takeList("causes", () -> takeCause(in)));
    long kind = in.takeUpTo(COLLECTION_OF_KEY, "the kind of a write");
    if (kind == REMOVAL) {
      return new KeyWrite(StoredValue.removal(key, 0), causes, false, List.of());
    }
    Optional<Key> holder = kind == COLLECTION_OF_KEY ? Optional.of(in.takeKey()) : Optional.empty();
    StoredValue stored =
        StoredValue.of(
            key, in.takeBytes(), 0, in.takeBoolean() ? in.takeSigned() : StoredValue.NO_DEADLINE);
    return new KeyWrite(
        kind == VALUE
            ? stored
            : StoredValue.collectionOf(stored)
                .orElseThrow(() -> new MalformedBytesException("no collection at key " + key)),
        causes,
        kind == NEW_COLLECTION,
        in.takeList("elements", () -> takeElement(in)),
        holder);
  }

  private static Cause takeCause(ByteReader in) {
    int code = (int) in.takeUpTo(Integer.MAX_VALUE, "a cause");
    return Cause.of(code).orElseThrow(() -> new MalformedBytesException("unknown cause " + code));
  }

  static ElementWrite takeElement(ByteReader in) {
    return switch ((int) in.takeUpTo(PATCH, "the kind of a change")) {
      case PUT -> new ElementWrite.Put(in.takeBytes(), in.takeBytes());
      case REMOVE -> new ElementWrite.Remove(in.takeBytes());
      case REMOVE_RANGE -> new ElementWrite.RemoveRange(in.takeBytes(), in.takeBytes());
      case PATCH ->
          new ElementWrite.Patch(
              in.takeBytes(), (int) in.takeUpTo(Integer.MAX_VALUE, "an offset"), in.takeBytes());
      default ->
          new ElementWrite.Packed(
              (int) in.takeUpTo(ElementPacker.MAX_BLOCK_BYTES, "the length of a block"),
              in.takeBytes());
    };
  }
}
