package dev.memdi.store;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.OwnRefusals;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Result;
import dev.memdi.command.CollectionView;
import dev.memdi.command.types.DataTypes;
import dev.memdi.store.history.Causes;
import dev.memdi.table.BPlusTree;
import dev.memdi.table.ElementReader;
import dev.memdi.table.Elements;
import dev.memdi.table.FieldDeadlines;
import dev.memdi.table.LiveFields;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Executes the steps that read and change collections.
 *
 * @param deadlines the deadline of a TTL in milliseconds
 */
record CollectionExecutor(WriteTransaction transaction, LongUnaryOperator deadlines) {
  /** The elements that a copy reads at a time. */
  private static final int PAGE = 4096;

  static Outcome wrongType(Key key, StoredValue holds) {
    return new Outcome.Refused(TableReader.wrongType(key, holds));
  }

  /** A refusal if one of the keys holds a collection; else null. */
  @Nullable Outcome refuseCollections(List<Key> keys) {
    for (Key key : keys) {
      StoredValue stored = transaction.get(key);
      if (stored != null && stored.isCollection()) {
        return wrongType(key, stored);
      }
    }
    return null;
  }

  Outcome read(Operation.Elements read, long answerBytes) {
    StoredValue stored = transaction.get(read.key());
    if (read.type() == CollectionType.HASH
        && TableReader.scans(read)
        && hidesTooMany(
            LiveFields.of(transaction.elements().cells(), stored, transaction.stamp()))) {
      return TableReader.outcome(new Result.Failed(LiveFields.TOO_MANY));
    }
    return TableReader.outcome(
        TableReader.elements(
            read,
            stored,
            transaction.elements().cells(),
            transaction.stamp(),
            answerBytes,
            answerBytes,
            transaction.budget(),
            transaction.memory().allowed()));
  }

  private boolean hidesTooMany(OrderedCells live) {
    return !transaction.bounds().allowsLargeData() && LiveFields.hidesTooMany(live);
  }

  Outcome edit(Key key, CollectionType type, ElementEdit edit, long answerBytes) {
    StoredValue stored = transaction.get(key);
    if (stored != null && !(stored.isCollection() && stored.type() == type)) {
      return wrongType(key, stored);
    }
    if (type.needsCommands()
        && !(edit instanceof ElementEdit.Restore || edit instanceof ElementEdit.Patch)) {
      return new Outcome.Refused(
          RefusalKind.OTHER.with("only its Redis commands change a " + type.text()));
    }
    if (stored == null && !transaction.elements().canCreate()) {
      return new Outcome.Refused(RefusalKind.TOO_MANY_COLLECTIONS.with(""));
    }
    Target target = new Target(key, type, stored);
    return switch (edit) {
      case ElementEdit.Put(List<Element> elements, boolean replace) ->
          put(target, elements, replace);
      case ElementEdit.Remove(List<Bytes> names) -> remove(target, names);
      case ElementEdit.Take(ElementQuery.Sample sample) -> {
        if (stored != null) {
          transaction.budget().spendOn(sample, transaction.elements().cells(), stored);
        }
        yield take(target, sample, answerBytes);
      }
      case ElementEdit.Increase(Bytes name, long delta) ->
          increase(target, name, Sums.add(key, target.value(name), delta), Cause.HINCRBY);
      case ElementEdit.IncreaseDecimal(Bytes name, BigDecimal delta) ->
          increase(target, name, Sums.add(key, target.value(name), delta), Cause.HINCRBYFLOAT);
      case ElementEdit.Retime(Optional<Duration> ttl) -> retime(target, ttl);
      case ElementEdit.Restore restore -> restore(target, restore);
      case ElementEdit.Patch patch -> patch(target, patch);
    };
  }

  private Outcome patch(Target target, ElementEdit.Patch patch) {
    if (target.stored == null || (patch.part() != Elements.MAIN && !target.type.needsCommands())) {
      return new Outcome.Refused(RefusalKind.OTHER.with("there is no such collection to patch"));
    }
    transaction.noteCommands();
    for (Element element : patch.elements()) {
      target.put(patch.part(), element.name(), element.value());
      target.clearDeadline(element.name());
    }
    for (Bytes name : patch.removed()) {
      target.clearDeadline(name);
      var _ =
          transaction
              .elements()
              .remove(transaction.size(), Elements.key(target.number, patch.part(), name));
    }
    if (target.type == CollectionType.STREAM) { // its index would miss these changes
      byte[] index = Elements.start(target.number, CollectionView.STREAM_INDEX);
      var _ =
          transaction
              .elements()
              .removeRange(
                  transaction.size(), index, Elements.start(target.number, CollectionView.PARTS));
    }
    target.removed(Cause.RESTORE);
    return WriteTransaction.done(new Result.Counted(1));
  }

  private Outcome restore(Target target, ElementEdit.Restore restore) {
    boolean ttls = target.type == CollectionType.HASH && restore.part() == FieldDeadlines.BY_FIELD;
    if (ttls
        ? restore.elements().stream().anyMatch(field -> field.value().length() != Long.BYTES)
        : !target.type.needsCommands()) {
      return new Outcome.Refused(
          RefusalKind.OTHER.with(
              "no backup of a %s has such elements in part %d"
                  .formatted(target.type.text(), restore.part())));
    }
    if (overwritesChange(target, restore)) {
      return new Outcome.Refused(
          RefusalKind.OTHER.with(
              "a client changed the key during its restore: keep clients out, and restore it again"));
    }
    transaction.noteCommands();
    boolean exists = target.stored != null || (restore.first() && !restore.elements().isEmpty());
    if (exists) {
      for (Element element : restore.elements()) {
        if (!ttls) {
          target.put(restore.part(), element.name(), element.value());
        } else if (target.reader.get(element.name()) != null) {
          long left = ByteBuffer.wrap(element.value().array()).getLong();
          target.setDeadline(
              element.name(), transaction.stamp() + Math.clamp(left, 0, Long.MAX_VALUE / 2));
        }
      }
      target.changed(Cause.RESTORE);
    }
    return WriteTransaction.done(new Result.Counted(exists ? 1 : 0));
  }

  /**
   * Whether a later batch would replace what a client has written since the first. That would
   * corrupt a document or lose items of a filter. A retried batch has the same bytes, and passes.
   */
  private static boolean overwritesChange(Target target, ElementEdit.Restore restore) {
    return DataTypes.of(target.type).elementsDependOnEachOther()
        && !restore.first()
        && restore.elements().stream()
            .anyMatch(it -> {
              Bytes stored = target.value(it.name());
              return stored != null && !stored.equals(it.value());
            });
  }

  private Outcome retime(Target target, Optional<Duration> ttl) {
    if (target.stored != null) {
      target.changed(
          ttl.map(left -> deadlines.applyAsLong(left.toMillis())).orElse(StoredValue.NO_DEADLINE),
          Causes.of(ttl.isPresent() ? Cause.EXPIRE : Cause.PERSIST));
    }
    return WriteTransaction.done(new Result.Counted(target.stored == null ? 0 : 1));
  }

  /** Copies the elements of all parts to a key whose shard time is ahead by {@code shift}. */
  Outcome.@Nullable Refused copy(Key to, StoredValue from, long shift, List<Cause> causes) {
    OrderedCells cells = transaction.elements().cells();
    byte[] source = Elements.prefix(from.number());
    Refusal tooLarge = refuseCopy(from.type(), cells.count(source), cells.totalWeight(source));
    if (tooLarge != null) {
      return new Outcome.Refused(tooLarge);
    }
    if (!transaction.elements().canCreate()) {
      return new Outcome.Refused(RefusalKind.TOO_MANY_COLLECTIONS.with(""));
    }
    transaction.budget().spendOn(new ElementQuery.All(true), cells, from);
    Target target = new Target(to, from.type(), null);
    List<StoredValue> page = new ArrayList<>(); // the cells can't change during a scan
    do {
      byte[] next = page.isEmpty() ? source : OrderedCells.after(page.getLast().key().array());
      page.clear();
      cells.scan(next, OrderedCells.behind(source), it -> page.add(it) && page.size() < PAGE);
      if (shift == 0 || !from.hasFieldDeadlines()) {
        transaction.elements().fill(() -> page.forEach(target::put), _ -> {});
      } else {
        page.forEach(element -> target.putShifted(element, shift));
      }
    } while (page.size() == PAGE);
    target.timed = from.hasFieldDeadlines();
    target.changed(from.shiftedDeadline(shift), causes);
    return null;
  }

  private @Nullable Refusal refuseCopy(CollectionType type, long count, long weight) {
    if (transaction.bounds().allowsLargeData()) {
      return refuseMemory(
          BPlusTree.bytes(weight, count) + CommandMemory.of(count, CommandMemory.NEW_ELEMENT));
    }
    long limit = transaction.bounds().operation();
    if (weight > limit) {
      return new Refusal.TooLarge("the answer", weight, limit);
    }
    // Logs have larger copies of hashes and sets.
    return type.needsCommands() && count > CommandKeys.MAX_WORK / 2
        ? Refusal.Invalid.ofCommand(OwnRefusals.TOO_MANY_TO_COPY)
        : null;
  }

  private @Nullable Refusal refuseMemory(long further) {
    return transaction.memory().claim(further, transaction.budget());
  }

  private static Outcome put(Target target, List<Element> elements, boolean replace) {
    long added = 0;
    boolean changed = false;
    for (Element element : elements) {
      if (replace || target.reader.get(element.name()) == null) {
        added += target.put(element.name(), element.value()) ? 1 : 0;
        target.clearDeadline(element.name());
        changed = true;
      }
    }
    if (changed) {
      target.changed(target.type == CollectionType.HASH ? Cause.HSET : Cause.SADD);
    }
    return WriteTransaction.done(new Result.Counted(added));
  }

  private static Outcome remove(Target target, List<Bytes> names) {
    long removed = 0;
    for (Bytes name : names) {
      removed += target.remove(name) ? 1 : 0;
    }
    if (removed > 0) {
      target.removed(target.type == CollectionType.HASH ? Cause.HDEL : Cause.SREM);
    }
    return WriteTransaction.done(new Result.Counted(removed));
  }

  private Outcome take(Target target, ElementQuery.Sample sample, long answerBytes) {
    if (hidesTooMany(target.live)) {
      return new Outcome.Refused(LiveFields.TOO_MANY);
    }
    Refusal tooMuch = refuseMemory(2 * CommandMemory.of(sample, target.reader)); // also to undo it
    if (tooMuch != null) {
      return new Outcome.Refused(tooMuch);
    }
    Result taken = target.reader.read(sample, answerBytes, answerBytes);
    if (taken instanceof Result.Elements(List<Element> elements, _) && !elements.isEmpty()) {
      for (Element element : elements) {
        target.remove(element.name());
      }
      target.removed(Cause.SPOP);
    }
    return TableReader.outcome(taken);
  }

  private Outcome increase(Target target, Bytes name, Sums sums, Cause cause) {
    return switch (sums) {
      case Sums.Sum(Bytes text) -> {
        if (target.timed && target.reader.get(name) == null) {
          target.clearDeadline(name); // an expired field may still be stored
        }
        target.put(name, text);
        target.changed(cause);
        yield WriteTransaction.done(new Result.Updated(text, transaction.revision()));
      }
      case Sums.None(Refusal refusal) -> new Outcome.Refused(refusal);
    };
  }

  /** The collection that a step changes. */
  private final class Target {
    final Key key;
    final CollectionType type;
    final @Nullable StoredValue stored;
    final long number;
    final OrderedCells live; // without expired fields
    final ElementReader reader;
    boolean timed; // fields may have TTLs

    Target(Key key, CollectionType type, @Nullable StoredValue stored) {
      this.key = key;
      this.type = type;
      this.stored = stored;
      this.number = stored == null ? transaction.elements().createForPuts() : stored.number();
      this.live = LiveFields.of(transaction.elements().cells(), stored, transaction.stamp());
      this.reader = new ElementReader(live, number);
      this.timed = stored != null && stored.hasFieldDeadlines();
    }

    @Nullable Bytes value(Bytes name) {
      StoredValue element = reader.get(name);
      return element == null ? null : element.value();
    }

    /** Returns whether the element is new. */
    boolean put(Bytes name, Bytes value) {
      boolean hidden = timed && reader.get(name) == null; // an expired field may still be stored
      return put(Elements.MAIN, name, value) || hidden;
    }

    boolean put(int part, Bytes name, Bytes value) {
      if (!transaction.bounds().allowsLargeData()) { // else only its memory counts
        transaction.memory().wrote(value.length());
      }
      byte[] place = Elements.key(number, part, name);
      return transaction.elements().put(transaction.size(), place, value) == null;
    }

    /** Copies an element of another collection. */
    void put(StoredValue element) {
      put(Elements.partOf(element), Elements.nameOf(element), element.value());
    }

    /** The same for a hash whose deadlines move. */
    void putShifted(StoredValue element, long shift) {
      if (Elements.partOf(element) == Elements.MAIN) {
        put(element);
      } else if (Elements.partOf(element) == FieldDeadlines.BY_FIELD) {
        setDeadline(Elements.nameOf(element), FieldDeadlines.decode(element.value()) + shift);
      }
    }

    void setDeadline(Bytes name, long deadline) {
      timed = true;
      new FieldExpiry(transaction, number).set(name, deadline);
    }

    void clearDeadline(Bytes name) {
      if (timed) {
        setDeadline(name, StoredValue.NO_DEADLINE);
      }
    }

    /** Returns whether the element existed. */
    boolean remove(Bytes name) {
      if (timed && reader.get(name) == null) {
        return false;
      }
      clearDeadline(name);
      byte[] place = Elements.key(number, Elements.MAIN, name);
      return transaction.elements().remove(transaction.size(), place) != null;
    }

    /** Elements were added or replaced. */
    void changed(Cause cause) {
      changed(stored == null ? StoredValue.NO_DEADLINE : stored.deadline(), Causes.of(cause));
    }

    void changed(long deadline, List<Cause> causes) {
      if (timed) {
        new FieldExpiry(transaction, number).putKey(key, deadline, causes);
      } else {
        transaction.putCollection(key, type, number, deadline, causes);
      }
    }

    /** Elements were removed, perhaps the last one. */
    void removed(Cause cause) {
      if (timed ? new FieldExpiry(transaction, number).isEmpty() : reader.isEmpty()) {
        transaction.remove(key, Causes.deleting(cause));
      } else {
        changed(cause);
      }
    }
  }
}
