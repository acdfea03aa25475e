package dev.memdi.rdb;

import dev.memdi.api.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Encodes one stream as {@link StreamReader} describes it. It leaves out when consumers were last
 * active, since Redis 7.0 could not read that. A file has them as {@link ActiveTimes}.
 */
final class StreamWriter {
  // The sizes of Redis' own nodes.
  private static final int NODE_ENTRIES = 100;
  private static final int NODE_BYTES = 4096;

  private static final int LISTPACK_FRAME_BYTES = 7;

  /** A number of items that precedes them, and is filled in after each. */
  private final class Count {
    private final long position;
    private long value;

    Count() throws IOException {
      position = groups.reserveNumber();
    }

    void add(int more) throws IOException {
      value += more;
      groups.fillIn(position, value);
    }
  }

  private final RdbOutput nodes;
  private final RdbOutput groups;
  private final boolean forValkey;
  private final List<Piece.Entry> node = new ArrayList<>();
  private final RdbOutput listpack = new RdbOutput(null);
  private long listpackElements;
  private long nodeBytes;
  private long nodeCount;
  private long length;
  private StreamId first = StreamId.MIN;
  private Piece.@Nullable Counters counters;
  private long groupCount;
  private @Nullable Count pending; // of the group, and then of each consumer
  private @Nullable Count consumers; // null until the group's pending entries have ended
  private @Nullable Bytes consumer;

  StreamWriter(RdbOutput nodes, RdbOutput groups, boolean forValkey) {
    this.nodes = nodes;
    this.groups = groups;
    this.forValkey = forValkey;
  }

  void add(Piece piece) throws IOException {
    switch (piece) {
      case Piece.Entry entry -> entry(entry);
      case Piece.Counters given -> counters = given;
      case Piece.Group group -> {
        endPending();
        groupCount++;
        groups.string(group.name());
        id(groups, group.lastDelivered());
        groups.number(group.read());
        pending = new Count();
        consumers = null;
        consumer = null;
      }
      case Piece.Pending(var _, var deliveries) -> {
        Objects.requireNonNull(pending).add(deliveries.size());
        for (Piece.Delivery delivery : deliveries) {
          fixedId(groups, delivery.id());
          groups.littleEndian(delivery.time(), 8);
          groups.number(delivery.count());
        }
      }
      case Piece.Consumer next -> consumer(next);
      default -> throw new IllegalArgumentException("not a piece of a stream: " + piece);
    }
  }

  int code() {
    Piece.Counters given = counters();
    return groupCount == 0 && given.added() == length && given.highestDeleted().equals(StreamId.MIN)
        ? Codes.STREAM
        : Codes.STREAM_COUNTERS;
  }

  void writeTo(RdbOutput out) throws IOException {
    endNode();
    endPending();
    out.number(nodeCount);
    out.put(nodes);
    out.number(length);
    id(out, counters().last());
    if (code() == Codes.STREAM_COUNTERS) {
      id(out, first);
      id(out, counters().highestDeleted());
      out.number(counters().added());
    }
    out.number(groupCount);
    out.put(groups);
  }

  private Piece.Counters counters() {
    return Objects.requireNonNull(counters, "a stream needs its counters");
  }

  private void consumer(Piece.Consumer next) throws IOException {
    endPending();
    if (!Objects.equals(next.name(), consumer)) {
      consumer = next.name();
      Objects.requireNonNull(consumers).add(1);
      groups.string(next.name());
      groups.littleEndian(next.seenAt(), 8);
      pending = new Count();
    }
    Objects.requireNonNull(pending).add(next.owned().size());
    for (StreamId id : next.owned()) {
      fixedId(groups, id);
    }
  }

  private void endPending() throws IOException {
    if (groupCount > 0 && consumers == null) {
      consumers = new Count();
    }
  }

  private void entry(Piece.Entry entry) throws IOException {
    first = length == 0 ? entry.id() : first;
    length++;
    node.add(entry);
    for (Bytes field : entry.fields()) {
      nodeBytes += 2L + field.length();
    }
    if (node.size() == NODE_ENTRIES || nodeBytes >= NODE_BYTES) {
      endNode();
    }
  }

  private void endNode() throws IOException {
    if (node.isEmpty()) {
      return;
    }
    StreamId base = node.getFirst().id();
    List<Bytes> names = everyOther(node.getFirst().fields(), 0);
    packIntegers(node.size(), 0, names.size());
    packStrings(names);
    packIntegers(0);
    for (Piece.Entry entry : node) {
      List<Bytes> fields = entry.fields();
      boolean isAlike = everyOther(fields, 0).equals(names);
      long before = listpackElements;
      packIntegers(
          isAlike ? Codes.ENTRY_HAS_NODE_FIELDS : 0,
          entry.id().millis() - base.millis(),
          entry.id().sequence() - base.sequence());
      if (!isAlike) {
        packIntegers(fields.size() / 2);
      }
      packStrings(isAlike ? everyOther(fields, 1) : fields);
      packIntegers(listpackElements - before);
    }
    nodes.number(2 * Long.BYTES);
    fixedId(nodes, base);
    nodes.number(listpack.size() + LISTPACK_FRAME_BYTES);
    nodes.littleEndian(listpack.size() + LISTPACK_FRAME_BYTES, 4);
    nodes.littleEndian(Math.min(listpackElements, 0xffff), 2);
    nodes.put(listpack);
    nodes.put(0xff);
    nodeCount++;
    node.clear();
    nodeBytes = 0;
    listpack.clear();
    listpackElements = 0;
  }

  private static List<Bytes> everyOther(List<Bytes> fields, int from) {
    List<Bytes> half = new ArrayList<>(fields.size() / 2);
    for (int at = from; at < fields.size(); at += 2) {
      half.add(fields.get(at));
    }
    return half;
  }

  private void packIntegers(long... numbers) throws IOException {
    for (long number : numbers) {
      long start = listpack.size();
      if (number >>> 7 == 0) {
        listpack.put((int) number);
      } else {
        boolean isShort = number == (short) number;
        listpack.put(isShort ? 0xf1 : 0xf4);
        listpack.littleEndian(number, isShort ? 2 : 8);
      }
      endElement(start);
    }
  }

  private void packStrings(List<Bytes> strings) throws IOException {
    for (Bytes string : strings) {
      long start = listpack.size();
      if (string.length() < 1 << 6) {
        listpack.put(0x80 | string.length());
      } else if (string.length() < 1 << 12) {
        listpack.bigEndian(0xe000 | string.length(), 2);
      } else {
        listpack.put(0xf0);
        listpack.littleEndian(string.length(), 4);
      }
      listpack.put(string.array());
      endElement(start);
    }
  }

  /**
   * Appends the element's size. For 2^14 - 1 and 2^21 - 1, Redis 6 and 7 need one byte more than
   * Redis 8.8 and Valkey 9.1, and no form suits both.
   */
  private void endElement(long start) throws IOException {
    long size = listpack.size() - start;
    long padded = forValkey || size <= 0x7f ? size : size + 1;
    int shift = (Long.SIZE - 1 - Long.numberOfLeadingZeros(padded)) / 7 * 7;
    listpack.put((int) (size >>> shift));
    for (shift -= 7; shift >= 0; shift -= 7) {
      listpack.put((int) (size >>> shift) | 0x80);
    }
    listpackElements++;
  }

  private static void id(RdbOutput out, StreamId id) throws IOException {
    out.number(id.millis());
    out.number(id.sequence());
  }

  private static void fixedId(RdbOutput out, StreamId id) throws IOException {
    out.bigEndian(id.millis(), 8);
    out.bigEndian(id.sequence(), 8);
  }
}
