package dev.memdi.rdb;

import dev.memdi.api.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Decodes one stream. Its entries are in <em>nodes</em>: listpacks that start with the field names
 * of their first entry, and have IDs as differences from the node's ID.
 */
final class StreamReader {
  private static final int ID_BYTES = 16;

  /** The memory of a name or a value beside its bytes. */
  private static final int OVERHEAD = 48;

  private final RdbInput in;
  private final RdbListener listener;
  private final int code; // a higher one has all that the lower ones have
  private long length;
  private StreamId top = StreamId.MIN;

  StreamReader(RdbInput in, RdbListener listener, int code) {
    this.in = in;
    this.listener = listener;
    this.code = code;
  }

  void read() throws IOException {
    for (long nodes = in.length(); nodes > 0; nodes--) {
      node();
    }
    BadData.check(in.length() == length, "a stream has another length than it announces");
    StreamId last = id();
    StreamId highestDeleted = StreamId.MIN;
    long added = length;
    if (code >= Codes.STREAM_COUNTERS) {
      var _ = id(); // of the first entry
      highestDeleted = id();
      added = in.length();
    }
    BadData.check(!top.isAfter(last) && added >= length, "a stream has invalid counters");
    listener.piece(new Piece.Counters(last, added, highestDeleted));
    for (long groups = in.length(); groups > 0; groups--) {
      group();
    }
    if (code >= Codes.STREAM_PRODUCERS) {
      skipProducers();
    }
  }

  private void node() throws IOException {
    RdbInput name = in.openString();
    BadData.check(name.left() == ID_BYTES, "a node of a stream has an invalid ID");
    StreamId base = fixedId(name);
    PackedElements node = new PackedElements(in, PackedElements.Format.LISTPACK);
    long expected = length + node.integer();
    var _ = node.integer(); // the number of deleted entries
    List<Bytes> names = strings(node, node.integer(), List.of());
    BadData.check(node.integer() == 0, "a node of a stream has an invalid header");
    while (node.hasNext()) {
      long flags = node.integer();
      StreamId id = new StreamId(base.millis() + node.integer(), base.sequence() + node.integer());
      List<Bytes> fields =
          (flags & Codes.ENTRY_HAS_NODE_FIELDS) != 0
              ? strings(node, names.size(), names)
              : strings(node, 2 * node.integer(), List.of());
      var _ = node.integer(); // the number of the entry's elements, for reading backward
      if ((flags & Codes.ENTRY_DELETED) == 0) {
        BadData.check(id.isAfter(top), "the entries of a stream are out of order");
        top = id;
        length++;
        listener.piece(new Piece.Entry(id, fields));
      }
    }
    BadData.check(length == expected, "a node of a stream has another length than it announces");
  }

  /** Reads strings. If there are names, it puts one in front of each. */
  private List<Bytes> strings(PackedElements node, long count, List<Bytes> names)
      throws IOException {
    BadData.check(count > 0, "an entry of a stream has no fields");
    List<Bytes> strings = new ArrayList<>();
    long bytes = 0;
    for (int i = 0; i < count; i++) {
      if (!names.isEmpty()) {
        strings.add(names.get(i));
        bytes += names.get(i).length();
      }
      strings.add(node.string());
      bytes += OVERHEAD + strings.getLast().length();
      in.checkElement(bytes);
    }
    return strings;
  }

  private void group() throws IOException {
    Bytes group = in.string();
    StreamId lastDelivered = id();
    long read = code >= Codes.STREAM_COUNTERS ? Math.max(-1, in.number()) : -1;
    listener.piece(new Piece.Group(group, lastDelivered, read));
    var pending = new PieceBatch<Piece.Delivery>(listener, all -> new Piece.Pending(group, all));
    for (long left = in.length(); left > 0; left--) {
      pending.add(new Piece.Delivery(fixedId(in), time(0), in.length()), ID_BYTES);
    }
    pending.flush();
    for (long consumers = in.length(); consumers > 0; consumers--) {
      consumer(group);
    }
    // These pending entries were given back with XNACK, so no consumer has named them.
    for (long left = code >= Codes.STREAM_NACKS ? in.length() : 0; left > 0; left--) {
      var _ = fixedId(in);
    }
  }

  private void consumer(Bytes group) throws IOException {
    Bytes name = in.string();
    long seenAt = time(0);
    long activeAt = code >= Codes.STREAM_ACTIVE_TIMES ? time(-1) : seenAt;
    long count = in.length();
    if (count == 0) {
      listener.piece(new Piece.Consumer(group, name, seenAt, activeAt, List.of()));
    }
    var owned =
        new PieceBatch<StreamId>(
            listener, ids -> new Piece.Consumer(group, name, seenAt, activeAt, ids));
    for (; count > 0; count--) {
      owned.add(fixedId(in), ID_BYTES);
    }
    owned.flush();
  }

  /** Skips what Redis keeps to detect duplicate calls of {@code XADD … IDMP}. */
  private void skipProducers() throws IOException {
    in.skipNumbers(2); // how long and how many are kept
    for (long producers = in.length(); producers > 0; producers--) {
      in.skipString();
      for (long calls = in.length(); calls > 0; calls--) {
        in.skipString();
        var _ = id();
      }
    }
    in.skipNumbers(2); // statistics
  }

  private long time(long min) throws IOException {
    return Math.max(min, in.littleEndian(8));
  }

  private StreamId id() throws IOException {
    return new StreamId(in.number(), in.number());
  }

  private static StreamId fixedId(RdbInput from) throws IOException {
    return new StreamId(from.bigEndian(8), from.bigEndian(8));
  }
}
