package dev.memdi.leaderless.wire;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.leaderless.core.version.CounterEntry;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.Header;
import dev.memdi.leaderless.core.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Encodes or decodes the versions of one key after the other. Those that follow each other mostly
 * have the same writer and nearly the same stamp, so these take few bytes.
 *
 * <pre>
 *   flags | writer 8 bytes, unless SAME_WRITER | count | stamp less the one before
 *     | deadline, if EXPIRES | value, counter entry or header
 * </pre>
 */
final class VersionsCodec {
  private static final int VALUE = 0;
  private static final int COUNTER = 1;
  private static final int HEADER = 2;

  /** The bits that select one of these three. */
  private static final int CONTENT = 3;

  private static final int EXPIRES = 4;
  private static final int SAME_WRITER = 8;

  private static final int LONGEST_NUMBER = 20;

  private long writer;
  private long stamp;
  private boolean skipsValues;

  /** Makes it read long values as empty, without a copy. A number may be part of a counter. */
  VersionsCodec withoutValues() {
    skipsValues = true;
    return this;
  }

  void write(List<Version> versions, ByteWriter out) {
    out.putVarint(versions.size());
    for (Version version : versions) {
      write(version, out);
    }
  }

  private void write(Version version, ByteWriter out) {
    int content = version.isCounter() ? COUNTER : version.isHeader() ? HEADER : VALUE;
    boolean expires = version.deadline() != Version.NO_DEADLINE;
    boolean isSame = version.dot().writer() == writer;
    out.putByte(content | (expires ? EXPIRES : 0) | (isSame ? SAME_WRITER : 0));
    if (!isSame) {
      writer = version.dot().writer();
      out.putLong(writer);
    }
    out.putVarint(version.dot().count());
    out.putSigned(version.stamp() - stamp);
    stamp = version.stamp();
    if (expires) {
      out.putSigned(version.deadline());
    }
    switch (content) {
      case COUNTER -> write(version.counter().orElseThrow(), out);
      case HEADER -> write(version.header().orElseThrow(), out);
      default -> out.putBytes(version.value());
    }
  }

  private static void write(Header header, ByteWriter out) {
    out.putByte(header.type().code());
    out.putSigned(header.timedAt());
  }

  private static void write(CounterEntry counter, ByteWriter out) {
    out.putVarint(counter.start());
    out.putSigned(counter.sum());
    out.putSigned(counter.timedAt());
    out.putVarint(counter.cancelledAt());
    if (counter.cancelledAt() > 0) {
      out.putSigned(counter.cancelled());
      DotSetCodec.write(counter.cancelledBy().orElseThrow(), out);
    }
  }

  List<Version> read(ByteReader in) {
    int count = in.takeCount("versions");
    List<Version> versions = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      versions.add(readVersion(in));
    }
    return versions;
  }

  private Version readVersion(ByteReader in) {
    int flags = in.takeByte();
    if ((flags & ~(CONTENT | EXPIRES | SAME_WRITER)) != 0) {
      throw new MalformedBytesException("unknown kind of version");
    }
    writer = (flags & SAME_WRITER) == 0 ? in.takeLong() : writer;
    Dot dot = DotSetCodec.readDot(writer, in);
    stamp += in.takeSigned();
    long deadline = (flags & EXPIRES) == 0 ? Version.NO_DEADLINE : in.takeSigned();
    return switch (flags & CONTENT) {
      case VALUE -> new Version(dot, stamp, deadline, readValue(in));
      case COUNTER -> new Version(dot, stamp, deadline, readCounter(in));
      case HEADER -> new Version(dot, stamp, deadline, readHeader(in));
      default -> throw new MalformedBytesException("unknown kind of version");
    };
  }

  private Bytes readValue(ByteReader in) {
    if (!skipsValues) {
      return in.takeBytes();
    }
    ByteReader value = in.takeReader();
    return value.remaining() <= LONGEST_NUMBER ? value.takeRest() : Bytes.EMPTY;
  }

  private static Header readHeader(ByteReader in) {
    int type = in.takeByte();
    return new Header(
        CollectionType.of(type)
            .orElseThrow(() -> new MalformedBytesException("unknown type of collection: " + type)),
        in.takeSigned());
  }

  private static CounterEntry readCounter(ByteReader in) {
    long start = in.takeUpTo(Long.MAX_VALUE, "a count");
    long sum = in.takeSigned();
    long timedAt = in.takeSigned();
    long cancelledAt = in.takeUpTo(Long.MAX_VALUE, "a count");
    return cancelledAt == 0
        ? new CounterEntry(start, sum, timedAt, 0, 0, Optional.empty())
        : new CounterEntry(
            start,
            sum,
            timedAt,
            in.takeSigned(),
            cancelledAt,
            Optional.of(DotSetCodec.readDot(in)));
  }
}
