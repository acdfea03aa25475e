package dev.memdi.table.layered;

import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.engine.EngineException;
import dev.memdi.table.BPlusTree;
import dev.memdi.table.RowCodec;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the pieces of a {@link DeltaEncoder}, in order, and opens the store that they name. */
public final class DeltaDecoder {
  private record Head(
      ReplicaStores stores, String store, long needs, long index, List<Long> counters) {}

  private final Optional<ReplicaStores> stores;
  private final Map<RowKind, BPlusTree> trees = new EnumMap<>(RowKind.class);
  private @Nullable Head head;

  /**
   * @param stores empty if the keyspace has no engine, so that no delta can be read
   */
  public DeltaDecoder(Optional<ReplicaStores> stores) {
    this.stores = stores;
  }

  public boolean hasBegun() {
    return head != null;
  }

  /** Reads all of {@code in}. */
  public void add(ByteReader in) {
    if (head == null) {
      head = head(in);
      in.expectEnd();
      return;
    }
    int code = in.takeByte();
    BPlusTree tree =
        Stream.of(RowKind.values())
            .filter(kind -> kind.code == code)
            .findFirst()
            .map(this::tree)
            .orElseThrow(() -> new MalformedBytesException("no row has the kind " + code));
    while (in.remaining() > 0) {
      tree.putLast(RowCodec.decode(in.takeReader(), in.takeReader()));
    }
  }

  /** Opens the store, and checks that it belongs to this delta. */
  public Delta open() {
    Head read = head;
    if (read == null) {
      throw new IllegalStateException("no piece of the delta was read");
    }
    Map<RowKind, BPlusTree.View> cells = new EnumMap<>(RowKind.class);
    for (RowKind kind : RowKind.values()) {
      cells.put(kind, tree(kind).view());
    }
    Delta delta =
        new Delta(
            read.stores,
            read.stores.open(read.store),
            read.needs,
            read.index,
            read.counters,
            cells);
    delta.checkStore();
    return delta;
  }

  private BPlusTree tree(RowKind kind) {
    return trees.computeIfAbsent(kind, _ -> new BPlusTree());
  }

  private Head head(ByteReader in) {
    String engine = in.takeText();
    ReplicaStores fitting =
        stores
            .filter(given -> given.engineName().equals(engine))
            .orElseThrow(() ->
                EngineException.failure(
                    ("the data is in the engine %s, which the keyspace does not name: set its"
                            + " engine to %s again. To leave an engine, restore a backup into a"
                            + " new keyspace")
                        .formatted(engine, engine),
                    null));
    return new Head(
        fitting,
        in.takeText(),
        in.takeUpTo(Long.MAX_VALUE, "an index"),
        in.takeUpTo(Long.MAX_VALUE, "an index"),
        in.takeList("counters", in::takeSigned));
  }
}
