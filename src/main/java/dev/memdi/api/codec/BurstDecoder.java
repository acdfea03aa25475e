package dev.memdi.api.codec;

import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.WriteBounds;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NoSuchElementException;

/**
 * Iterates over the commands of a {@link Burst}, in order. Throws {@link MalformedBytesException}
 * if the bytes are malformed or of another version, or if their number of commands differs from
 * {@link Burst#count}.
 */
public final class BurstDecoder implements Iterator<LoggedCommand> {
  private final ByteReader in;
  private final int kind;
  private final long incarnation;
  private final long floor;
  private final WriteBounds bounds;
  private final boolean whole;
  private int left;
  private long sequence;

  public BurstDecoder(Burst burst) {
    this.in = new ByteReader(burst);
    int first = in.takeByte();
    int version = first & ~BurstEncoder.NEARLY_FULL;
    int latest = BurstEncoder.WHOLE_VERSION + BurstEncoder.WITH_MEMORY;
    this.whole = isWhole(version);
    if (version < BurstEncoder.VERSION || version > latest) {
      throw new MalformedBytesException(
          "the burst has format version %d; this node reads versions up to %d"
              .formatted(version, latest));
    }
    this.kind = in.takeByte();
    if (kind < BurstEncoder.CLIENT || kind > BurstEncoder.EVICT) {
      throw new MalformedBytesException("unknown burst kind " + kind);
    }
    boolean bounded = kind >= BurstEncoder.BOUNDED && kind <= BurstEncoder.DISK_FULL;
    boolean client = kind == BurstEncoder.CLIENT || bounded;
    if (!client && burst.count() != 1) {
      throw new MalformedBytesException(
          "an expire, evict or forget command must be alone in its burst, which has %d commands"
              .formatted(burst.count()));
    }
    this.incarnation = client ? in.takeLong() : 0;
    this.floor = client ? in.takeLong() : 0;
    this.bounds = bounded ? readBounds(in, first, room(kind)) : WriteBounds.WIDEST;
    this.left = burst.count();
  }

  private static boolean isWhole(int version) {
    return version == BurstEncoder.WHOLE_VERSION
        || version == BurstEncoder.WHOLE_VERSION + BurstEncoder.WITH_MEMORY;
  }

  /** The {@link Allowance} of a burst's last write, or 0 if it has none. Nothing is decoded. */
  public static long lastAllowance(Burst burst) {
    int version = burst.parts().getFirst().at(0) & ~BurstEncoder.NEARLY_FULL;
    Bytes last = burst.parts().getLast();
    int exponent = isWhole(version) ? last.at(last.length() - 1) : 0;
    return exponent == 0 ? 0 : Allowance.ofExponent(exponent);
  }

  private static WriteBounds.Room room(int kind) {
    return switch (kind) {
      case BurstEncoder.FULL -> WriteBounds.Room.FULL;
      case BurstEncoder.OVER_QUOTA -> WriteBounds.Room.OVER_QUOTA;
      case BurstEncoder.DISK_FULL -> WriteBounds.Room.DISK_FULL;
      default -> WriteBounds.Room.FREE;
    };
  }

  private static WriteBounds readBounds(ByteReader in, int first, WriteBounds.Room room) {
    long value = in.takeVarint();
    long operation = in.takeVarint();
    if (value < 1 || operation < value) {
      throw new MalformedBytesException(
          "invalid bounds: %d bytes for a value, %d for the operation".formatted(value, operation));
    }
    long memory =
        (first & ~BurstEncoder.NEARLY_FULL) > BurstEncoder.WHOLE_VERSION
            ? in.takeUpTo(Long.MAX_VALUE, "a bound of memory")
            : WriteBounds.BY_WORK;
    return new WriteBounds(value, operation, memory, room, (first & BurstEncoder.NEARLY_FULL) != 0);
  }

  public long incarnation() {
    return incarnation;
  }

  public long floor() {
    return floor;
  }

  /** The number of the first write of an edge's burst. Nothing can be read afterwards. */
  public long firstSequence() {
    return in.takeSigned();
  }

  /** The tag of the first write, or 0 if the burst has none. Nothing can be read afterwards. */
  int firstTag() {
    if (kind == BurstEncoder.EXPIRE || kind == BurstEncoder.FORGET || kind == BurstEncoder.EVICT) {
      return 0;
    }
    sequence = in.takeSigned();
    return in.takeByte();
  }

  /** Enough of a coordinator's message for its kind and IDs. Nothing can be read afterwards. */
  Bytes startOfMessage() {
    ByteReader message = nextMessage();
    byte[] start = new byte[Math.min(message.remaining(), 64)];
    for (int i = 0; i < start.length; i++) {
      start[i] = (byte) message.takeByte();
    }
    return Bytes.wrap(start);
  }

  /** The next message of a coordinator's burst, without a copy. */
  ByteReader nextMessage() {
    if (firstTag() != OperationCodec.COORDINATION) {
      throw new IllegalArgumentException("the burst is not that of a coordinator");
    }
    ByteReader message = in.takeReader();
    if (whole) {
      in.takeUpTo(62, "an allowance");
    }
    left--;
    return message;
  }

  /** The size of the commands that were not read yet. */
  public int remainingBytes() {
    return in.remaining();
  }

  @Override
  public boolean hasNext() {
    return left > 0;
  }

  @Override
  public LoggedCommand next() {
    if (left == 0) {
      throw new NoSuchElementException();
    }
    LoggedCommand command =
        switch (kind) {
          case BurstEncoder.EXPIRE -> new LoggedCommand.Expire(in.takeSigned());
          case BurstEncoder.FORGET -> new LoggedCommand.Forget(in.takeLong());
          case BurstEncoder.EVICT -> readEvict();
          default -> {
            sequence += in.takeSigned();
            int tag = in.takeByte();
            Omission omission = tag == OperationCodec.OMITTED ? takeOmission() : null;
            Operation.Write write =
                omission == null ? OperationCodec.takeWrite(tag, in) : OperationCodec.readWrite(in);
            long allowance =
                Allowance.ofExponent(whole ? (int) in.takeUpTo(62, "an allowance") : 0);
            yield new LoggedCommand.Client(
                incarnation,
                floor,
                sequence,
                write,
                bounds,
                whole,
                allowance,
                ControlCodec.decode(write),
                omission);
          }
        };
    left -= command.indices();
    if (left < 0) {
      throw new MalformedBytesException("a run has more writes than its burst");
    }
    if (left == 0) {
      in.expectEnd();
    }
    return command;
  }

  private Omission takeOmission() {
    return new Omission(
        in.takeList("positions", () -> (int) in.takeUpTo(Integer.MAX_VALUE, "a position")));
  }

  private LoggedCommand readEvict() {
    Map<Key, Long> revisions = new LinkedHashMap<>();
    for (int count = in.takeCount("keys"); count > 0; count--) {
      revisions.put(in.takeKey(), in.takeUpTo(Long.MAX_VALUE, "a revision"));
    }
    return new LoggedCommand.Evict(revisions);
  }
}
