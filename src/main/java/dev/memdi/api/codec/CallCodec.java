package dev.memdi.api.codec;

import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.PackedList;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Step;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes commands and their replies. Both are stored on disk, so tags never change.
 */
final class CallCodec {
  private static final int SIMPLE = 1;
  private static final int INT = 2;
  private static final int REAL = 3;
  private static final int BULK = 4;
  private static final int NULL = 5;
  private static final int AGGREGATE = 6;
  private static final int BLOCKED = 7;
  private static final int FAILURE = 8;
  private static final int BOOL = 9;
  private static final int BIG_NUMBER = 10;
  private static final int VERBATIM = 11;
  private static final int BLOCKED_WITH_PAUSE = 12;
  private static final ReplyValue.Shape[] SHAPES = ReplyValue.Shape.values();

  /** Protects the stack from malformed bytes. */
  private static final int DEEPEST = ReplyValue.DEEPEST;

  /** It is added to the database, so that other commands keep their released bytes. */
  private static final int NO_TOUCH = Database.COUNT;

  private CallCodec() {}

  static void write(CommandCall call, ByteWriter out) {
    out.putVarint(call.level());
    out.putVarint(call.database() + (call.touches() ? 0 : NO_TOUCH));
    out.putSigned(call.epochMillis());
    out.putLong(call.seed());
    putArguments(call.words(), out);
    out.putVarint(call.keyPositions().size());
    for (int i = 0; i < call.keyPositions().size(); i++) {
      out.putVarint(call.keyPositions().get(i));
    }
  }

  static CommandCall read(ByteReader in) {
    return read(in, null);
  }

  /**
   * A command of a later feature level is malformed: this node might run it in another way.
   *
   * @param before the previous call of a pipeline, which often has the same name and key
   */
  static CommandCall read(ByteReader in, @Nullable CommandCall before) {
    int level = (int) in.takeUpTo(ClusterView.Node.LATEST, "the feature level of a command");
    int database = (int) in.takeUpTo(NO_TOUCH + Database.COUNT - 1, "a database");
    long epochMillis = in.takeSigned();
    long seed = in.takeLong();
    List<Bytes> arguments = before == null ? takeArguments(in) : takeArguments(in, before.words());
    List<Integer> positions = takePositions(in, arguments.size());
    try {
      return new CommandCall(
          arguments, positions, database % NO_TOUCH, epochMillis, seed, level, database < NO_TOUCH);
    } catch (IllegalArgumentException e) {
      throw new MalformedBytesException("an invalid command: " + e.getMessage());
    }
  }

  static void write(Step.Script script, ByteWriter out) {
    putArguments(script.words(), out);
    out.putVarint(script.keys().size());
    for (Key key : script.keys()) {
      out.putBytes(key.bytes());
    }
    out.putVarint(script.database() + (script.touches() ? 0 : NO_TOUCH));
    out.putSigned(script.epochMillis());
    out.putLong(script.seed());
    Step.Script.Allowed allowed = script.allowed();
    out.putBoolean(allowed.isAll());
    if (!allowed.isAll()) {
      putArguments(allowed.read(), out);
      putArguments(allowed.write(), out);
      putArguments(allowed.publish(), out);
      out.putText(allowed.commands());
    }
    out.putVarint(script.reportsReads() ? 1 : 0);
    out.putVarint(script.lacksReplicas() ? 1 : 0);
  }

  static Step.Script readScript(ByteReader in) {
    List<Bytes> words = takeArguments(in);
    List<Key> keys = in.takeList("keys", DecodeBudget.STRING, in::takeKey);
    int database = (int) in.takeUpTo(NO_TOUCH + Database.COUNT - 1, "a database");
    return new Step.Script(
        words,
        keys,
        database % NO_TOUCH,
        in.takeSigned(),
        in.takeLong(),
        in.takeBoolean()
            ? Step.Script.Allowed.ALL
            : new Step.Script.Allowed(
                takeArguments(in), takeArguments(in), takeArguments(in), in.takeText()),
        in.takeUpTo(1, "whether a script reports its reads") == 1,
        in.takeUpTo(1, "whether a script lacks replicas") == 1,
        database < NO_TOUCH);
  }

  /** Throws if the reply is too deep, so that no log gets an entry that can't be read. */
  static void writeReply(ReplyValue reply, ByteWriter out) {
    writeReply(reply, out, DEEPEST);
  }

  @SuppressWarnings("EnumOrdinal") // the ordinals are the format
  private static void writeReply(ReplyValue reply, ByteWriter out, int depth) {
    if (depth == 0) {
      throw new IllegalArgumentException("replies are nested more than " + DEEPEST + " deep");
    }
    switch (reply) {
      case ReplyValue.Simple(String line) -> out.tag(SIMPLE).putText(line);
      case ReplyValue.Int(long value) -> out.tag(INT).putSigned(value);
      case ReplyValue.Real(Bytes text) -> out.tag(REAL).putBytes(text);
      case ReplyValue.Bulk(Bytes bytes) -> out.tag(BULK).putBytes(bytes);
      case ReplyValue.Failure(String line) -> out.tag(FAILURE).putText(line);
      case ReplyValue.Bool(boolean value) -> out.tag(BOOL).putBoolean(value);
      case ReplyValue.BigNumber(Bytes digits) -> out.tag(BIG_NUMBER).putBytes(digits);
      case ReplyValue.Verbatim(Bytes format, Bytes text) -> {
        out.putByte(VERBATIM);
        out.putBytes(format);
        out.putBytes(text);
      }
      case ReplyValue.Null(boolean ofArray) -> out.tag(NULL).putBoolean(ofArray);
      case ReplyValue.Aggregate(ReplyValue.Shape shape, List<ReplyValue> items) -> {
        out.putByte(AGGREGATE);
        out.putVarint(shape.ordinal());
        out.putList(items, item -> writeReply(item, out, depth - 1));
      }
      case ReplyValue.Blocked blocked -> {
        out.putByte(blocked.retryMillis() == 0 ? BLOCKED : BLOCKED_WITH_PAUSE);
        writeReply(blocked.otherwise(), out, depth - 1);
        out.putVarint(blocked.timeoutMillis());
        putArguments(blocked.retry(), out);
        out.putVarint(blocked.seen().index());
        if (blocked.retryMillis() != 0) {
          out.putVarint(blocked.retryMillis());
        }
      }
    }
  }

  static ReplyValue readReply(ByteReader in) {
    return readReply(in, DEEPEST);
  }

  private static ReplyValue readReply(ByteReader in, int depth) {
    if (depth == 0) {
      throw new MalformedBytesException("replies are nested more than " + DEEPEST + " deep");
    }
    int tag = in.takeByte();
    return switch (tag) {
      case SIMPLE -> new ReplyValue.Simple(in.takeText());
      case INT -> new ReplyValue.Int(in.takeSigned());
      case REAL -> new ReplyValue.Real(in.takeBytes());
      case BULK -> new ReplyValue.Bulk(in.takeBytes());
      case FAILURE -> new ReplyValue.Failure(in.takeText());
      case BOOL -> new ReplyValue.Bool(in.takeBoolean());
      case BIG_NUMBER -> new ReplyValue.BigNumber(in.takeBytes());
      case VERBATIM -> new ReplyValue.Verbatim(in.takeBytes(), in.takeBytes());
      case NULL -> in.takeBoolean() ? ReplyValue.NULL_ARRAY : ReplyValue.NULL;
      case AGGREGATE -> {
        ReplyValue.Shape shape = SHAPES[(int) in.takeUpTo(SHAPES.length - 1, "a shape")];
        List<ReplyValue> items = new PackedList<>();
        for (int left = in.takeCount("items"); left > 0; left--) {
          items.add(readReply(in, depth - 1));
        }
        if (shape.hasPairs() && items.size() % 2 != 0) {
          throw new MalformedBytesException("half of a pair is missing");
        }
        yield new ReplyValue.Aggregate(shape, items);
      }
      case BLOCKED, BLOCKED_WITH_PAUSE ->
          new ReplyValue.Blocked(
              readReply(in, depth - 1),
              in.takeUpTo(Long.MAX_VALUE, "a timeout"),
              takeArguments(in),
              in.takeRevision(),
              tag == BLOCKED ? 0 : in.takeUpTo(Integer.MAX_VALUE, "a pause"));
      default -> throw new MalformedBytesException("unknown reply tag " + tag);
    };
  }

  private static void putArguments(List<Bytes> arguments, ByteWriter out) {
    out.putVarint(arguments.size());
    for (int i = 0; i < arguments.size(); i++) {
      out.putBytes(arguments.get(i));
    }
  }

  private static List<Integer> takePositions(ByteReader in, int arguments) {
    int count = in.takeCount("keys", 16); // a boxed integer
    if (count == 1) {
      return List.of((int) in.takeUpTo(arguments, "the position of a key"));
    }
    List<Integer> positions = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      positions.add((int) in.takeUpTo(arguments, "the position of a key"));
    }
    return positions;
  }

  private static List<Bytes> takeArguments(ByteReader in) {
    return takeArguments(in, List.of());
  }

  /** Shares the first two arguments with {@code likely} where they are the same. */
  private static List<Bytes> takeArguments(ByteReader in, List<Bytes> likely) {
    Bytes[] arguments = new Bytes[in.takeCount("words", DecodeBudget.STRING)];
    int shared = Math.min(2, likely.size());
    for (int i = 0; i < arguments.length; i++) {
      arguments[i] = i < shared ? in.takeBytes(likely.get(i)) : in.takeBytes();
    }
    return List.of(arguments);
  }
}
