package dev.memdi.durable.journal;

import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.api.jdk.Digests;
import dev.memdi.durable.disk.Source;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The index of a sealed segment: the last record of its file, followed by a trailer with that
 * record's offset. A file without an intact footer is read from beginning to end instead.
 *
 * @param dataEnd where the records end and the index starts
 * @param summaries by persistence id
 */
record Footer(long dataEnd, Map<String, Summary> summaries) {
  static final int TRAILER = 16;

  private static final int MAGIC = 0x4A6E6C45; // "JnlE"

  /**
   * Summary of one persistence id's records in a segment.
   *
   * @param records the number of records with events; if 0, the next three are 0 too
   * @param previous the highest sequence number before the first of them
   * @param first the lowest number in them
   * @param last the highest number in them
   * @param highest the highest number according to a state record; 0 if there is none
   * @param deletedTo the deleted number according to a state record
   * @param lastOffset the offset of its last record of any kind
   * @param block the location of its entries in the file
   */
  record Summary(
      int records,
      long previous,
      long first,
      long last,
      long highest,
      long deletedTo,
      long lastOffset,
      Block block) {

    /** A piece of the segment's index, with a checksum of its own. */
    record Block(long offset, int length, int crc) {
      static final Block NONE = new Block(0, 0, 0);
    }

    boolean hasState() {
      return highest > 0;
    }
  }

  /** Encodes what a segment's file contains from {@code dataEnd} on. */
  static ByteWriter encode(long salt, long dataEnd, SegmentIndex index) {
    ByteWriter body = body(index);
    int bodyCrc = Digests.crc32c(body.array(), 0, body.size());
    var out = new ByteWriter(body.size() + 64);
    Frames.putHead(
        out,
        salt,
        new RecordHeader(
            RecordHeader.Kind.INDEX, dataEnd, 0, body.size(), bodyCrc, dataEnd, "", 0, 0, 0));
    out.putRaw(body.array(), 0, body.size());
    pad(out);
    out.putLong(dataEnd);
    out.putInt(trailerCrc(salt, dataEnd));
    out.putInt(MAGIC);
    return out;
  }

  static void pad(ByteWriter out) {
    while (out.size() % Frames.ALIGNMENT != 0) {
      out.putByte(0);
    }
  }

  private static ByteWriter body(SegmentIndex index) {
    var directory = new ByteWriter();
    var blocks = new ByteWriter();
    directory.putVarint(index.runs().size());
    index
        .runs()
        .forEach((id, run) -> {
          int start = blocks.size();
          run.entries.write(blocks);
          int length = blocks.size() - start;
          int crc = Digests.crc32c(blocks.array(), start, length);
          put(directory, id, run.summary(new Summary.Block(0, length, crc)));
        });
    var body = new ByteWriter(4 + directory.size() + blocks.size());
    body.putInt(directory.size());
    body.putRaw(directory.array(), 0, directory.size());
    body.putRaw(blocks.array(), 0, blocks.size());
    return body;
  }

  private static void put(ByteWriter out, String id, Summary summary) {
    out.putText(id);
    out.putVarint(summary.records());
    out.putVarint(summary.previous());
    out.putVarint(summary.first());
    out.putVarint(summary.last());
    out.putVarint(summary.highest());
    out.putVarint(summary.deletedTo());
    out.putVarint(summary.lastOffset());
    out.putVarint(summary.block().length());
    out.putInt(summary.block().crc());
  }

  /** The offset of the index according to the file's trailer; -1 if that is not intact. */
  static long dataEnd(Source source, long salt) throws IOException {
    ByteBuffer trailer = ByteBuffer.allocate(TRAILER);
    long at = source.size() - TRAILER;
    if (at < SegmentHeader.BYTES || source.read(trailer, at) < TRAILER) {
      return -1;
    }
    long dataEnd = trailer.getLong(0);
    boolean intact = trailer.getInt(12) == MAGIC && trailer.getInt(8) == trailerCrc(salt, dataEnd);
    return intact && dataEnd >= SegmentHeader.BYTES && dataEnd <= at ? dataEnd : -1;
  }

  /** The index of a file, or null if it has no intact one. */
  static @Nullable Footer read(Source source, long salt) throws IOException {
    long dataEnd = dataEnd(source, salt);
    if (dataEnd < 0) {
      return null;
    }
    var window = new ReadAheadWindow(source, salt);
    RecordHeader head = window.head(dataEnd);
    byte[] body = head == null || head.kind() != RecordHeader.Kind.INDEX ? null : window.body(head);
    if (head == null || body == null) {
      return null;
    }
    try {
      return new Footer(dataEnd, summaries(body, head.bodyOffset()));
    } catch (MalformedBytesException e) {
      return null;
    }
  }

  private static Map<String, Summary> summaries(byte[] body, long bodyOffset) {
    int length = new ByteReader(body, 0, body.length).takeInt();
    if (length < 0 || length > body.length - Integer.BYTES) {
      throw new MalformedBytesException("a directory of " + length + " bytes");
    }
    var in = new ByteReader(body, Integer.BYTES, length);
    int count = in.takeCount("persistence ids");
    Map<String, Summary> summaries = LinkedHashMap.newLinkedHashMap(count);
    long block = bodyOffset + Integer.BYTES + length;
    for (int i = 0; i < count; i++) {
      String id = in.takeText();
      Summary summary = take(in, block);
      summaries.put(id, summary);
      block += summary.block().length();
    }
    in.expectEnd();
    return summaries;
  }

  private static Summary take(ByteReader in, long block) {
    return new Summary(
        (int) in.takeVarint(),
        in.takeVarint(),
        in.takeVarint(),
        in.takeVarint(),
        in.takeVarint(),
        in.takeVarint(),
        in.takeVarint(),
        new Summary.Block(block, (int) in.takeVarint(), in.takeInt()));
  }

  /** The entries that a summary refers to, or null if they are damaged. */
  static @Nullable RecordIndex entries(Source source, Summary.Block block) throws IOException {
    byte[] bytes = new byte[block.length()];
    if (source.read(ByteBuffer.wrap(bytes), block.offset()) < bytes.length
        || Digests.crc32c(bytes, 0, bytes.length) != block.crc()) {
      return null;
    }
    return RecordIndex.read(new ByteReader(bytes, 0, bytes.length));
  }

  private static int trailerCrc(long salt, long dataEnd) {
    byte[] both = ByteBuffer.allocate(2 * Long.BYTES).putLong(salt).putLong(dataEnd).array();
    return Digests.crc32c(both, 0, both.length);
  }
}
