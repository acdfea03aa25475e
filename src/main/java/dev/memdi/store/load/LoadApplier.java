package dev.memdi.store.load;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Key;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.api.resharding.ReshardingRules;
import dev.memdi.table.ElementReader;
import dev.memdi.table.Elements;
import dev.memdi.table.FieldDeadlines;
import dev.memdi.table.RowCodec;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import org.jspecify.annotations.Nullable;

/**
 * Writes the rows of a {@link LoadPage} into a table. Watches do not see them, and nothing undoes
 * them.
 */
public final class LoadApplier {
  /** Learns of each key that a load writes or removes. */
  @FunctionalInterface
  public interface Listener {
    /** A collection that spans several loads is reported by each, with the same revision. */
    void loaded(StoredValue change, @Nullable StoredValue before);
  }

  private final Table table;
  private final Elements elements;
  private final long index;
  private final long shift;
  private final ReshardingRules rules;
  private final Listener listener;
  private @Nullable StoredValue owner; // of the elements that follow
  private int created;

  private LoadApplier(
      Table table, long index, long shift, ReshardingRules rules, Listener listener) {
    this.listener = listener;
    this.table = table;
    this.elements = table.elements();
    this.index = index;
    this.shift = shift;
    this.rules = rules;
  }

  /** Applies the rows of the load at that log index. */
  public static void apply(
      Bytes rows, Table table, long index, ReshardingRules rules, Listener listener) {
    if (rows.isEmpty()) {
      return;
    }
    ByteReader in = new ByteReader(rows);
    LoadApplier applier = new LoadApplier(table, index, in.takeSigned(), rules, listener);
    while (in.remaining() > 0) {
      applier.applyRow(in);
    }
  }

  /** Completes a table that has got all its loads. Call it when the shard opens. */
  public static void finish(Table table) {
    ShardLocalKeys.mergeRecentScripts(table);
  }

  private void applyRow(ByteReader in) {
    int tag = in.takeByte();
    switch (tag) {
      case LoadPage.REPLACE_KEY -> putKey(takeKey(in), false);
      case LoadPage.UPDATE_KEY -> putKey(takeKey(in), true);
      case LoadPage.REMOVE_KEY -> removeKey(in.takeBytes());
      case LoadPage.PUT_ELEMENT -> setElement(takePlace(in), in.takeBytes());
      case LoadPage.REMOVE_ELEMENT -> setElement(takePlace(in), null);
      case LoadPage.REMOVE_RANGE ->
          elements.removeRange(takePlace(in).array(), takePlace(in).array());
      case LoadPage.RAISE_SCRIPT_TIME -> ShardLocalKeys.raiseScriptTime(table, takeKey(in), shift);
      default -> throw new MalformedBytesException("no row of a load has the tag " + tag);
    }
  }

  private StoredValue takeKey(ByteReader in) {
    StoredValue stored = RowCodec.decode(in.takeReader(), in.takeReader());
    long revision =
        rules.follows(ReshardingRules.Rule.LOADS_KEEP_REVISIONS) ? stored.revision() : index;
    if (stored.nextDeadline() == StoredValue.NO_DEADLINE && revision == stored.revision()) {
      return stored;
    }
    StoredValue content =
        stored.hasFieldDeadlines()
            ? StoredValue.timedHash(
                stored.number(),
                shiftField(stored.firstFieldDeadline()),
                shiftField(stored.endOfFields()))
            : stored;
    return content.as(stored.key(), revision, stored.shiftedDeadline(shift));
  }

  private long shiftField(long deadline) {
    return deadline == StoredValue.NO_DEADLINE
        ? deadline
        : FieldDeadlines.decode(FieldDeadlines.encode(deadline + shift));
  }

  private Bytes takePlace(ByteReader in) {
    return Bytes.wrap(Elements.prefix(owner().number())).concat(in.takeBytes());
  }

  private StoredValue owner() {
    if (owner == null || !owner.hasElements()) {
      throw new MalformedBytesException("a load has an element without a collection");
    }
    return owner;
  }

  private void putKey(StoredValue stored, boolean keepsElements) {
    StoredValue kept = keepsElements ? table.get(new Key(stored.key())) : null;
    if (kept != null && kept.hasElements()) {
      owner = stored.withNumber(kept.number());
      table.put(owner);
      listener.loaded(owner, kept);
    } else {
      owner = stored.hasElements() ? stored.withNumber(newNumber()) : stored;
      StoredValue before = table.put(owner);
      listener.loaded(owner, before);
      removeElementsOf(before);
    }
  }

  private void removeKey(Bytes key) {
    StoredValue before = table.remove(new Key(key));
    if (before != null) {
      listener.loaded(StoredValue.removal(key, index), before);
      removeElementsOf(before);
    }
  }

  private long newNumber() {
    long number;
    do {
      number = (index << Elements.COUNT_BITS) + created++;
    } while (!new ElementReader(elements.cells(), number).isEmpty());
    return number;
  }

  private void removeElementsOf(@Nullable StoredValue stored) {
    if (stored != null && stored.hasElements()) {
      elements.removeAll(stored.number());
    }
  }

  /** Loads omit the part {@link FieldDeadlines#BY_TIME}, since the shift changes its names. */
  private void setElement(Bytes key, @Nullable Bytes value) {
    if (key.at(Long.BYTES) != FieldDeadlines.BY_FIELD || !isHash(owner())) {
      set(key, value);
      return;
    }
    Bytes time = value == null ? null : FieldDeadlines.encode(FieldDeadlines.decode(value) + shift);
    StoredValue before = set(key, time);
    if (before != null) {
      set(byTime(before.value(), key), null);
    }
    if (time != null) {
      set(byTime(time, key), Bytes.EMPTY);
    }
  }

  private Bytes byTime(Bytes time, Bytes byField) {
    return Bytes.wrap(
        Elements.key(
            owner().number(), FieldDeadlines.BY_TIME, time.concat(byField.from(Long.BYTES + 1))));
  }

  private @Nullable StoredValue set(Bytes key, @Nullable Bytes value) {
    return value == null
        ? elements.remove(key.array())
        : elements.put(key.array(), StoredValue.of(key, value, 0, StoredValue.NO_DEADLINE));
  }

  static boolean isHash(StoredValue stored) {
    return stored.isCollection() && stored.type() == CollectionType.HASH;
  }
}
