package dev.memdi.rdb;

import dev.memdi.api.Bytes;
import dev.memdi.api.jdk.IoConsumer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the pieces of one key, in the oldest encoding that holds them. The code and the number of
 * elements come first in the format, so the elements wait in a buffer until all are known.
 */
public final class ValueWriter {
  private static final int EMPTY = -1;

  private final RdbOutput body;
  private final RdbOutput groups;
  private final boolean forValkey;
  private int code = EMPTY;
  private long count;
  private long earliestExpiry = Long.MAX_VALUE;
  private @Nullable StreamWriter stream;
  private @Nullable ModuleType moduleType;

  ValueWriter(RdbOutput body, RdbOutput groups, boolean forValkey) {
    this.body = body;
    this.groups = groups;
    this.forValkey = forValkey;
    body.clear();
    groups.clear();
  }

  /** Redis refuses a value that has a member or a field twice. */
  void add(Piece piece) throws IOException {
    switch (piece) {
      case Piece.Text text -> {
        count(Codes.STRING, text.bytes().length());
        body.put(text.bytes().array());
      }
      case Piece.ModuleValue(var type, var bytes) -> {
        moduleType = type;
        count(Codes.MODULE, bytes.length());
        body.put(bytes.array());
      }
      case Piece.Items(var values) -> strings(Codes.LIST, values);
      case Piece.Members(var members) -> strings(Codes.SET, members);
      case Piece.Scores(var scores) -> {
        for (Piece.Score each : scores) {
          count(Codes.ZSET, 1);
          body.string(each.member());
          body.littleEndian(Double.doubleToLongBits(each.score()), 8);
        }
      }
      case Piece.Fields(var fields) -> {
        for (Piece.Field field : fields) {
          count(Codes.HASH, 1);
          body.number(field.expiresAt() + 1);
          body.string(field.name());
          body.string(field.value());
          if (field.expiresAt() != RdbKey.NEVER) {
            earliestExpiry = Math.min(earliestExpiry, field.expiresAt());
          }
        }
      }
      default -> {
        stream = stream == null ? new StreamWriter(body, groups, forValkey) : stream;
        stream.add(piece);
      }
    }
  }

  /**
   * What {@code DUMP} returns for the pieces of a key, which the source need not keep. {@code
   * allocations} gets the bytes of buffers before they are allocated, and may throw.
   */
  public static Bytes payload(Consumer<Consumer<Piece>> source, LongConsumer allocations) {
    return inMemory(
        allocations,
        out -> {
          ValueWriter value =
              new ValueWriter(
                  new RdbOutput(null, allocations), new RdbOutput(null, allocations), false);
          source.accept(piece -> {
            try {
              value.add(piece);
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
          out.put(value.code());
          value.writeTo(out);
          out.littleEndian(value.version(), 2);
        });
  }

  /** What {@code FUNCTION DUMP} returns for the code of libraries. */
  public static Bytes payloadOfLibraries(List<Bytes> libraries) {
    return inMemory(
        _ -> {},
        out -> {
          for (Bytes library : libraries) {
            out.put(Codes.LIBRARY);
            out.string(library);
          }
          out.littleEndian(Codes.REDIS_7_0, 2);
        });
  }

  private static Bytes inMemory(LongConsumer allocations, IoConsumer<RdbOutput> contents) {
    try (RdbOutput out = new RdbOutput(null, allocations)) {
      contents.accept(out);
      out.putChecksum();
      return Bytes.wrap(out.contents().readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  boolean isEmpty() {
    return code() == EMPTY;
  }

  int code() {
    if (earliestExpiry != Long.MAX_VALUE) {
      return forValkey ? Codes.VALKEY_HASH_TTLS : Codes.HASH_TTLS;
    }
    return stream == null ? code : stream.code();
  }

  /** The first version of the format with this value's encoding, from that of Redis 6 on. */
  int version() {
    return switch (code()) {
      case Codes.VALKEY_HASH_TTLS -> Codes.VALKEY_9;
      case Codes.HASH_TTLS -> Codes.REDIS_7_4;
      case Codes.STREAM_COUNTERS -> Codes.REDIS_7_0;
      default -> Codes.REDIS_6;
    };
  }

  void writeTo(RdbOutput out) throws IOException {
    if (stream != null) {
      stream.writeTo(out);
    } else if (moduleType != null) {
      out.number(moduleType.id);
      out.put(ModuleType.STRING_TAG);
      out.number(count);
      out.put(body);
      out.put(ModuleType.END_TAG);
    } else if (code == Codes.HASH) {
      writeFields(out, code());
    } else {
      out.number(count);
      out.put(body);
    }
  }

  private void writeFields(RdbOutput out, int encoding) throws IOException {
    if (encoding == Codes.HASH_TTLS) {
      out.littleEndian(earliestExpiry, 8);
    }
    out.number(count);
    RdbInput fields = new RdbInput(body.contents(), body.size());
    while (fields.left() > 0) {
      long expiresAt = fields.number() - 1;
      if (encoding == Codes.HASH_TTLS) {
        out.number(expiresAt == RdbKey.NEVER ? 0 : expiresAt - earliestExpiry + 1);
      }
      out.string(fields);
      out.string(fields);
      if (encoding == Codes.VALKEY_HASH_TTLS) {
        out.littleEndian(expiresAt, 8);
      }
    }
  }

  private void strings(int encoding, Iterable<Bytes> strings) throws IOException {
    for (Bytes string : strings) {
      count(encoding, 1);
      body.string(string);
    }
  }

  private void count(int encoding, long more) {
    code = encoding;
    count += more;
  }
}
