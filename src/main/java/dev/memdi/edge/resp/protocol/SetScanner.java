package dev.memdi.edge.resp.protocol;

import dev.memdi.api.Bytes;
import dev.memdi.routing.guard.PlainSets;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds requests of the form {@code SET key value} in a client's input, without copying them. All
 * other input, and every error, is left to the {@link RequestParser}.
 */
public final class SetScanner {
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final byte[] HEAD = "*3\r\n$3\r\nset\r\n".getBytes(StandardCharsets.US_ASCII);
  private static final int REST_AT = HEAD.length - Long.BYTES;
  private static final long FIRST = (long) LONG.get(HEAD, 0);
  private static final long REST = (long) LONG.get(HEAD, REST_AT);

  /** The bits that turn the three letters in {@link #REST} to lower case. */
  private static final long LOWER_CASE = 0x202020L << 24;

  private static final int MAX_DIGITS = 6;

  private final byte[] array;
  private final int end;
  private int at;
  private int length; // of the last argument that was begun

  private SetScanner(byte[] array, int at, int end) {
    this.array = array;
    this.at = at;
    this.end = end;
  }

  static boolean beginsSet(byte[] array, int at, int end) {
    return end - at >= HEAD.length
        && (long) LONG.get(array, at) == FIRST
        && ((long) LONG.get(array, at + REST_AT) | LOWER_CASE) == REST;
  }

  /**
   * Whether it is too early to tell. If the parser began, it would get the rest of the pipeline.
   */
  static boolean endsWithinName(InputBuffer in) {
    return !in.isEmpty() && in.length() < HEAD.length && in.array[in.from] == '*';
  }

  /**
   * The complete sets behind the skipped bytes of the input, at most {@code limit}. Null if another
   * command or a large argument follows, which could share a batch with them.
   */
  static @Nullable PlainSets scan(InputBuffer in, int skipped, int limit, int expected) {
    SetScanner scanner = new SetScanner(in.array, in.from + skipped, in.to);
    PlainSets sets = new PlainSets(in.array, expected);
    while (sets.count() < limit && in.to - scanner.at >= HEAD.length) {
      if (!beginsSet(in.array, scanner.at, in.to)) {
        return null;
      }
      scanner.at += HEAD.length;
      int nameAt = scanner.argument();
      int nameLength = scanner.length;
      int valueAt = nameAt < 0 ? -1 : scanner.argument();
      if (scanner.length > RequestParser.LARGE_ARGUMENT) {
        return null;
      } else if (valueAt < 0) {
        break;
      }
      sets.add(nameAt, nameLength, valueAt, scanner.length);
    }
    return sets;
  }

  /** Skips an argument and returns its position; -1 if it is incomplete, malformed or large. */
  private int argument() {
    if (at == end || array[at] != '$') {
      return -1;
    }
    int digits = at + 1;
    int next = digits;
    int number = 0;
    while (next < end && next - digits < MAX_DIGITS && array[next] >= '0' && array[next] <= '9') {
      number = number * 10 + array[next++] - '0';
    }
    length = number;
    if (next == digits
        || number > RequestParser.LARGE_ARGUMENT
        || end - next < number + 4
        || !RequestParser.isLineEnd(array, next)
        || !RequestParser.isLineEnd(array, next + 2 + number)) {
      return -1;
    }
    at = next + number + 4;
    return next + 2;
  }

  /** The request that the parser would have made of a set. */
  public static WireRequest request(PlainSets sets, int set) {
    int behindHead = sets.nameAt(set) - 1;
    while (sets.array()[behindHead] != '$') {
      behindHead--;
    }
    Bytes command = Bytes.copyOf(sets.array(), behindHead - 5, behindHead - 2);
    return new WireRequest(List.of(command, sets.name(set), sets.value(set)));
  }
}
