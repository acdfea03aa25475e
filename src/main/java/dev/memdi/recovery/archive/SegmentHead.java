package dev.memdi.recovery.archive;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.recovery.archive.feed.LogCursor;
import dev.memdi.recovery.archive.feed.RestorePoint;
import java.util.Collections;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The first record of a segment. It repeats the latest point, so that a search by time reads only a
 * few heads, and an archiver that starts reads only one.
 *
 * @param settings the parameters to create the keyspace with
 * @param chain the number of the first segment of its chain
 * @param from where its entries begin
 * @param to where they end, which may be after its point
 * @param latest the last point of the chain, up to this segment
 * @param base the ID of the base that was begun at this segment's point, if any
 */
public record SegmentHead(
    String keyspace,
    SortedMap<String, String> settings,
    long number,
    long chain,
    LogCursor from,
    LogCursor to,
    Point latest,
    OptionalLong base) {

  /**
   * A restore point in an archive.
   *
   * @param segment the number of the segment that completes it
   * @param count grows by one with each point of a chain
   */
  public record Point(long segment, long count, RestorePoint state) {
    public long millis() {
      return state.millis();
    }
  }

  public SegmentHead {
    settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
  }

  public boolean hasPoint() {
    return latest.segment == number;
  }

  Bytes toBytes() {
    ByteWriter out = new ByteWriter();
    out.putText(keyspace);
    out.putMap(settings, out::putText, out::putText);
    out.putVarint(number);
    out.putVarint(chain);
    from.write(out);
    to.write(out);
    out.putVarint(latest.segment);
    out.putVarint(latest.count);
    latest.state.write(out);
    out.putBoolean(base.isPresent());
    base.ifPresent(out::putLong);
    return out.toBytes();
  }

  static SegmentHead of(Bytes bytes) {
    ByteReader in = new ByteReader(bytes);
    var head =
        new SegmentHead(
            in.takeText(),
            in.takeMap("settings", new TreeMap<>(), in::takeText, in::takeText),
            in.takeVarint(),
            in.takeVarint(),
            LogCursor.read(in),
            LogCursor.read(in),
            new Point(in.takeVarint(), in.takeVarint(), RestorePoint.read(in)),
            in.takeBoolean() ? OptionalLong.of(in.takeLong()) : OptionalLong.empty());
    in.expectEnd();
    return head;
  }
}
