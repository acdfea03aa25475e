package dev.memdi.leaderless.wire;

import dev.memdi.api.codec.ByteWriter;
import dev.memdi.leaderless.core.version.CounterEntry;
import dev.memdi.leaderless.core.version.Header;
import dev.memdi.leaderless.core.version.Version;
import java.util.List;

/**
 * Encodes the versions of one key after the other. Those that follow each other mostly have the
 * same writer and nearly the same stamp, so these take few bytes.
 *
 * <pre>
 *   flags | writer 8 bytes, unless SAME_WRITER | count | stamp less the one before
 *     | deadline, if EXPIRES | value, share or header
 * </pre>
 */
final class VersionsWriter {
  static final int VALUE = 0;
  static final int COUNTER = 1;
  static final int HEADER = 2;

  /** The bits that say which of these it is. */
  static final int CONTENT = 3;

  static final int EXPIRES = 4;
  static final int SAME_WRITER = 8;

  private final ByteWriter out;
  private long writer;
  private long stamp;

  VersionsWriter(ByteWriter out) {
    this.out = out;
  }

  void write(List<Version> versions) {
    out.putVarint(versions.size());
    for (Version version : versions) {
      write(version);
    }
  }

  private void write(Version version) {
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
      case COUNTER -> write(version.counter().orElseThrow());
      case HEADER -> write(version.header().orElseThrow());
      default -> out.putBytes(version.value());
    }
  }

  private void write(Header header) {
    out.putByte(header.type().code());
    out.putSigned(header.timedAt());
  }

  private void write(CounterEntry counter) {
    out.putVarint(counter.start());
    out.putSigned(counter.sum());
    out.putSigned(counter.timedAt());
    out.putVarint(counter.cancelledAt());
    if (counter.cancelledAt() > 0) {
      out.putSigned(counter.cancelled());
      DotSetCodec.write(counter.cancelledBy().orElseThrow(), out);
    }
  }
}
