package dev.memdi.recovery.archive;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import dev.memdi.api.Bytes;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.CheckedRecords;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.api.jdk.IoSupplier;
import dev.memdi.recovery.archive.store.ArchiveStore;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Encodes a segment or a part of a base, or reads and checks one. The package page has the format.
 */
final class ArchiveObject implements Closeable {
  static final int VERSION = 1;

  private static final byte[] MAGIC = "memdi-archive".getBytes(StandardCharsets.US_ASCII);
  private static final int END = 5;

  /** The archiver shares its machine with others, and higher levels save little on log entries. */
  private static final int LEVEL = 1;

  /** The kinds of the first record, and of the blocks that follow it. */
  enum Kind {
    SEGMENT(1, 2),
    PART(3, 4),
    SETUP(6, 7);

    private final int head;
    private final int block;

    Kind(int head, int block) {
      this.head = head;
      this.block = block;
    }
  }

  /** Entries or a chunk of one shard, compressed. Its bytes are the payload of a record. */
  record Block(Bytes bytes) {
    static Block of(int shard, Bytes content) {
      byte[] compressed = Zstd.compress(content.array(), LEVEL);
      ByteWriter out = new ByteWriter(compressed.length + 16);
      out.putVarint(shard);
      out.putVarint(content.length());
      out.putRaw(compressed, 0, compressed.length);
      return new Block(out.toBytes());
    }

    int shard() {
      return (int) new ByteReader(bytes).takeUpTo(Integer.MAX_VALUE, "a shard");
    }

    Bytes content() {
      ByteReader in = new ByteReader(bytes);
      var _ = in.takeVarint(); // the shard
      int length = (int) in.takeUpTo(Integer.MAX_VALUE - 8, "a block's length");
      try {
        return Bytes.wrap(Zstd.decompress(in.takeRest().array(), length));
      } catch (ZstdException e) {
        throw new MalformedBytesException("a block can't be decompressed: " + e.getMessage());
      }
    }
  }

  private final String name;
  private final String location;
  private final Kind kind;
  private final InputStream in;
  private final CheckedRecords.Reader records;

  private ArchiveObject(String name, String location, Kind kind, InputStream in) {
    this.name = name;
    this.location = location;
    this.kind = kind;
    this.in = in;
    this.records = new CheckedRecords.Reader(in);
  }

  static Bytes encode(Kind kind, Bytes head, List<Block> blocks) {
    long size = head.length() + blocks.stream().mapToLong(it -> it.bytes.length() + 16).sum();
    ByteWriter out = new ByteWriter(Math.toIntExact(size + 64));
    out.putRaw(MAGIC, 0, MAGIC.length);
    out.putByte(0);
    out.putByte(VERSION);
    long number = 0;
    put(CheckedRecords.encode(number++, kind.head, head), out);
    for (Block block : blocks) {
      put(CheckedRecords.encode(number++, kind.block, block.bytes), out);
    }
    put(CheckedRecords.encode(number, END, Bytes.EMPTY), out);
    return out.toBytes();
  }

  private static void put(Bytes record, ByteWriter out) {
    out.putRaw(record.array(), 0, record.length());
  }

  /** Opens an object. Read its {@link #head} first. */
  static ArchiveObject open(ArchiveStore store, String name, Kind kind) throws IOException {
    return open(store, name, kind, () -> store.read(name));
  }

  static ArchiveObject open(
      ArchiveStore store, String name, Kind kind, IoSupplier<InputStream> source)
      throws IOException {
    try {
      return new ArchiveObject(
          name, store.locate(name), kind, new BufferedInputStream(source.get()));
    } catch (ArchiveStore.MissingException e) {
      throw new DamagedObjectException(name, store.locate(name), "is missing");
    }
  }

  Bytes head() throws IOException {
    byte[] start = in.readNBytes(MAGIC.length + Short.BYTES);
    if (start.length < MAGIC.length + Short.BYTES
        || !Arrays.equals(start, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
      throw damaged("it does not begin like an object of an archive");
    }
    int version = (start[MAGIC.length] & 0xFF) << 8 | (start[MAGIC.length + 1] & 0xFF);
    if (version != VERSION) {
      throw new IOException(
          "%s has format version %d, and this memdi reads version %d: use a newer one"
              .formatted(location, version, VERSION));
    }
    return payload(record(), kind.head);
  }

  /** Returns the next block, or none at the end. */
  Optional<Block> next() throws IOException {
    CheckedRecords.One record = record();
    if (record.kind() != END) {
      return Optional.of(new Block(payload(record, kind.block)));
    }
    if (!records.isAtEnd()) {
      throw damaged("there is data after its end");
    }
    return Optional.empty();
  }

  private Bytes payload(CheckedRecords.One record, int expected) throws IOException {
    if (record.kind() != expected) {
      throw damaged("it has a record of kind %d in place of %d".formatted(record.kind(), expected));
    }
    return record.payload();
  }

  private CheckedRecords.One record() throws IOException {
    try {
      return records.next();
    } catch (EOFException | MalformedBytesException e) {
      throw damaged(String.valueOf(e.getMessage()));
    }
  }

  DamagedObjectException damaged(String what) {
    return new DamagedObjectException(name, location, "is damaged: " + what);
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
