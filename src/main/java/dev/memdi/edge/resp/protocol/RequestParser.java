package dev.memdi.edge.resp.protocol;

import dev.memdi.api.Bytes;
import dev.memdi.command.Arguments;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.net.ProtocolException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Incremental parser for requests: arrays of bulk strings, or inline requests, as typed in telnet.
 * It allocates memory in proportion to bytes that have arrived, not for announced lengths. It skips
 * a request that is over a limit, so that the client gets an error and can continue.
 *
 * <pre>
 *   *3\r\n $3\r\n SET\r\n $1\r\n k\r\n $1\r\n v\r\n          array of bulk strings
 *   SET k "a value"\r\n                                      inline request
 * </pre>
 */
final class RequestParser {
  private static final int MAX_LINE = 64 * 1024;

  /** A longer argument is gathered in an array of its own, which saves copies of it. */
  static final int LARGE_ARGUMENT = 16 << 10;

  /** A longer argument gets no memory ahead, since its client may then be paused for long. */
  private static final int MAX_AHEAD = 256 << 10;

  /** Behind a large argument, input is parsed in steps that double from one size to the other. */
  private static final int FIRST_STEP = 128;

  private static final int LAST_STEP = 4 << 10;

  /** The memory of an argument beside its bytes, as the size of an operation counts it. */
  private static final int ARGUMENT_BYTES = 48;

  private static final int FEW_ARGUMENTS = 1024;
  private static final byte[] NO_BYTES = {};
  private static final int MAX_BULK_IN_REDIS = 512 << 20;
  private static final int USUAL_ARGUMENTS = 8;
  private static final int USUAL_DIGITS = 5;
  private static final int NONE = -1;
  private static final int MAX_SHARED_NAME = 64;

  /**
   * The maximum number of arguments of a request, and the longest one, before the client has
   * authenticated.
   */
  private static final int UNAUTHENTICATED_ARGUMENTS = 10;

  private static final int UNAUTHENTICATED_BULK = 16 * 1024;

  /** The first byte of a TLS connection; no command starts with it. */
  private static final int TLS = 0x16;

  private static final Set<String> HTTP_METHODS =
      Set.of("get", "head", "post", "put", "delete", "connect", "options", "trace", "patch", "pri");

  private final IntSupplier longestBulk;
  private final long longestRequest;
  private final BooleanSupplier isUnauthenticated;
  private final IntPredicate hasRoom;

  private Bytes lastName = Bytes.EMPTY;
  private List<Bytes> arguments = List.of();
  private int missing; // arguments that the current array still needs
  private int bulk = NONE; // length of the current argument
  private byte[] large = NO_BYTES; // the start of that argument, if it is large
  private int gathered; // of that argument
  private int longestGathered; // of all earlier arguments
  private int step = Integer.MAX_VALUE;
  private long weight;
  private @Nullable String error; // why the current request is skipped
  private int searched; // bytes already searched for the end of a line

  /**
   * @param longestBulk the longest argument, in bytes
   * @param longestRequest the maximum number of bytes that all arguments of a request may have
   * @param isUnauthenticated whether the client still has to authenticate
   * @param hasRoom whether an argument of that length may get its memory before it has arrived
   */
  RequestParser(
      IntSupplier longestBulk,
      long longestRequest,
      BooleanSupplier isUnauthenticated,
      IntPredicate hasRoom) {
    this.hasRoom = hasRoom;
    this.longestBulk = longestBulk;
    this.longestRequest = longestRequest;
    this.isUnauthenticated = isUnauthenticated;
  }

  /** Removes the next request from {@code in}; null if it is incomplete. */
  @Nullable WireRequest next(InputBuffer in) throws ProtocolException {
    WireRequest whole = isBetweenRequests() ? takeWhole(in) : null;
    return whole != null ? whole : takePiecewise(in);
  }

  /**
   * Takes a request in one pass if it is complete and valid, and has under 1,000 short arguments.
   * Otherwise it takes nothing and returns null.
   */
  private @Nullable WireRequest takeWhole(InputBuffer in) {
    byte[] array = in.array;
    int at = in.from;
    int end = in.to;
    if (end - at < 6 || array[at++] != '*') {
      return null;
    }
    int count = 0;
    for (int i = 0; i < 3 && array[at] >= '0' && array[at] <= '9'; i++) {
      count = count * 10 + array[at++] - '0';
    }
    if (count == 0
        || count > end - at
        || !isLineEnd(array, at)
        || (count > UNAUTHENTICATED_ARGUMENTS && isUnauthenticated.getAsBoolean())) {
      return null;
    }
    at += 2;
    int longest = Math.min(longestBulk.getAsInt(), UNAUTHENTICATED_BULK);
    Bytes[] taken = new Bytes[count];
    long bytes = 0;
    for (int i = 0; i < count; i++) {
      if (at == end || array[at++] != '$') {
        return null;
      }
      int digits = at;
      int length = 0;
      while (at < end && at - digits < USUAL_DIGITS && array[at] >= '0' && array[at] <= '9') {
        length = length * 10 + array[at++] - '0';
      }
      if (at == digits
          || length > longest
          || end - at < length + 4
          || !isLineEnd(array, at)
          || !isLineEnd(array, at + 2 + length)) {
        return null;
      }
      taken[i] =
          i == 0 ? name(array, at + 2, length) : Bytes.copyOf(array, at + 2, at + 2 + length);
      at += length + 4;
      bytes += length;
    }
    if (bytes > longestRequest) {
      return null;
    }
    in.from = at;
    return WireRequest.of(List.of(taken), bytes);
  }

  /** A repeated command shares its name, whose hash is known by then. */
  private Bytes name(byte[] array, int from, int length) {
    boolean same = length == lastName.length();
    for (int i = 0; same && i < length; i++) {
      same = array[from + i] == lastName.at(i);
    }
    Bytes name = same ? lastName : Bytes.copyOf(array, from, from + length);
    if (!same && length <= MAX_SHARED_NAME) {
      lastName = name;
    }
    return name;
  }

  /** Whether no part of the next request has been parsed. */
  boolean isBetweenRequests() {
    return missing == 0 && searched == 0;
  }

  /** Whether {@link #skip} has a request to drop. */
  boolean isInArray() {
    return missing > 0;
  }

  static boolean isLineEnd(byte[] array, int at) {
    return array[at] == '\r' && array[at + 1] == '\n';
  }

  /** Takes a request of any form piece by piece, as its bytes arrive. */
  private @Nullable WireRequest takePiecewise(InputBuffer in) throws ProtocolException {
    while (true) {
      if (missing == 0) {
        if (!begin(in)) {
          return null;
        }
      } else if (!argument(in)) {
        return null;
      }
      if (missing == 0 && (error != null || !arguments.isEmpty())) {
        WireRequest request =
            error == null ? new WireRequest(arguments) : WireRequest.skipped(error);
        error = null;
        arguments = List.of();
        weight = 0;
        return request;
      }
    }
  }

  /** The memory of the arguments of an incomplete request. */
  long parsed() {
    long arrived = bulk == NONE ? weight : weight - bulk + gathered;
    return error != null ? 0 : arrived + overhead();
  }

  /** The array of a large argument. It may be far larger than what {@link #parsed} has of it. */
  int reserved() {
    return large.length / 2 > gathered ? large.length : 0;
  }

  /** Like {@link #parsed}, with the whole announced length of the current argument. */
  long announced() {
    return error != null ? 0 : weight + overhead();
  }

  /** That of a few arguments is left out, so that {@code CLIENT LIST} shows what Redis shows. */
  private long overhead() {
    return (long) ARGUMENT_BYTES * Math.max(0, arguments.size() - USUAL_ARGUMENTS);
  }

  /** Reads the start of a request; false if it needs more input. */
  private boolean begin(InputBuffer in) throws ProtocolException {
    if (in.isEmpty()) {
      return false;
    }
    if (in.array[in.from] == TLS) {
      throw new ProtocolException("this port does not support TLS");
    }
    if (in.array[in.from] != '*') {
      int end = endOfLine(in, "too big inline request");
      if (end == NONE) {
        return false;
      }
      arguments = InlineArguments.of(in.take(withoutReturn(in, end) - in.from));
      in.from = end + 1;
      if (isHttp(arguments)) {
        throw new ProtocolException("this port does not support HTTP");
      }
      return true;
    }
    int end = endOfLine(in, "too big mbulk count string");
    if (end == NONE) {
      return false;
    }
    long count = number(in.array, in.from + 1, withoutReturn(in, end));
    in.from = end + 1;
    if (count > Integer.MAX_VALUE || count == Long.MIN_VALUE) {
      throw new ProtocolException("invalid multibulk length");
    }
    if (count > UNAUTHENTICATED_ARGUMENTS && isUnauthenticated.getAsBoolean()) {
      throw new ProtocolException("unauthenticated multibulk length");
    }
    missing = (int) Math.max(count, 0);
    arguments = new ArrayList<>(Math.min(missing, USUAL_ARGUMENTS));
    long max = Math.max(FEW_ARGUMENTS, longestRequest / ARGUMENT_BYTES);
    if (count > max) {
      skip(
          "ERR the request of %d arguments is over the limit of %d (memdi.limits.message)"
              .formatted(count, max));
    }
    return true;
  }

  /** Drops the current request, and its further bytes as they arrive. */
  void skip(String why) {
    error = why;
    arguments = List.of();
    bulk -= gathered;
    gathered = 0;
    large = NO_BYTES;
  }

  private void checkLimits(long length) {
    weight += length;
    if (length > longestBulk.getAsInt()) {
      skip(
          "ERR the argument of %d bytes is over the limit of %d (memdi.limits.value)"
              .formatted(length, longestBulk.getAsInt()));
    } else if (weight > longestRequest) {
      skip(
          "ERR the request is over the limit of %d bytes (memdi.limits.message)"
              .formatted(longestRequest));
    }
  }

  private boolean argument(InputBuffer in) throws ProtocolException {
    if (bulk == NONE) {
      if (in.isEmpty()) {
        return false;
      }
      byte first = in.array[in.from];
      if (first != '$') {
        throw new ProtocolException("expected '$', got '" + printable((char) (first & 0xFF)) + "'");
      }
      int end = endOfLine(in, "too big bulk count string");
      if (end == NONE) {
        return false;
      }
      long length = number(in.array, in.from + 1, withoutReturn(in, end));
      in.from = end + 1;
      if (length < 0 || length > MAX_BULK_IN_REDIS) {
        throw new ProtocolException("invalid bulk length");
      }
      if (length > UNAUTHENTICATED_BULK && isUnauthenticated.getAsBoolean()) {
        throw new ProtocolException("unauthenticated bulk length");
      }
      if (error == null) {
        checkLimits(length);
      }
      bulk = (int) length;
    }
    if (error != null) {
      int dropped = Math.min(bulk, in.length());
      in.from += dropped;
      bulk -= dropped;
    } else if (bulk > LARGE_ARGUMENT) {
      in.from += gather(Unpooled.wrappedBuffer(in.array, in.from, in.length()));
    }
    if (in.length() < bulk - gathered + 2L) {
      return false;
    }
    byte[] argument = gathered > 0 ? large : in.take(bulk);
    longestGathered = Math.max(longestGathered, gathered);
    large = NO_BYTES;
    gathered = 0;
    if (in.array[in.from] != '\r' || in.array[in.from + 1] != '\n') {
      throw new ProtocolException("a bulk string is longer than announced");
    }
    in.from += 2;
    if (error == null) {
      arguments.add(Bytes.wrap(argument));
    }
    bulk = NONE;
    missing--;
    return true;
  }

  /**
   * Moves the next bytes of {@code more} into a large argument, or else a few of them into {@code
   * in}, to find the start of the next one. So these arguments are copied only once. Returns false
   * if none is expected, and all of {@code more} belongs into {@code in}.
   */
  boolean feed(ByteBuf more, InputBuffer in) {
    if (bulk > LARGE_ARGUMENT && error == null && in.isEmpty()) {
      var _ = gather(more);
    }
    if (step > LAST_STEP) {
      return false;
    }
    in.append(more.readSlice(Math.min(step, more.readableBytes())));
    step *= 2;
    return true;
  }

  /**
   * Returns the number of bytes that it has taken. The array has the argument's length at last. It
   * is at most twice as large as what has arrived, or as an earlier argument of this client.
   */
  private int gather(ByteBuf from) {
    int more = Math.min(bulk - gathered, from.readableBytes());
    if (gathered + more > large.length) {
      boolean isUsual = bulk <= MAX_AHEAD && bulk / 2 <= longestGathered && hasRoom.test(bulk);
      int capacity = bulk;
      while (!isUsual && capacity / 2 >= gathered + more) {
        capacity /= 2;
      }
      large = Arrays.copyOf(large, capacity);
    }
    from.readBytes(large, gathered, more);
    gathered += more;
    step = more > 0 ? FIRST_STEP : step;
    return more;
  }

  /** The position of the next line feed; {@link #NONE} if it has not arrived. */
  private int endOfLine(InputBuffer in, String tooLong) throws ProtocolException {
    byte[] array = in.array;
    int until = Math.min(in.to, in.from + MAX_LINE);
    for (int at = in.from + searched; at < until; at++) {
      if (array[at] == '\n') {
        searched = 0;
        return at;
      }
    }
    if (until - in.from == MAX_LINE) {
      throw new ProtocolException(tooLong);
    }
    searched = until - in.from;
    return NONE;
  }

  /** The end of a line's text, without a carriage return before the line feed. */
  private static int withoutReturn(InputBuffer in, int end) {
    return end > in.from && in.array[end - 1] == '\r' ? end - 1 : end;
  }

  /** Parses the number between two positions; {@link Long#MIN_VALUE} if it is invalid. */
  private static long number(byte[] array, int from, int end) {
    boolean negative = from < end && array[from] == '-';
    int at = negative ? from + 1 : from;
    if (at >= end || end - at > 18) {
      return Long.MIN_VALUE;
    }
    long number = 0;
    for (; at < end; at++) {
      int digit = array[at] - '0';
      if (digit < 0 || digit > 9) {
        return Long.MIN_VALUE;
      }
      number = number * 10 + digit;
    }
    return negative ? -number : number;
  }

  private static String printable(char c) {
    return c > ' ' && c < 0x7f ? String.valueOf(c) : "\\x%02x".formatted((int) c);
  }

  /**
   * Whether these are the arguments of an HTTP request line or of a {@code Host} header. Any web
   * page can make its reader's browser send a request to this port, with commands in its body.
   */
  private static boolean isHttp(List<Bytes> arguments) {
    if (arguments.isEmpty()) {
      return false;
    }
    String first = Arguments.lower(arguments.getFirst());
    return first.equals("post")
        || first.equals("host:")
        || (HTTP_METHODS.contains(first)
            && arguments.size() == 3
            && Arguments.latin1(arguments.getLast()).startsWith("HTTP/"));
  }
}
