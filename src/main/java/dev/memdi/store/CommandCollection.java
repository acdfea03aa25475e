package dev.memdi.store;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.ElementSlice;
import dev.memdi.api.Key;
import dev.memdi.api.OwnRefusals;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.SizeEstimate;
import dev.memdi.command.CollectionView;
import dev.memdi.command.CommandException;
import dev.memdi.store.history.Causes;
import dev.memdi.table.ElementReader;
import dev.memdi.table.Elements;
import dev.memdi.table.FieldDeadlines;
import dev.memdi.table.LiveFields;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One collection as a command reads and changes it. It gets its number with its first element. */
final class CommandCollection implements CollectionView {
  private final CommandKeys keys;
  private final Key key;
  private final CollectionType type;
  private final OrderedCells live; // without expired fields
  private boolean timed; // fields may have TTLs
  private boolean replaces; // the key still holds something else
  private boolean exists;
  private boolean hasNumber;
  private long number;
  private long deadline;
  private boolean unannounced;
  private boolean mayBeEmpty; // part 0

  CommandCollection(
      CommandKeys keys,
      Key key,
      CollectionType type,
      @Nullable StoredValue stored,
      boolean replaces) {
    this.keys = keys;
    this.key = key;
    this.type = type;
    this.live = LiveFields.of(keys.elements(), stored, keys.shardTime());
    this.timed = stored != null && stored.hasFieldDeadlines();
    this.replaces = replaces;
    this.exists = stored != null;
    this.hasNumber = exists;
    this.mayBeEmpty = !exists;
    this.number = stored == null ? 0 : stored.number();
    this.deadline = stored == null ? StoredValue.NO_DEADLINE : stored.deadline();
  }

  Key key() {
    return key;
  }

  CollectionType type() {
    return type;
  }

  @Override
  public boolean exists() {
    return exists;
  }

  @Override
  public Part part(int part) {
    return new Cells(Objects.checkIndex(part, PARTS));
  }

  @Override
  public long deadline(Bytes field) {
    keys.spend(1);
    return timed ? new FieldDeadlines(keys.elements(), number).of(field) : NO_DEADLINE;
  }

  @Override
  public void setDeadline(Bytes field, long fieldDeadline) {
    keys.spend(2);
    keys.spendOn(2L * field.length());
    touch();
    timed = true;
    new FieldExpiry(keys.transaction(), number).set(field, fieldDeadline);
  }

  @Override
  public void changed(Cause cause) {
    WriteTransaction transaction = keys.transaction();
    if (unannounced) {
      unannounced = false;
      keys.countUnannounced(-1);
    }
    if (hasNumber && !(mayBeEmpty && isEmpty())) {
      if (timed) {
        new FieldExpiry(transaction, number).putKey(key, deadline, Causes.of(cause));
      } else {
        transaction.putCollection(key, type, number, deadline, Causes.of(cause));
      }
      exists = true;
      mayBeEmpty = false;
    } else {
      if (exists) {
        transaction.remove(key, Causes.deleting(cause));
      } else if (hasNumber) {
        throw new IllegalStateException("a new collection has lost its elements without an event");
      } else if (replaces) {
        keys.delete(key);
      }
      exists = false;
      hasNumber = false;
      timed = false;
      deadline = StoredValue.NO_DEADLINE;
    }
    if (replaces) {
      replaces = false;
      keys.forget(key);
    }
  }

  @Override
  public void fill(Runnable puts) {
    // A put counts two units, but one into an open leaf holds the event loop for a quarter of that.
    LoopBudget budget = keys.transaction().budget();
    keys.transaction().elements().fill(puts, filled -> budget.spent(-filled * 3 / 2));
  }

  private boolean isEmpty() {
    return timed
        ? new FieldExpiry(keys.transaction(), number).isEmpty()
        : keys.elements().isEmpty(Elements.start(number, Elements.MAIN));
  }

  private OrderedCells scannable() {
    if (keys.allowsLargeData()) {
      keys.spend(LiveFields.hidden(live));
    } else if (LiveFields.hidesTooMany(live)) {
      throw new CommandException(LiveFields.TOO_MANY);
    }
    return live;
  }

  private void touch() {
    if (!unannounced) {
      unannounced = true;
      keys.countUnannounced(1);
    }
  }

  private final class Cells implements Part {
    private final int part;

    Cells(int part) {
      this.part = part;
    }

    @Override
    public long size() {
      keys.spend(1);
      return hasNumber ? live.count(start()) : 0;
    }

    @Override
    public @Nullable Bytes get(Bytes name) {
      return valueOf(hasNumber ? live.get(cell(name)) : null);
    }

    @Override
    public Function<ElementSlice, @Nullable Bytes> lookup() {
      Function<ElementSlice, @Nullable Bytes> values =
          hasNumber ? live.lookup(number, part) : _ -> null;
      return name -> {
        Bytes value = values.apply(name);
        keys.spendOn(value == null ? 0 : value.length());
        return value;
      };
    }

    @Override
    public long rank(Bytes name) {
      keys.spend(1);
      return hasNumber ? scannable().rank(start(), cell(name)) : 0;
    }

    @Override
    public Element at(long rank) {
      return element(
          Objects.requireNonNull(hasNumber && rank >= 0 ? scannable().at(start(), rank) : null));
    }

    @Override
    public void walk(
        @Nullable Bytes from,
        @Nullable Bytes to,
        boolean backward,
        Predicate<ElementSlice> visitor) {
      keys.spend(1);
      if (!isNothing(from, to)) {
        scannable()
            .walk(
                first(from),
                end(to),
                backward,
                each -> {
                  keys.spendOnElement(each.length());
                  return visitor.test(each);
                });
      }
    }

    @Override
    public @Nullable Bytes end(boolean last) {
      keys.spend(1);
      StoredValue stored = hasNumber ? scannable().end(start(), last) : null;
      if (stored == null) {
        return null;
      }
      keys.spendOn(stored.cell().length - Elements.nameAt(stored));
      return Elements.nameOf(stored);
    }

    @Override
    public List<Element> sample(long seed, long count, boolean distinct) {
      long size = size();
      long wanted = distinct || size == 0 ? Math.min(count, size) : count;
      keys.spend(wanted);
      keys.hold(wanted, CommandMemory.RESULT);
      if (wanted == 0) {
        return List.of();
      }
      Result found =
          new ElementReader(scannable(), number, part)
              .read(new ElementQuery.Sample(seed, (int) wanted, distinct), 0, keys.bytesLeft());
      if (found instanceof Result.Failed(Refusal refusal)) {
        throw new CommandException(refusal);
      }
      keys.spendOn(SizeEstimate.of(found));
      return ((Result.Elements) found).elements();
    }

    @Override
    public @Nullable Bytes put(Bytes name, Bytes value) {
      WriteTransaction transaction = keys.transaction();
      keys.spendOn((long) name.length() + value.length());
      if (!hasNumber) {
        if (!transaction.elements().canCreate()) {
          throw new CommandException("ERR " + OwnRefusals.TOO_MANY_COLLECTIONS);
        }
        number = transaction.elements().createForPuts();
        hasNumber = true;
      }
      mayBeEmpty &= part != Elements.MAIN;
      Bytes before = valueOf(transaction.elements().put(transaction.size(), cell(name), value));
      if (before == null || !before.equals(value)) {
        touch();
      }
      return before;
    }

    @Override
    public @Nullable Bytes remove(Bytes name) {
      WriteTransaction transaction = keys.transaction();
      keys.spendOn(name.length());
      StoredValue before =
          hasNumber ? transaction.elements().remove(transaction.size(), cell(name)) : null;
      if (before != null) {
        removed();
      }
      return valueOf(before);
    }

    @Override
    public long removeRange(@Nullable Bytes from, @Nullable Bytes to) {
      WriteTransaction transaction = keys.transaction();
      keys.spend(2);
      long count =
          isNothing(from, to)
              ? 0
              : transaction.elements().removeRange(transaction.size(), first(from), end(to));
      if (count > 0) {
        removed();
      }
      return count;
    }

    private void removed() {
      touch();
      mayBeEmpty |= part == Elements.MAIN;
    }

    private boolean isNothing(@Nullable Bytes from, @Nullable Bytes to) {
      return !hasNumber || (from != null && to != null && from.compareTo(to) >= 0);
    }

    private @Nullable Bytes valueOf(@Nullable StoredValue stored) {
      keys.spendOn(stored == null ? 0 : stored.length());
      return stored == null ? null : stored.value();
    }

    private Element element(StoredValue stored) {
      Element element = new Element(Elements.nameOf(stored), stored.value());
      keys.spendOnElement((long) element.name().length() + element.value().length());
      return element;
    }

    private byte[] cell(Bytes name) {
      return Elements.key(number, part, name);
    }

    private byte[] start() {
      return Elements.start(number, part);
    }

    private byte[] first(@Nullable Bytes from) {
      return from == null ? start() : cell(from);
    }

    private byte[] end(@Nullable Bytes to) {
      return to == null ? Elements.start(number, part + 1) : cell(to);
    }
  }
}
