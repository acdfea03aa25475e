package dev.memdi.edge.resp.protocol;

import dev.memdi.api.Bytes;
import dev.memdi.api.PackedReplies;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.SizeEstimate;
import dev.memdi.edge.output.PacedOutput;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.util.concurrent.FastThreadLocal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Encodes replies in version 2 or 3 of the protocol. Large replies become a list of pieces, which
 * refers to large values and does not copy them. After some MB, the rest of an aggregate is encoded
 * only as the client reads.
 */
public final class ReplyWriter {
  private static final int SMALL = 256;
  private static final byte[] OK = {'+', 'O', 'K', '\r', '\n'};
  private static final byte[] TEXT = {'t', 'x', 't'};

  /** The array grows up to this size. Then its content becomes a piece. */
  private static final int PIECE = 64 << 10;

  private static final int LARGE_VALUE = 16 << 10;

  /** A message that has to wait shares values of this size with the other subscribers. */
  private static final int SHARED_VALUE = 512;

  /** No more is encoded in one go, since that blocks the thread and takes memory. */
  private static final int MAX_AT_ONCE = 4 << 20;

  private static final int FEW_ITEMS = 8;
  private static final ByteBufAllocator ON_HEAP = new UnpooledByteBufAllocator(false, true);
  private static final byte[] NONE = {};

  /** The array of the thread's last batch, which is still in the processor's cache. */
  private static final FastThreadLocal<byte[]> SPARE = new FastThreadLocal<>();

  /** An aggregate whose items from {@code next} on are not written yet. */
  private static final class OpenAggregate {
    final List<ReplyValue> items;
    final boolean nested;
    int next;

    OpenAggregate(List<ReplyValue> items, boolean nested, int next) {
      this.items = items;
      this.nested = nested;
      this.next = next;
    }
  }

  private record Rest(ReplyWriter out, Deque<OpenAggregate> open, long sizeEstimate)
      implements PacedOutput.Source {
    @Override
    public @Nullable ByteBuf next() {
      while (!open.isEmpty() && out.pieces == null) {
        OpenAggregate inner = open.element();
        if (inner.next == inner.items.size()) {
          open.pop();
        } else {
          inner.next += out.items(inner.items, inner.next, inner.nested);
        }
      }
      if (open.isEmpty() && out.length > 0) {
        out.endPiece();
      }
      List<Object> done = out.pieces;
      out.pieces = null;
      return done == null ? null : Unpooled.wrappedBuffer(done.toArray(new byte[0][]));
    }
  }

  private @Nullable Deque<OpenAggregate> open; // in the writer of a Rest
  private long copied; // into the pieces
  private byte[] array = NONE;
  private boolean borrows; // the spare array
  private int length;
  private @Nullable List<Object> pieces; // they come before the array
  private long inPieces;
  private int largeValue = LARGE_VALUE;
  private int version;
  private @Nullable ErrorCounts errors;

  public ReplyWriter(int version) {
    this.version = version;
  }

  /** A writer that borrows its thread's array from its first byte until {@link #moveTo}. */
  public static ReplyWriter ofBatch(int version) {
    ReplyWriter out = new ReplyWriter(version);
    out.borrows = true;
    return out;
  }

  /** Counts the errors that are written from now on. */
  public ReplyWriter counting(ErrorCounts counts) {
    errors = counts;
    return this;
  }

  /** The number of bytes written; an estimate above some MB. */
  public int length() {
    return (int) Math.min(inPieces + length, Integer.MAX_VALUE);
  }

  /** Writes one reply or message to a connection, without a flush. */
  public static void write(Reply reply, int version, ChannelHandlerContext context) {
    ReplyWriter out = new ReplyWriter(version);
    out.largeValue = context.channel().isWritable() ? LARGE_VALUE : SHARED_VALUE;
    reply.write(out);
    out.moveTo(context);
  }

  /** A copy of all that was written. */
  public ByteBuf toBuffer(ByteBufAllocator alloc) {
    ByteBuf all = alloc.buffer(length());
    if (pieces != null) {
      for (Object piece : pieces) {
        if (piece instanceof Rest rest) {
          for (ByteBuf next = rest.next(); next != null; next = rest.next()) {
            all.writeBytes(next);
          }
        } else {
          all.writeBytes((byte[]) piece);
        }
      }
    }
    return all.writeBytes(array, 0, length);
  }

  /** What was written, as a reply for the same version. Many small values take less heap so. */
  public Reply toReply() {
    byte[] bytes = ByteBufUtil.getBytes(toBuffer(ON_HEAP));
    return out -> out.put(bytes);
  }

  /** Empties this writer into a connection that has a {@code PacedOutput}. */
  public void moveTo(ChannelHandlerContext context) {
    moveTo(context, context.voidPromise());
  }

  /** Like {@link #moveTo(ChannelHandlerContext)}. The promise is that of the last byte. */
  public void moveTo(ChannelHandlerContext context, ChannelPromise written) {
    if (pieces != null) {
      for (Object piece : pieces) {
        var _ = context.write(piece, context.voidPromise());
      }
      pieces = null;
      inPieces = 0;
      copied = 0;
    }
    var _ = context.write(toBuffer(context.alloc()), written);
    length = 0;
    if (borrows && array.length > 0) {
      SPARE.set(array);
      array = NONE;
    }
  }

  /** Changes the protocol version for all later replies. */
  public void setVersion(int other) {
    version = other;
  }

  public void ok() {
    put(OK);
  }

  void simple(String line) {
    line('+', oneLine(line));
  }

  public void error(String line) {
    if (errors != null) {
      errors.count(line);
    }
    line('-', oneLine(line));
  }

  public void integer(long number) {
    line(':', number);
  }

  public void bulk(Bytes bytes) {
    int size = bytes.length();
    if (size >= largeValue) {
      line('$', size);
      put(bytes.array());
      end();
    } else {
      makeSpace(size + PackedReplies.FRAME);
      length = PackedReplies.putBulk(bytes.array(), 0, size, array, length);
    }
  }

  /** Writes the reply of a command on keys. */
  public void value(ReplyValue value) {
    switch (value) {
      case ReplyValue.Bulk(Bytes bytes) -> bulk(bytes);
      case ReplyValue.Int(long number) -> integer(number);
      case ReplyValue.Simple(String line) -> simple(line);
      case ReplyValue.Null(boolean ofArray) when ofArray -> nullArray();
      case ReplyValue.Null _ -> nullValue();
      case ReplyValue.Real(Bytes text) when version == 3 -> line(',', text.array());
      case ReplyValue.Real(Bytes text) -> bulk(text);
      case ReplyValue.Failure(String line) -> error(line);
      case ReplyValue.Bool(boolean flag) when version == 3 -> line('#', flag ? "t" : "f");
      case ReplyValue.Bool(boolean flag) -> integer(flag ? 1 : 0);
      case ReplyValue.BigNumber(Bytes digits) when version == 3 ->
          line('(', oneLine(digits.utf8()));
      case ReplyValue.BigNumber(Bytes digits) -> bulk(digits);
      case ReplyValue.Verbatim(Bytes format, Bytes text) -> verbatim(format.array(), text.array());
      case ReplyValue.Blocked blocked -> value(blocked.otherwise());
      case ReplyValue.Aggregate(ReplyValue.Shape shape, List<ReplyValue> items) ->
          aggregate(shape, items);
    }
  }

  private void aggregate(ReplyValue.Shape shape, List<ReplyValue> items) {
    boolean nested =
        shape == (version == 3 ? ReplyValue.Shape.PAIRS : ReplyValue.Shape.MAP_OF_PAIRS);
    if (nested) {
      array(items.size() / 2);
    } else {
      switch (shape) {
        case ARRAY, PAIRS -> array(items.size());
        case SET -> set(items.size());
        case MAP, MAP_OF_PAIRS -> map(items.size() / 2);
      }
    }
    if (open != null) {
      open.push(new OpenAggregate(items, nested, 0));
      return;
    }
    for (int i = 0; i < items.size(); i += items(items, i, nested)) {
      if (copied > MAX_AT_ONCE && items.size() - i > FEW_ITEMS) {
        defer(new OpenAggregate(items, nested, i));
        return;
      }
    }
  }

  /** Writes one item, or the block that it begins. Returns the number of items. */
  private int items(List<ReplyValue> items, int i, boolean nested) {
    byte[] block = !nested && items instanceof PackedReplies all ? all.blockAt(i, version) : null;
    if (block != null) {
      put(block);
      return Math.min(PackedReplies.BLOCK, items.size() - i);
    }
    if (nested && i % 2 == 0) {
      array(2);
    }
    ReplyValue item = items.get(i);
    if (item instanceof ReplyValue.Bulk(Bytes bytes)) { // the switch is too large to be inlined
      bulk(bytes);
    } else if (item instanceof ReplyValue.Aggregate(var shape, var inner)) {
      aggregate(shape, inner);
    } else {
      value(item);
    }
    return 1;
  }

  private void defer(OpenAggregate rest) {
    long size = 0;
    for (int i = rest.next; i < rest.items.size(); i++) {
      size += SizeEstimate.of(rest.items.get(i));
    }
    ReplyWriter later = new ReplyWriter(version);
    later.errors = errors;
    later.open = new ArrayDeque<>(List.of(rest));
    endPiece();
    addPiece(new Rest(later, later.open, size), size);
  }

  void nullValue() {
    if (version == 3) {
      line('_', "");
    } else {
      line('$', "-1");
    }
  }

  void nullArray() {
    if (version == 3) {
      line('_', "");
    } else {
      line('*', "-1");
    }
  }

  /** Starts an array; {@code size} replies must follow. */
  void array(int size) {
    line('*', size);
  }

  /** Starts a set; {@code size} replies must follow. */
  void set(int size) {
    line(version == 3 ? '~' : '*', size);
  }

  /** Starts a map; twice {@code size} replies must follow. */
  public void map(int size) {
    if (version == 3) {
      line('%', size);
    } else {
      array(2 * size);
    }
  }

  /** Starts a push message; {@code size} replies must follow. */
  public void push(int size) {
    line(version == 3 ? '>' : '*', size);
  }

  void verbatim(String text) {
    verbatim(TEXT, text.getBytes(StandardCharsets.UTF_8));
  }

  private void verbatim(byte[] format, byte[] bytes) {
    if (version == 3) {
      line('=', format.length + 1L + bytes.length);
      put(format);
      put(new byte[] {':'});
      put(bytes);
      end();
    } else {
      bulk(Bytes.wrap(bytes));
    }
  }

  private void line(char kind, String rest) {
    line(kind, rest.getBytes(StandardCharsets.UTF_8));
  }

  private void line(char kind, byte[] rest) {
    makeSpace(1);
    array[length++] = (byte) kind;
    put(rest);
    end();
  }

  private void line(char kind, long number) {
    makeSpace(PackedReplies.FRAME);
    array[length] = (byte) kind;
    length = PackedReplies.putNumber(number, array, length + 1);
  }

  private void put(byte[] bytes) {
    if (bytes.length >= largeValue) {
      endPiece();
      addPiece(bytes, bytes.length);
      return;
    }
    makeSpace(bytes.length);
    System.arraycopy(bytes, 0, array, length, bytes.length);
    length += bytes.length;
  }

  private void end() {
    makeSpace(2);
    array[length++] = '\r';
    array[length++] = '\n';
  }

  private void makeSpace(int more) {
    if (more > array.length - length) {
      grow(more);
    }
  }

  private void grow(int more) {
    if (borrows && array.length == 0) {
      array = Objects.requireNonNullElse(SPARE.get(), NONE);
      SPARE.set(NONE);
    }
    if (length + more > PIECE) {
      endPiece();
    }
    if (more > array.length - length) {
      array = Arrays.copyOf(array, Math.clamp(2L * (length + more), SMALL, PIECE));
    }
  }

  private void endPiece() {
    addPiece(Arrays.copyOf(array, length), length);
    copied += length;
    length = 0;
  }

  private void addPiece(Object piece, long size) {
    pieces = pieces == null ? new ArrayList<>() : pieces;
    pieces.add(piece);
    inPieces += size;
  }

  /**
   * Replaces line breaks: an error may contain input of the client, which must not end it early.
   */
  private static String oneLine(String text) {
    return text.indexOf('\r') < 0 && text.indexOf('\n') < 0
        ? text
        : text.replace('\r', ' ').replace('\n', ' ');
  }
}
