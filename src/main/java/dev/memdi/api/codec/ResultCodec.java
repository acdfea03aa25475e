package dev.memdi.api.codec;

import dev.memdi.api.Bytes;
import dev.memdi.api.Context;
import dev.memdi.api.Element;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Encodes and decodes results as a tag and fields. */
public final class ResultCodec {
  private static final int FOUND = 1;
  private static final int MISSING = 2;
  private static final int WRITTEN = 3;
  private static final int DELETED = 4;
  private static final int UPDATED = 5;
  private static final int MANY = 6;
  private static final int PAGE = 7;
  private static final int COUNTED = 8;
  private static final int FAILED = 9;
  private static final int ELEMENTS = 10;
  private static final int VERSIONS = 11;
  private static final int REPLIED = 12;

  /** Valid results have at most two levels. The limit protects the stack from malformed bytes. */
  private static final int DEEPEST = 8;

  private ResultCodec() {}

  /** Reads only the number of entries of a {@link Result.Page}. */
  static int readPageSize(ByteReader in) {
    if (in.takeByte() != PAGE) {
      throw new MalformedBytesException("expected a page");
    }
    var ignored = in.takeBoolean();
    return in.takeCount("entries");
  }

  public static void write(Result result, ByteWriter out) {
    write(result, out, DEEPEST);
  }

  public static Result read(ByteReader in) {
    return read(in, DEEPEST);
  }

  private static void write(Result result, ByteWriter out, int depth) {
    if (depth == 0) {
      throw new IllegalArgumentException("results are nested more than " + DEEPEST + " deep");
    }
    switch (result) {
      case Result.Found(Bytes value, Revision revision, Optional<Duration> ttl) -> {
        out.putByte(FOUND);
        out.putBytes(value);
        out.putVarint(revision.index());
        putTtl(ttl, out);
      }
      case Result.Missing() -> out.putByte(MISSING);
      case Result.Written(Revision revision, boolean created) -> {
        out.putByte(WRITTEN);
        out.putVarint(revision.index());
        out.putBoolean(created);
      }
      case Result.Deleted(Revision revision, boolean existed) -> {
        out.putByte(DELETED);
        out.putVarint(revision.index());
        out.putBoolean(existed);
      }
      case Result.Updated(Bytes value, Revision revision) -> {
        out.putByte(UPDATED);
        out.putBytes(value);
        out.putVarint(revision.index());
      }
      case Result.Many(List<Result> results) -> {
        out.putByte(MANY);
        out.putVarint(results.size());
        for (Result part : results) {
          write(part, out, depth - 1);
        }
      }
      case Result.Page(List<Result.Entry> entries, boolean more) -> {
        out.putByte(PAGE);
        out.putBoolean(more);
        out.putList(entries, entry -> putEntry(entry, out));
      }
      case Result.Elements(List<Element> elements, boolean more) -> {
        out.putByte(ELEMENTS);
        out.putBoolean(more);
        ElementCodec.putElements(elements, out);
      }
      case Result.Counted(long keys) -> out.tag(COUNTED).putVarint(keys);
      case Result.Versions(List<Result.Found> versions, Context context) -> {
        out.putByte(VERSIONS);
        out.putList(versions, version -> write(version, out, depth - 1));
        out.putBytes(context.bytes());
      }
      case Result.Replied(ReplyValue value) -> {
        out.putByte(REPLIED);
        CallCodec.writeReply(value, out);
      }
      case Result.Failed(Refusal refusal) -> {
        out.putByte(FAILED);
        RefusalCodec.write(refusal, out);
      }
    }
  }

  private static Result read(ByteReader in, int depth) {
    if (depth == 0) {
      throw new MalformedBytesException("results are nested more than " + DEEPEST + " deep");
    }
    int tag = in.takeByte();
    return switch (tag) {
      case FOUND -> new Result.Found(in.takeBytes(), in.takeRevision(), takeTtl(in));
      case MISSING -> new Result.Missing();
      case WRITTEN -> new Result.Written(in.takeRevision(), in.takeBoolean());
      case DELETED -> new Result.Deleted(in.takeRevision(), in.takeBoolean());
      case UPDATED -> new Result.Updated(in.takeBytes(), in.takeRevision());
      case MANY -> {
        int count = in.takeCount("results");
        List<Result> results = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
          results.add(read(in, depth - 1));
        }
        yield new Result.Many(results);
      }
      case PAGE -> {
        boolean more = in.takeBoolean();
        yield new Result.Page(in.takeList("entries", () -> takeEntry(in)), more);
      }
      case COUNTED -> new Result.Counted(in.takeUpTo(Long.MAX_VALUE, "a count"));
      case VERSIONS -> {
        int count = in.takeCount("versions");
        List<Result.Found> versions = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
          if (!(read(in, depth - 1) instanceof Result.Found found)) {
            throw new MalformedBytesException("a version must be a value");
          }
          versions.add(found);
        }
        yield new Result.Versions(versions, new Context(in.takeBytes()));
      }
      case REPLIED -> new Result.Replied(CallCodec.readReply(in));
      case FAILED -> new Result.Failed(RefusalCodec.read(in));
      case ELEMENTS -> {
        boolean more = in.takeBoolean();
        yield new Result.Elements(ElementCodec.takePacked(in), more);
      }
      default -> throw new MalformedBytesException("unknown result tag " + tag);
    };
  }

  private static void putEntry(Result.Entry entry, ByteWriter out) {
    out.putKey(entry.key());
    out.putBytes(entry.value());
    out.putVarint(entry.revision().index());
    putTtl(entry.ttl(), out);
  }

  private static Result.Entry takeEntry(ByteReader in) {
    return new Result.Entry(in.takeKey(), in.takeBytes(), in.takeRevision(), takeTtl(in));
  }

  private static void putTtl(Optional<Duration> ttl, ByteWriter out) {
    out.putOptional(ttl, out::putDuration);
  }

  private static Optional<Duration> takeTtl(ByteReader in) {
    return in.takeBoolean() ? Optional.of(in.takeDuration()) : Optional.empty();
  }
}
