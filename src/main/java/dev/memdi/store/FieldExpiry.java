package dev.memdi.store;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Key;
import dev.memdi.store.history.Causes;
import dev.memdi.table.Elements;
import dev.memdi.table.FieldDeadlines;
import dev.memdi.table.StoredValue;
import java.util.List;

/** Changes the {@link FieldDeadlines} of the hash with that number, and removes expired fields. */
record FieldExpiry(WriteTransaction transaction, long number) {

  /** Gives a field that exists a deadline, or none with {@link StoredValue#NO_DEADLINE}. */
  void set(Bytes field, long deadline) {
    ElementChanges elements = transaction.elements();
    int after = transaction.size();
    byte[] byField = Elements.key(number, FieldDeadlines.BY_FIELD, field);
    Bytes time = deadline == StoredValue.NO_DEADLINE ? null : FieldDeadlines.encode(deadline);
    StoredValue before =
        time == null ? elements.remove(after, byField) : elements.put(after, byField, time);
    if (before != null) {
      elements.remove(after, byTime(before.value(), field));
    }
    if (time != null) {
      elements.put(after, byTime(time, field), Bytes.EMPTY);
    }
  }

  /** Whether the hash has no fields but expired ones. */
  boolean isEmpty() {
    return deadlines().end() <= transaction.stamp();
  }

  /** Creates or changes the key of the hash. */
  void putKey(Key key, long deadline, List<Cause> causes) {
    FieldDeadlines fields = deadlines();
    long first = fields.first();
    if (first == StoredValue.NO_DEADLINE) {
      transaction.putCollection(key, CollectionType.HASH, number, deadline, causes);
    } else {
      transaction.put(key, StoredValue.timedHash(number, first, fields.end()), deadline, causes);
    }
  }

  /** Removes at most {@code limit} expired fields, but not the last field. Returns their number. */
  int removeDue(Key key, long deadline, int limit) {
    List<Bytes> due = deadlines().due(transaction.stamp(), limit);
    for (Bytes field : due) {
      set(field, StoredValue.NO_DEADLINE);
      transaction.elements().remove(transaction.size(), Elements.key(number, Elements.MAIN, field));
    }
    putKey(key, deadline, Causes.of(Cause.HEXPIRED));
    return due.size();
  }

  private FieldDeadlines deadlines() {
    return new FieldDeadlines(transaction.elements().cells(), number);
  }

  private byte[] byTime(Bytes time, Bytes field) {
    return Elements.key(number, FieldDeadlines.BY_TIME, time.concat(field));
  }
}
