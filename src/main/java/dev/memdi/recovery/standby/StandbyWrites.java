package dev.memdi.recovery.standby;

import static dev.memdi.rdb.PieceCommands.arguments;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Database;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Step;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.command.registry.IndexCommand;
import dev.memdi.command.registry.ScriptCommand;
import dev.memdi.search.StoredIndex;
import dev.memdi.store.SnapshotPages;
import dev.memdi.table.ChangedRows;
import dev.memdi.table.Elements;
import dev.memdi.table.FieldDeadlines;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The writes that bring a standby to a view of its source. Strings go whole, and of collections
 * only the rows that have changed. Deletions come first, so that they make space, and indexes last.
 */
public final class StandbyWrites {
  /** A key that expires this soon may be gone before its rows arrive, so it goes whole. */
  private static final long MARGIN_MILLIS = 15_000;

  private static final int MAX_PIECE_BYTES = 256 << 10;

  /** Executes writes in their order. A step that fails must throw, at once or later. */
  public interface Target {
    void add(Step step);

    void changeIndex(List<Bytes> command);

    /** The shards must drop their copies of functions. */
    void functionsChanged();
  }

  private final KeyspaceView source;
  private final Target target;
  private final LongSupplier clock;
  private final List<List<Bytes>> indexes = new ArrayList<>();

  /**
   * @param clock in milliseconds since 1970
   */
  public StandbyWrites(KeyspaceView source, Target target, LongSupplier clock) {
    this.source = source;
    this.target = target;
    this.clock = clock;
  }

  /** For a standby with any contents. */
  public void after(Comparison comparison) {
    comparison.differing().forEach(this::deleteIfGone);
    comparison.forEachUnequal(key -> write(key, (_, _) -> false));
    indexes.forEach(target::changeIndex);
  }

  /**
   * For a standby that equals an earlier view, which {@link KeyspaceView#knowsChanges}.
   *
   * @param evicts whether the standby may have lost any key
   */
  public void after(KeyspaceView earlier, boolean evicts) {
    earlier.shards.forEach(
        shard -> shard.changed().keys().forEach(key -> deleteIfGone(new Key(key))));
    for (KeyspaceView.Shard before : earlier.shards) {
      for (Bytes key : before.changed().keys()) {
        write(new Key(key), (shard, stored) -> !evicts && patch(before, shard, stored));
      }
    }
    indexes.forEach(target::changeIndex);
  }

  private @Nullable StoredValue live(Key key) {
    KeyspaceView.Shard shard = source.shards.get(source.shardOf(key));
    StoredValue stored = shard.rows().keys().get(key.bytes().array());
    return stored == null || shard.onWall(stored.end()) <= clock.getAsLong() ? null : stored;
  }

  private void deleteIfGone(Key key) {
    if (KeyspaceView.isFollowed(key) && live(key) == null) {
      delete(key);
      noteFunctions(key);
    }
  }

  private void delete(Key key) {
    if (StoredIndex.isKey(key.bytes())) {
      target.changeIndex(arguments("FT.DROPINDEX", StoredIndex.nameOf(key.bytes())));
    } else {
      target.add(new Step.Make(Operation.Delete.of(key)));
    }
  }

  private void noteFunctions(Key key) {
    if (key.equals(ScriptCommand.LIBRARIES)) {
      target.functionsChanged();
    }
  }

  /**
   * @param patches returns whether it has sent the changes of a collection
   */
  private void write(Key key, BiPredicate<KeyspaceView.Shard, StoredValue> patches) {
    KeyspaceView.Shard shard = source.shards.get(source.shardOf(key));
    StoredValue stored = shard.rows().keys().get(key.bytes().array());
    if (stored == null || !KeyspaceView.isFollowed(key)) {
      return;
    } else if (live(key) == null) {
      delete(key); // it may have expired since the other deletions
    } else if (StoredIndex.isKey(key.bytes())) {
      indexes.add(arguments(IndexCommand.RESTORE.word(), stored.string(shard.rows().elements())));
    } else if (!stored.isCollection()) {
      Bytes value = stored.string(shard.rows().elements());
      target.add(
          stored.hasDeadline()
              ? DataCommands.stepOn(
                  key, "SET", arguments(value, "PXAT", shard.onWall(stored.deadline())))
              : new Step.Make(Operation.Set.of(key, value)));
    } else if (!patches.test(shard, stored)) {
      writeWhole(key, shard, stored);
    }
    noteFunctions(key);
  }

  /** The deadlines come last, so the key can't expire before its last piece. */
  private void writeWhole(Key key, KeyspaceView.Shard shard, StoredValue stored) {
    delete(key);
    Pieces pieces = new Pieces(key, stored.type(), true);
    OrderedCells rows = shard.rows().elements();
    rows.scan(
        Elements.prefix(stored.number()),
        shard.endOfRows(stored),
        row -> {
          if (stored.hasFieldDeadlines() && Elements.partOf(row) == FieldDeadlines.BY_FIELD) {
            pieces.send();
            expireField(key, shard, row);
          } else {
            pieces.add(Elements.partOf(row), Elements.nameOf(row), row.value());
          }
          return true;
        });
    pieces.send();
    expire(key, shard, stored, StoredValue.NO_DEADLINE);
  }

  private boolean patch(KeyspaceView.Shard before, KeyspaceView.Shard shard, StoredValue stored) {
    Key key = new Key(stored.key());
    StoredValue old = before.rows().keys().get(key.bytes().array());
    var changed = before.changed().within(key.bytes(), stored.number());
    if (old == null
        || changed.isEmpty()
        || !old.isCollection()
        || old.type() != stored.type()
        || Math.min(before.onWall(old.end()), shard.onWall(stored.end()))
            < clock.getAsLong() + MARGIN_MILLIS) {
      return false;
    }
    OrderedCells rows = shard.rows().elements();
    SortedSet<Bytes> places = placesOf(changed.get(), stored, before, shard);
    Pieces pieces = new Pieces(key, stored.type(), false);
    List<Bytes> removed = new ArrayList<>();
    for (Bytes place : places) {
      StoredValue row = rows.get(place.array());
      if (row == null) {
        removed.add(place);
      } else {
        pieces.add(Elements.partOf(row), Elements.nameOf(row), row.value());
      }
    }
    removed.forEach(place -> pieces.add(place.at(Long.BYTES), place.from(Long.BYTES + 1), null));
    pieces.send();
    for (Bytes place : stored.hasFieldDeadlines() ? places : Set.<Bytes>of()) {
      Optional.ofNullable(
              rows.get(
                  Elements.key(
                      stored.number(), FieldDeadlines.BY_FIELD, place.from(Long.BYTES + 1))))
          .ifPresent(deadline -> expireField(key, shard, deadline));
    }
    expire(key, shard, stored, old.deadline());
    return true;
  }

  /** The keys of the changed rows. A field stands for its deadline too, and may have expired. */
  private static SortedSet<Bytes> placesOf(
      ChangedRows.OfCollection changed,
      StoredValue stored,
      KeyspaceView.Shard before,
      KeyspaceView.Shard after) {
    List<Bytes> all = new ArrayList<>(changed.elements());
    for (KeyspaceView.Shard shard : List.of(before, after)) {
      changed
          .ranges()
          .forEach((from, to) ->
              shard.rows().elements().scan(from.array(), to.array(), it -> all.add(it.key())));
    }
    boolean isHash = stored.type() == CollectionType.HASH;
    int parts = isHash ? FieldDeadlines.BY_TIME : SnapshotPages.copiedParts(stored);
    return all.stream()
        .filter(place -> place.at(Long.BYTES) < parts)
        .map(it ->
            isHash
                ? Bytes.wrap(Elements.key(stored.number(), Elements.MAIN, it.from(Long.BYTES + 1)))
                : it)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private void expireField(Key key, KeyspaceView.Shard shard, StoredValue row) {
    long deadline = shard.onWall(FieldDeadlines.decode(row.value()));
    target.add(
        DataCommands.stepOn(
            key, "HPEXPIREAT", arguments(deadline, "FIELDS", 1, Elements.nameOf(row))));
  }

  private void expire(Key key, KeyspaceView.Shard shard, StoredValue stored, long before) {
    if (stored.deadline() != before && Database.of(key) != Database.SCRIPTS) {
      target.add(
          stored.hasDeadline()
              ? DataCommands.stepOn(key, "PEXPIREAT", arguments(shard.onWall(stored.deadline())))
              : DataCommands.stepOn(key, "PERSIST", List.of()));
    }
  }

  /** Joins the changes of one collection to steps, each for one part. */
  private final class Pieces {
    private final Key key;
    private final CollectionType type;
    private final List<Element> elements = new ArrayList<>();
    private final List<Bytes> removed = new ArrayList<>();
    private boolean creates;
    private int part;
    private long bytes;

    Pieces(Key key, CollectionType type, boolean creates) {
      this.key = key;
      this.type = type;
      this.creates = creates;
    }

    /** Without a value, it removes the element. */
    void add(int ofPart, Bytes name, @Nullable Bytes value) {
      if (ofPart != part || bytes >= MAX_PIECE_BYTES) {
        send();
      }
      part = ofPart;
      bytes += Long.BYTES + name.length() + (value == null ? 0L : value.length());
      var _ = value == null ? removed.add(name) : elements.add(new Element(name, value));
    }

    void send() {
      if (bytes > 0) {
        ElementEdit edit =
            creates
                ? new CollectionPart(type, true, elements).toEdit()
                : new ElementEdit.Patch(part, elements, removed);
        target.add(new Step.Alter(key, type, edit));
        creates = false;
        elements.clear();
        removed.clear();
        bytes = 0;
      }
    }
  }
}
