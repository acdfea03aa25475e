package dev.memdi.command.stream;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.CollectionView;
import dev.memdi.command.CollectionView.Part;
import dev.memdi.command.Keys;
import java.util.ArrayList;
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
  /** A counter of read entries that deletions have made unknown. */
  static final long UNKNOWN = -1;

  // Each XADD writes the header, so it must stay small.
  private static final int MOST_SCHEMAS = 8;
  private static final int MOST_SCHEMA_BYTES = 512;

  private static final int FIELDS_PER_UNIT_OF_WORK = 4;

  private final Keys keys;
  private final Key key;
  private final CollectionView collection;
  private final Part entries;
  private final List<Bytes> schemas = new ArrayList<>();
  private long length;
  private EntryId first = EntryId.MIN; // MIN while there is no entry
  private EntryId last = EntryId.MIN;
  private EntryId highestDeleted = EntryId.MIN;
  private long added;
  private long groups;
  private long groupsCreated;
  private boolean isDirty;

  // Neighbours mostly have the same schema, so their replies share its names.
  private Bytes decodedSchema = Bytes.EMPTY;
  private List<ReplyValue> decodedNames = List.of();

  StreamView(Keys keys, Key key) {
    this(keys, key, keys.collection(key, CollectionType.STREAM));
  }

  StreamView(Keys keys, Key key, CollectionView collection) {
    this.keys = keys;
    this.key = key;
    this.collection = collection;
    this.entries = collection.part(1);
    Bytes header = collection.part(0).get(Bytes.EMPTY);
    if (header != null) {
      StreamDecoder in = new StreamDecoder(header);
      length = in.number();
      first = in.id();
      last = in.id();
      highestDeleted = in.id();
      added = in.number();
      groups = in.number();
      groupsCreated = in.number();
      while (in.hasMore()) {
        schemas.add(in.string());
      }
    }
  }

  void changed(Cause cause) {
    if (isDirty) {
      StreamEncoder out = new StreamEncoder().number(length).id(first).id(last).id(highestDeleted);
      out.number(added).number(groups).number(groupsCreated);
      for (Bytes schema : schemas) {
        out.string(schema);
      }
      collection.part(0).put(Bytes.EMPTY, out.done());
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

  long length() {
    return length;
  }

  EntryId first() {
    return first;
  }

  /** The last ID that was given out. Its entry may be gone. */
  EntryId last() {
    return last;
  }

  EntryId highestDeleted() {
    return highestDeleted;
  }

  long added() {
    return added;
  }

  long groups() {
    return groups;
  }

  /** Counts a new group, and returns its number. */
  long groupCreated() {
    isDirty = true;
    groups++;
    return groupsCreated++;
  }

  void groupDestroyed() {
    isDirty = true;
    groups--;
  }

  void setCounters(EntryId newLast, long newAdded, EntryId newHighestDeleted) {
    last = newLast;
    added = newAdded;
    highestDeleted = newHighestDeleted;
    isDirty = true;
  }

  /** Appends an entry of names and values in turn. Its ID must be after {@link #last}. */
  void add(EntryId id, List<Bytes> fields) {
    if (length == 0) {
      first = id;
      schemas.clear();
    }
    StreamEncoder out = new StreamEncoder();
    for (int i = 0; i < fields.size(); i += 2) {
      out.string(fields.get(i));
    }
    Bytes schema = out.done();
    int number = numberOf(schema);
    out.number(number);
    if (number == 0) {
      out.string(schema);
    }
    for (int i = 1; i < fields.size() - 1; i += 2) {
      out.string(fields.get(i));
    }
    Bytes entry = out.rest(fields.getLast()).done();
    keys.checkLength(key, entry.length()); // a larger entry might not fit into any reply
    entries.put(out.id(id).done(), entry);
    last = id;
    length++;
    added++;
    isDirty = true;
  }

  /** Finds a schema in the header, or adds it. Returns 0 if there is no room. */
  private int numberOf(Bytes schema) {
    long bytes = schema.length();
    for (int i = 0; i < schemas.size(); i++) {
      if (schemas.get(i).equals(schema)) {
        return i + 1;
      }
      bytes += schemas.get(i).length();
    }
    if (schemas.size() == MOST_SCHEMAS || bytes > MOST_SCHEMA_BYTES) {
      return 0;
    }
    schemas.add(schema);
    return schemas.size();
  }

  boolean delete(EntryId id) {
    if (entries.remove(id.packed()) == null) {
      return false;
    }
    if (id.isAfter(highestDeleted)) {
      highestDeleted = id;
    }
    removed(1, id.equals(first) ? firstFrom(id.packed()) : first);
    return true;
  }

  /** The number of entries before an ID. */
  long countBefore(EntryId id) {
    return length > 0 && id.isAfter(first) ? entries.rank(id.packed()) : 0;
  }

  /** Removes the entries before an ID, and returns their number. */
  long removeBefore(EntryId id) {
    if (length == 0 || !id.isAfter(first)) {
      return 0;
    }
    long count = entries.removeRange(first.packed(), id.packed());
    removed(count, firstFrom(id.packed()));
    return count;
  }

  /** Removes the oldest entries: at least one, and at most all. */
  void removeFirst(long count) {
    Bytes from = first.packed();
    if (count == length) {
      removed(entries.removeRange(from, null), EntryId.MIN);
    } else {
      Element kept = entries.at(count);
      removed(entries.removeRange(from, kept.name()), idOf(kept));
    }
  }

  private void removed(long count, EntryId newFirst) {
    length -= count;
    first = newFirst;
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
    if (length > 0 && !start.isAfter(last)) {
      Bytes from = (start.isAfter(first) ? start : first).packed();
      entries.scan(from, Part.after(end.packed()), backward, visitor);
    }
  }

  /** At most {@code count} entries as replies; the count is positive. */
  List<ReplyValue> range(EntryId start, EntryId end, boolean backward, long count) {
    List<ReplyValue> found = new ArrayList<>();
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
    StreamDecoder in = new StreamDecoder(entry.value());
    int number = (int) in.number();
    List<ReplyValue> names = names(number == 0 ? in.string() : schemas.get(number - 1));
    keys.spend(names.size() / FIELDS_PER_UNIT_OF_WORK);
    ReplyValue[] fields = new ReplyValue[2 * names.size()];
    for (int i = 0; i < names.size(); i++) {
      fields[2 * i] = names.get(i);
      fields[2 * i + 1] = ReplyValue.bulk(i == names.size() - 1 ? in.rest() : in.string());
    }
    return List.of(fields);
  }

  private List<ReplyValue> names(Bytes schema) {
    if (!schema.equals(decodedSchema)) {
      decodedSchema = schema;
      decodedNames = new ArrayList<>();
      for (StreamDecoder in = new StreamDecoder(schema); in.hasMore(); ) {
        decodedNames.add(ReplyValue.bulk(in.string()));
      }
    }
    return decodedNames;
  }

  /** Whether {@code XDEL} has left a gap between the entries, at that ID or after it. */
  boolean hasGapFrom(EntryId id) {
    return length > 0 && !first.isAfter(highestDeleted) && !id.isAfter(highestDeleted);
  }

  /** How many entries were ever added up to that ID, if the counters tell; else unknown. */
  long addedUpTo(EntryId id) {
    if (added == 0) {
      return 0;
    }
    if (id.isAfter(last)) {
      return UNKNOWN;
    }
    if (length == 0 || id.equals(last)) {
      return added;
    }
    if (id.isAfter(first) || hasGapFrom(first)) {
      return UNKNOWN;
    }
    return added - length + (id.equals(first) ? 1 : 0);
  }
}
