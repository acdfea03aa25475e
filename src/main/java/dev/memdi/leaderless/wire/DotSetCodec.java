package dev.memdi.leaderless.wire;

import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.DotSet;

/**
 * Encodes sets of writes.
 *
 * <pre>
 *   number of runs | { writer 8 bytes | first | length - 1 }*
 * </pre>
 */
public final class DotSetCodec {
  private DotSetCodec() {}

  public static void write(DotSet dots, ByteWriter out) {
    long[] runs = {0};
    dots.forEachRun((writer, first, last) -> runs[0]++);
    out.putVarint(runs[0]);
    dots.forEachRun((writer, first, last) -> {
      out.putLong(writer);
      out.putVarint(first);
      out.putVarint(last - first);
    });
  }

  public static DotSet read(ByteReader in) {
    int runs = in.takeCount("runs");
    return runs == 0 ? DotSet.NONE : read(runs, in);
  }

  /** Joins halves: one run after the other would take much longer. */
  private static DotSet read(int runs, ByteReader in) {
    if (runs > 1) {
      DotSet half = read(runs / 2, in);
      return half.union(read(runs - runs / 2, in));
    }
    Dot first = readDot(in);
    long length = in.takeUpTo(Long.MAX_VALUE - first.count(), "a run");
    return DotSet.ofRun(first.writer(), first.count(), first.count() + length);
  }

  public static void write(Dot dot, ByteWriter out) {
    out.putLong(dot.writer());
    out.putVarint(dot.count());
  }

  public static Dot readDot(ByteReader in) {
    return readDot(in.takeLong(), in);
  }

  static Dot readDot(long writer, ByteReader in) {
    long count = in.takeUpTo(Long.MAX_VALUE, "a count");
    if (count < 1) {
      throw new MalformedBytesException("a write with the count 0");
    }
    return new Dot(writer, count);
  }
}
