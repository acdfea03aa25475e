package dev.memdi.api.codec;

import dev.memdi.api.Bytes;
import dev.memdi.api.Result;
import dev.memdi.api.SizeEstimate;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/**
 * The format in which a node sends a snapshot of one shard to a client. It consists of a head,
 * pages and an end, as {@link CheckedRecords}. A snapshot without its end is incomplete.
 *
 * <pre>
 *   head = version 1 | shard | shards | revision | made at, signed
 *   page = see ResultCodec; of values, or of collections (CollectionPart)
 *   end  = keys
 * </pre>
 */
public final class CopyStream {
  static final int VERSION = 1;

  private static final int HEAD = 1;
  private static final int PAGE = 2;
  private static final int END = 3;
  private static final int COLLECTIONS = 4;

  private CopyStream() {}

  /** A part of the stream. */
  public sealed interface Part {}

  /**
   * Identifies the copied shard and its revision.
   *
   * @param shards the number of shards in all keyspaces with leaders or, for a partition of a
   *     leaderless keyspace, the number of its partitions
   * @param revision the snapshot has every change up to this revision, and no later one
   * @param madeAtMillis when the snapshot was taken, by the wall clock of the sending node, in
   *     milliseconds since 1970
   */
  public record Head(int shard, int shards, long revision, long madeAtMillis) implements Part {}

  /**
   * At least one key with its value. Keys are in order, also across pages.
   *
   * @param collections whether the entries have a {@link CollectionPart} each, instead of a value;
   *     such pages follow all others
   */
  public record Page(List<Result.Entry> entries, boolean collections) implements Part {
    public Page {
      entries = List.copyOf(entries);
    }

    /** The number of keys that begin in this page. */
    public long keys() {
      return collections ? CollectionPart.firstOf(entries).size() : entries.size();
    }
  }

  /** Marks the end of a complete snapshot and states its number of keys. */
  public record End(long keys) implements Part {}

  /** Encodes the parts of one stream, in order. Not thread-safe. */
  public static final class Encoder {
    /** The array of a larger page is not kept for the next one. */
    private static final int MAX_REUSED = 256 << 10;

    private final ByteWriter out = new ByteWriter();
    private long number;

    /** Encodes the next part. */
    public Bytes encode(Part part) {
      out.truncate(0);
      return switch (part) {
        case Head(int shard, int shards, long revision, long madeAtMillis) -> {
          out.putByte(VERSION);
          out.putVarint(shard);
          out.putVarint(shards);
          out.putVarint(revision);
          out.putSigned(madeAtMillis);
          yield record(HEAD, out.toBytes());
        }
        case Page(List<Result.Entry> entries, boolean collections) ->
            page(collections ? COLLECTIONS : PAGE, entries);
        case End(long keys) -> {
          out.putVarint(keys);
          yield record(END, out.toBytes());
        }
      };
    }

    private Bytes page(int kind, List<Result.Entry> entries) {
      var page = new Result.Page(entries, false);
      if (SizeEstimate.of(page) > MAX_REUSED) {
        return record(kind, pageBytes(entries));
      }
      ResultCodec.write(page, out);
      return CheckedRecords.encode(number++, kind, out.array(), out.size());
    }

    private Bytes record(int kind, Bytes payload) {
      return CheckedRecords.encode(number++, kind, payload);
    }
  }

  /** Decodes the parts of one stream. Not thread-safe. */
  public static final class Decoder {
    private final CheckedRecords.Reader records;

    public Decoder(InputStream in) {
      this.records = new CheckedRecords.Reader(in);
    }

    /**
     * Reads the next part.
     *
     * @throws MalformedBytesException if the part is damaged or of an unknown version
     * @throws java.io.EOFException if the stream ends before the end part
     */
    public Part next() throws IOException {
      CheckedRecords.One record = records.next();
      ByteReader in = new ByteReader(record.payload());
      Part part =
          switch (record.kind()) {
            case HEAD -> head(in);
            case PAGE -> new Page(readPage(in), false);
            case COLLECTIONS -> new Page(readPage(in), true);
            case END -> new End(in.takeUpTo(Long.MAX_VALUE, "a number of keys"));
            default ->
                throw new MalformedBytesException("unknown part kind in a copy: " + record.kind());
          };
      in.expectEnd();
      return part;
    }

    private static Head head(ByteReader in) {
      int version = in.takeByte();
      if (version != VERSION) {
        throw new MalformedBytesException(
            "the copy has format version %d; this memdi reads version %d"
                .formatted(version, VERSION));
      }
      return new Head(
          (int) in.takeUpTo(Integer.MAX_VALUE, "a shard"),
          (int) in.takeUpTo(Integer.MAX_VALUE, "a number of shards"),
          in.takeUpTo(Long.MAX_VALUE, "a revision"),
          in.takeSigned());
    }
  }

  /** Encodes the entries of a page. Backup files use the same format. */
  public static Bytes pageBytes(List<Result.Entry> entries) {
    ByteWriter out = ByteWriter.inPieces(64);
    ResultCodec.write(new Result.Page(entries, false), out);
    return out.toBytes();
  }

  /** The number of entries that {@link #pageBytes} encoded, without decoding them. */
  public static int pageSize(Bytes page) {
    return ResultCodec.readPageSize(new ByteReader(page));
  }

  /** Gets the positions of a key and its value in the array of a page. */
  public interface Places {
    void add(int keyAt, int keyLength, int valueAt, int valueLength);
  }

  /** Finds the entries of a page without decoding them. Returns false at one with a TTL. */
  public static boolean findLasting(Bytes page, Places places) {
    ByteReader in = new ByteReader(page);
    for (int left = ResultCodec.readPageSize(in); left > 0; left--) {
      int keyLength = (int) in.takeUpTo(Integer.MAX_VALUE, "a length");
      int keyAt = page.length() - in.remaining();
      in.skip(keyLength);
      int valueLength = (int) in.takeUpTo(Integer.MAX_VALUE, "a length");
      places.add(keyAt, keyLength, page.length() - in.remaining(), valueLength);
      in.skip(valueLength);
      var ignored = in.takeRevision();
      if (in.takeBoolean()) {
        return false;
      }
    }
    return true;
  }

  /** Decodes entries that {@link #pageBytes} encoded. */
  public static List<Result.Entry> readPage(ByteReader in) {
    if (!(ResultCodec.read(in) instanceof Result.Page page) || page.entries().isEmpty()) {
      throw new MalformedBytesException("expected a page with at least one key");
    }
    return page.entries();
  }
}
