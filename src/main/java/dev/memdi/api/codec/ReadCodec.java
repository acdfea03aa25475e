package dev.memdi.api.codec;

import dev.memdi.api.Bytes;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Operation.Contains;
import dev.memdi.api.Operation.Count;
import dev.memdi.api.Operation.Elements;
import dev.memdi.api.Operation.Get;
import dev.memdi.api.Operation.GetMany;
import dev.memdi.api.Operation.GetVersions;
import dev.memdi.api.Operation.Names;
import dev.memdi.api.Operation.ReadEach;
import dev.memdi.api.Operation.Scan;
import dev.memdi.api.Operation.UnchangedSince;
import dev.memdi.api.Revision;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Encodes and decodes reads as a tag and fields. */
final class ReadCodec {
  /** Lower tags are those of writes. */
  static final int FIRST_TAG = 16;

  private static final int GET = FIRST_TAG;
  private static final int CONTAINS = 17;
  private static final int GET_MANY = 18;
  private static final int SCAN = 19;
  private static final int COUNT = 20;
  private static final int NAMES = 21;
  private static final int ELEMENTS = 22;
  private static final int READ_EACH = 23;
  private static final int GET_VERSIONS = 24;
  private static final int UNCHANGED_SINCE = 25;
  private static final int CALL = 26;
  private static final int FETCH = 27;

  private ReadCodec() {}

  static void write(Operation.Read read, ByteWriter out) {
    switch (read) {
      case Get(Key key) -> out.tag(GET).putKey(key);
      case GetVersions(Key key) -> out.tag(GET_VERSIONS).putKey(key);
      case Contains(Key key) -> out.tag(CONTAINS).putKey(key);
      case GetMany(List<Key> keys) -> {
        out.putByte(GET_MANY);
        putKeys(keys, out);
      }
      case UnchangedSince(List<Key> keys, Revision since) -> {
        out.putByte(UNCHANGED_SINCE);
        putKeys(keys, out);
        out.putVarint(since.index());
      }
      case Scan(Bytes prefix, Optional<Key> after, int limit) -> {
        out.putByte(SCAN);
        putRange(prefix, after, limit, out);
      }
      case Names(Bytes prefix, Optional<Key> after, int limit) -> {
        out.putByte(NAMES);
        putRange(prefix, after, limit, out);
      }
      case Operation.Call(CommandCall call) -> {
        out.putByte(CALL);
        CallCodec.write(call, out);
      }
      case Operation.Fetch(Bytes query) -> out.tag(FETCH).putBytes(query);
      case Count(Bytes prefix) -> out.tag(COUNT).putBytes(prefix);
      case Elements elements -> {
        out.putByte(ELEMENTS);
        putElements(elements, out);
      }
      case ReadEach(List<Operation.Read> reads) ->
          out.tag(READ_EACH).putList(reads, each -> write(each, out));
    }
  }

  private static void putKeys(List<Key> keys, ByteWriter out) {
    out.putVarint(keys.size());
    for (Key key : keys) {
      out.putKey(key);
    }
  }

  private static void putRange(Bytes prefix, Optional<Key> after, int limit, ByteWriter out) {
    out.putBytes(prefix);
    out.putOptional(after, out::putKey);
    out.putVarint(limit);
  }

  static void putElements(Elements read, ByteWriter out) {
    out.putKey(read.key());
    ElementCodec.putType(read.type(), out);
    ElementCodec.writeQuery(read.query(), out);
  }

  static Operation.Read read(int tag, ByteReader in) {
    return switch (tag) {
      case GET -> new Get(in.takeKey());
      case GET_VERSIONS -> new GetVersions(in.takeKey());
      case CONTAINS -> new Contains(in.takeKey());
      case GET_MANY -> new GetMany(takeKeys(in));
      case UNCHANGED_SINCE -> {
        List<Key> keys = takeKeys(in);
        if (keys.isEmpty()) {
          throw new MalformedBytesException("a question about changes must name a key");
        }
        yield new UnchangedSince(keys, in.takeRevision());
      }
      case SCAN -> takeScan(in);
      case NAMES -> {
        Scan same = takeScan(in);
        yield new Names(same.prefix(), same.after(), same.limit());
      }
      case CALL -> new Operation.Call(CallCodec.read(in));
      case FETCH -> new Operation.Fetch(in.takeBytes());
      case COUNT -> new Count(in.takeBytes());
      case ELEMENTS -> takeElements(in);
      case READ_EACH -> new ReadEach(in.takeList("reads", () -> takeInnerRead(in)));
      default -> throw new MalformedBytesException("unknown read tag " + tag);
    };
  }

  private static Operation.Read takeInnerRead(ByteReader in) {
    int tag = in.takeByte();
    if (tag == READ_EACH || tag == FETCH) {
      throw new MalformedBytesException("reads of several keys are nested");
    }
    return read(tag, in);
  }

  private static List<Key> takeKeys(ByteReader in) {
    int count = in.takeCount("keys", DecodeBudget.STRING);
    List<Key> keys = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      keys.add(in.takeKey());
    }
    return keys;
  }

  private static Scan takeScan(ByteReader in) {
    Bytes prefix = in.takeBytes();
    Optional<Key> after = in.takeBoolean() ? Optional.of(in.takeKey()) : Optional.empty();
    int limit = (int) in.takeUpTo(Integer.MAX_VALUE, "a scan's limit");
    if (limit < 1) {
      throw new MalformedBytesException("a scan's limit must be at least 1");
    }
    return new Scan(prefix, after, limit);
  }

  static Elements takeElements(ByteReader in) {
    return new Elements(in.takeKey(), ElementCodec.takeType(in), ElementCodec.readQuery(in));
  }
}
