package dev.memdi.durable.journal;

import dev.memdi.api.codec.ByteWriter;
import dev.memdi.durable.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The segment that is being written: buffers records and writes them together. */
final class ActiveSegment {
  private static final int GATHERED = 1 << 18;
  private static final byte[] ZEROS = new byte[Frames.ALIGNMENT];

  private final Segment segment;
  private final SegmentIndex index;
  private final DiskFile file;
  private final long capacity;
  private final ByteWriter gathered = new ByteWriter(1 << 12);
  private long gatheredAt;
  private long forced;

  /** Everything before {@code end} is synced already. */
  ActiveSegment(Segment segment, SegmentIndex index, DiskFile file, long capacity, long end) {
    this.segment = segment;
    this.index = index;
    this.file = file;
    this.capacity = capacity;
    this.gatheredAt = end;
    this.forced = end;
  }

  Segment segment() {
    return segment;
  }

  SegmentIndex index() {
    return index;
  }

  DiskFile file() {
    return file;
  }

  /** Where the next record starts. */
  long end() {
    return gatheredAt + gathered.size();
  }

  /** Everything before this offset is known to be synced. */
  long forced() {
    return forced;
  }

  void forcedUpTo(long place) {
    forced = place;
  }

  boolean hasCapacityFor(long bytes) {
    return end() + bytes <= capacity;
  }

  /** Appends the events of one atomic write. */
  RecordHeader append(EventsCodec.Encoded events, long previous) throws IOException {
    RecordHeader placed =
        putHead(
            RecordHeader.Kind.EVENTS,
            events.body().size(),
            events.crc(),
            events.id(),
            previous,
            events.first(),
            events.last());
    if (gathered.size() + events.body().size() > GATHERED) {
      write();
      file.write(ByteBuffer.wrap(events.body().array(), 0, events.body().size()), gatheredAt);
      gatheredAt += events.body().size();
    } else {
      gathered.putRaw(events.body().array(), 0, events.body().size());
    }
    pad();
    return placed;
  }

  RecordHeader appendState(String id, long highest, long deletedTo) {
    RecordHeader placed = putHead(RecordHeader.Kind.STATE, 0, 0, id, deletedTo, highest, highest);
    pad();
    return placed;
  }

  /** Records that everything so far was synced, unless a record has that already. */
  void appendForced() {
    putHead(RecordHeader.Kind.FORCED, 0, 0, "", 0, 0, 0);
    pad();
  }

  private RecordHeader putHead(
      RecordHeader.Kind kind,
      int bodyLength,
      int bodyCrc,
      String id,
      long previous,
      long first,
      long last) {
    long at = end();
    var head =
        new RecordHeader(kind, at, 0, bodyLength, bodyCrc, forced, id, previous, first, last);
    Frames.putHead(gathered, segment.salt(), head);
    int metaLength = (int) (end() - at) - Frames.FIXED;
    return new RecordHeader(
        kind, at, metaLength, bodyLength, bodyCrc, forced, id, previous, first, last);
  }

  private void pad() {
    int over = (int) (Frames.aligned(end()) - end());
    gathered.putRaw(ZEROS, 0, over);
  }

  /** Writes the buffered records to the file. */
  void write() throws IOException {
    int size = gathered.size();
    if (size > 0) {
      file.write(ByteBuffer.wrap(gathered.array(), 0, size), gatheredAt);
      gathered.truncate(0);
      gatheredAt += size;
      segment.dataEnd(gatheredAt);
    }
  }

  /**
   * Writes the index behind the records and truncates the file there; both still have to be synced.
   */
  void writeFooter() throws IOException {
    ByteWriter footer = Footer.encode(segment.salt(), end(), index);
    file.write(ByteBuffer.wrap(footer.array(), 0, footer.size()), end());
    file.truncate(end() + footer.size());
  }

  /** Call it when the footer is synced. */
  void sealed() throws IOException {
    Footer footer = Footer.read(segment.source(), segment.salt());
    if (footer == null) {
      throw new IOException(file.name() + " does not hold the index that was just written to it");
    }
    segment.seal(footer);
  }
}
