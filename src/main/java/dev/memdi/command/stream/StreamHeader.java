package dev.memdi.command.stream;

import dev.memdi.api.Bytes;
import dev.memdi.api.Element;
import dev.memdi.api.ReplyValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The header of a {@link StreamView}. It has the schemas, so it also encodes the entries. */
final class StreamHeader {
  /** A counter of read entries that deletions have made unknown. */
  static final long UNKNOWN = -1;

  // Each XADD writes the header, so it must stay small.
  private static final int MAX_SCHEMAS = 8;
  private static final int MAX_SCHEMA_BYTES = 512;

  private final List<Bytes> schemas = new ArrayList<>();
  long length;
  EntryId first = EntryId.MIN; // MIN while there is no entry
  EntryId last = EntryId.MIN; // the last ID that was given out; its entry may be gone
  EntryId highestDeleted = EntryId.MIN;
  long added;
  long groups;
  long groupsCreated;

  // Neighbours mostly have the same schema, so their replies share its names.
  private Bytes decodedSchema = Bytes.EMPTY;
  private List<ReplyValue> decodedNames = List.of();

  /** Null is the header of a new stream. */
  StreamHeader(@Nullable Bytes stored) {
    if (stored != null) {
      StreamDecoder in = new StreamDecoder(stored);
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

  Bytes encode() {
    StreamEncoder out = new StreamEncoder().number(length).id(first).id(last).id(highestDeleted);
    out.number(added).number(groups).number(groupsCreated);
    for (Bytes schema : schemas) {
      out.string(schema);
    }
    return out.done();
  }

  /** Encodes the next entry, and may add its schema. */
  Bytes entry(List<Bytes> fields) {
    if (length == 0) {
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
    return out.rest(fields.getLast()).done();
  }

  /** Finds a schema in the header, or adds it. Returns 0 if there is no space. */
  private int numberOf(Bytes schema) {
    long bytes = schema.length();
    for (int i = 0; i < schemas.size(); i++) {
      if (schemas.get(i).equals(schema)) {
        return i + 1;
      }
      bytes += schemas.get(i).length();
    }
    if (schemas.size() == MAX_SCHEMAS || bytes > MAX_SCHEMA_BYTES) {
      return 0;
    }
    schemas.add(schema);
    return schemas.size();
  }

  /** The names and values of an entry, in turn. */
  List<ReplyValue> fields(Element entry) {
    StreamDecoder in = new StreamDecoder(entry.value());
    int number = (int) in.number();
    List<ReplyValue> names = names(number == 0 ? in.string() : schemas.get(number - 1));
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
