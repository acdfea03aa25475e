package dev.memdi.leaderless.wire;

import dev.memdi.api.CollectionType;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.leaderless.core.version.CounterEntry;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.Header;
import dev.memdi.leaderless.core.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decodes what a {@link VersionsWriter} has written, in the same order. */
final class VersionsReader {
  private static final int FLAGS =
      VersionsWriter.CONTENT | VersionsWriter.EXPIRES | VersionsWriter.SAME_WRITER;

  private final ByteReader in;
  private long writer;
  private long stamp;

  VersionsReader(ByteReader in) {
    this.in = in;
  }

  List<Version> read() {
    int count = in.takeCount("versions");
    List<Version> versions = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      versions.add(readVersion());
    }
    return versions;
  }

  private Version readVersion() {
    int flags = in.takeByte();
    if ((flags & ~FLAGS) != 0) {
      throw new MalformedBytesException("unknown kind of version");
    }
    writer = (flags & VersionsWriter.SAME_WRITER) == 0 ? in.takeLong() : writer;
    Dot dot = DotSetCodec.readDot(writer, in);
    stamp += in.takeSigned();
    long deadline = (flags & VersionsWriter.EXPIRES) == 0 ? Version.NO_DEADLINE : in.takeSigned();
    return switch (flags & VersionsWriter.CONTENT) {
      case VersionsWriter.VALUE -> new Version(dot, stamp, deadline, in.takeBytes());
      case VersionsWriter.COUNTER -> new Version(dot, stamp, deadline, readCounter());
      case VersionsWriter.HEADER -> new Version(dot, stamp, deadline, readHeader());
      default -> throw new MalformedBytesException("unknown kind of version");
    };
  }

  private Header readHeader() {
    int type = in.takeByte();
    return new Header(
        CollectionType.of(type)
            .orElseThrow(() -> new MalformedBytesException("unknown type of collection: " + type)),
        in.takeSigned());
  }

  private CounterEntry readCounter() {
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
