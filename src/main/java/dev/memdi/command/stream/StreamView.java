package dev.memdi.command.stream;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.Key;
import dev.memdi.api.PackedList;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.CollectionView;
import dev.memdi.command.CollectionView.Part;
import dev.memdi.command.CommandException;
import dev.memdi.command.Keys;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A stream. Its layout is a stored format, written with a {@link StreamEncoder}:
 *
 * <ul>
 *   <li>Part 0 has the header under the empty name: the length, the first ID, the last ID, the
 *       highest deleted ID, the numbers of added entries, of groups and of groups ever created, and
 *       then each schema as a string. A schema is the field names of an entry, as strings.
 *   <li>Part 1 has the entries by ID. An entry starts with the number of its schema in the header,
 *       from 1 on, or with 0 and its own schema as a string. Its values follow as strings, the last
 *       one without a length.
 *   <li>The other parts belong to {@link ConsumerGroup}.
 * </ul>
 */
final class StreamView {
  static final int ENTRIES = 1;
  private static final int FIELDS_PER_UNIT_OF_WORK = 4;

  /** Only this class changes it, since it has to store it then. */
  final StreamHeader header;

  private final Keys keys;
  private final Key key;
  private final CollectionView collection;
  private final Part entries;
  private boolean isDirty;

  StreamView(Keys keys, Key key) {
    this(keys, key, keys.collection(key, CollectionType.STREAM));
  }

  StreamView(Keys keys, Key key, CollectionView collection) {
    this.keys = keys;
    this.key = key;
    this.collection = collection;
    this.entries = collection.part(ENTRIES);
    this.header = new StreamHeader(collection.part(0).get(Bytes.EMPTY));
  }

  static StreamView existing(Keys keys, Key key) {
    StreamView stream = new StreamView(keys, key);
    if (!stream.exists()) {
      throw CommandException.noSuchKey();
    }
    return stream;
  }

  void changed(Cause cause) {
    if (isDirty) {
      collection.part(0).put(Bytes.EMPTY, header.encode());
      isDirty = false;
    }
    collection.changed(cause);
  }

  boolean exists() {
    return collection.exists();
  }

  Part part(int number) {
    return collection.part(number);
  }

  List<Element> elements(int part, @Nullable Bytes from, @Nullable Bytes to) {
    List<Element> all = new PackedList<>();
    part(part).scan(from, to, false, all::add);
    return all;
  }

  /** Counts a new group, and returns its number. */
  long groupCreated() {
    isDirty = true;
    header.groups++;
    return header.groupsCreated++;
  }

  void groupDestroyed() {
    isDirty = true;
    header.groups--;
  }

  void setCounters(EntryId newLast, long newAdded, EntryId newHighestDeleted) {
    header.last = newLast;
    header.added = newAdded;
    header.highestDeleted = newHighestDeleted;
    isDirty = true;
  }

  /** Appends an entry of names and values in turn. Its ID must be after the last one. */
  void add(EntryId id, List<Bytes> fields) {
    if (header.length == 0) {
      header.first = id;
    }
    Bytes entry = header.entry(fields);
    keys.checkLength(key, entry.length()); // a larger entry might not fit into any reply
    entries.put(id.packed(), entry);
    header.last = id;
    header.length++;
    header.added++;
    isDirty = true;
  }

  boolean delete(EntryId id) {
    boolean existed = trim(id);
    if (existed && id.isAfter(header.highestDeleted)) {
      header.highestDeleted = id;
    }
    return existed;
  }

  /** Removes one entry. As in Redis, trimming leaves the highest deleted ID as it is. */
  boolean trim(EntryId id) {
    if (entries.remove(id.packed()) == null) {
      return false;
    }
    removed(1, id.equals(header.first) ? firstFrom(id.packed()) : header.first);
    return true;
  }

  /** The number of entries before an ID. */
  long countBefore(EntryId id) {
    return header.length > 0 && id.isAfter(header.first) ? entries.rank(id.packed()) : 0;
  }

  /** Removes the entries before an ID, and returns their number. */
  long removeBefore(EntryId id) {
    if (header.length == 0 || !id.isAfter(header.first)) {
      return 0;
    }
    long count = entries.removeRange(header.first.packed(), id.packed());
    removed(count, firstFrom(id.packed()));
    return count;
  }

  /** Removes the oldest entries: at least one, and at most all. */
  void removeFirst(long count) {
    Bytes from = header.first.packed();
    if (count == header.length) {
      removed(entries.removeRange(from, null), EntryId.MIN);
    } else {
      Element kept = entries.at(count);
      removed(entries.removeRange(from, kept.name()), idOf(kept));
    }
  }

  private void removed(long count, EntryId newFirst) {
    header.length -= count;
    header.first = newFirst;
    isDirty = true;
  }

  private EntryId firstFrom(Bytes name) {
    Element found = entries.first(name, null, false);
    return found == null ? EntryId.MIN : idOf(found);
  }

  /** The newest entry of a stream that is not empty. */
  Element top() {
    return Objects.requireNonNull(entries.first(null, null, true));
  }

  @Nullable Element get(EntryId id) {
    Bytes name = id.packed();
    Bytes value = entries.get(name);
    return value == null ? null : new Element(name, value);
  }

  /** Visits the entries from {@code start} to {@code end}, both inclusive. */
  void scan(EntryId start, EntryId end, boolean backward, Predicate<Element> visitor) {
    if (header.length > 0 && !start.isAfter(header.last)) {
      Bytes from = (start.isAfter(header.first) ? start : header.first).packed();
      entries.scan(from, Part.after(end.packed()), backward, visitor);
    }
  }

  /** At most {@code count} entries as replies; the count is positive. */
  List<ReplyValue> range(EntryId start, EntryId end, boolean backward, long count) {
    List<ReplyValue> found = new PackedList<>();
    scan(start, end, backward, entry -> found.add(reply(entry)) && found.size() < count);
    return found;
  }

  static EntryId idOf(Element entry) {
    return new StreamDecoder(entry.name()).id();
  }

  /** The ID and the fields of an entry. */
  ReplyValue reply(Element entry) {
    return ReplyValue.array(idOf(entry).reply(), ReplyValue.array(fields(entry)));
  }

  /** The names and values of an entry, in turn. */
  List<ReplyValue> fields(Element entry) {
    List<ReplyValue> fields = header.fields(entry);
    keys.spend(fields.size() / 2 / FIELDS_PER_UNIT_OF_WORK);
    return fields;
  }
}
