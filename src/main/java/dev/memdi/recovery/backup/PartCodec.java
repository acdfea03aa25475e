package dev.memdi.recovery.backup;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Result;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.CheckedRecords;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.api.codec.CopyStream;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.durable.compression.Zstandard;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.StoredIndex;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Encodes and decodes the records of a backup. The package page has the format. */
final class PartCodec {
  static final byte[] MAGIC = {'m', 'e', 'm', 'd', 'i', '-', 'b', 'a', 'c', 'k', 'u', 'p'};
  static final int VERSION = 2;

  /** The format of a backup that has collections, which earlier versions can't restore. */
  static final int WITH_COLLECTIONS = 3;

  /** The format of a backup that has the settings of keyspaces, and perhaps collections. */
  static final int WITH_SETTINGS = 4;

  /** The format of a backup that has lists, sorted sets, streams or TTLs of fields. */
  static final int WITH_PARTS = 5;

  /** The format of a backup that has search indexes, JSON documents or Bloom filters. */
  static final int WITH_DOCUMENTS = 6;

  /** The format of a backup that has an index with options that memdi 0.4 can't parse. */
  static final int WITH_INDEX_OPTIONS = 7;

  /** The format of a backup that has the settings, quotas or users of its cluster. */
  static final int WITH_SETUP = 8;

  /** The newest format that can be read. */
  static final int NEWEST = WITH_SETUP;

  /** The oldest format that can be read. Its backups have a single keyspace. */
  static final int OLDEST = 1;

  private static final int HEADER_OF_ONE = 1;
  private static final int SHARD = 2;
  private static final int PAGE = 3;
  private static final int SHARD_END = 4;
  private static final int END = 5;
  private static final int HEADER = 6;
  private static final int COLLECTIONS = 7;
  private static final int HEADER_WITH_SETTINGS = 8;
  private static final int HEADER_WITH_SETUP = 9;

  private static final int PLAIN = 0;
  private static final int ZSTD = 1;

  private static final int LEVEL = 3;

  private PartCodec() {}

  static int versionOf(Part.Header header) {
    return !header.setup().isEmpty() ? WITH_SETUP : header.hasSettings() ? WITH_SETTINGS : VERSION;
  }

  /** The oldest format that holds these elements. */
  static int versionOf(CollectionPart part) {
    return Math.max(versionOf(part.type()), part.needsCommands() ? WITH_PARTS : WITH_COLLECTIONS);
  }

  /** The oldest format that holds this encoded {@link StoredIndex}. */
  static int versionOfIndex(Bytes definition) {
    try {
      return IndexDefinition.mayHaveNewOptions(StoredIndex.decode(definition).arguments())
          ? WITH_INDEX_OPTIONS
          : WITH_DOCUMENTS;
    } catch (MalformedBytesException damaged) { // a salvage must still write the other keys
      return WITH_DOCUMENTS;
    }
  }

  /** A new type needs a format of its own, so that earlier releases refuse its backups. */
  private static int versionOf(CollectionType type) {
    return switch (type) {
      case HASH, SET, LIST, SORTED_SET, STREAM -> WITH_COLLECTIONS;
      case JSON, BLOOM -> WITH_DOCUMENTS;
    };
  }

  /** Encodes a part as a record with the given number. */
  static Bytes encode(long number, Part part) {
    ByteWriter out = new ByteWriter();
    int kind =
        switch (part) {
          case Part.Header header -> {
            out.putVarint(header.keyspaces().size());
            for (Part.Keyspace keyspace : header.keyspaces()) {
              out.putText(keyspace.name());
              out.putVarint(keyspace.shards());
              if (header.hasSettings()) {
                out.putMap(keyspace.settings(), out::putText, out::putText);
              }
            }
            out.putSigned(header.madeAtMillis());
            if (!header.setup().isEmpty()) {
              out.putText(header.setup());
              yield HEADER_WITH_SETUP;
            }
            yield header.hasSettings() ? HEADER_WITH_SETTINGS : HEADER;
          }
          case Part.Shard(int shard, long revision, long madeAtMillis) -> {
            out.putVarint(shard);
            out.putVarint(revision);
            out.putSigned(madeAtMillis);
            yield SHARD;
          }
          case Part.Page(List<Result.Entry> entries, boolean collections) -> {
            putPage(CopyStream.pageBytes(entries), out);
            yield collections ? COLLECTIONS : PAGE;
          }
          case Part.ShardEnd(long keys) -> {
            out.putVarint(keys);
            yield SHARD_END;
          }
          case Part.End(long keys) -> {
            out.putVarint(keys);
            yield END;
          }
        };
    return CheckedRecords.encode(number, kind, out.toBytes());
  }

  static boolean isPage(CheckedRecords.One record) {
    return record.kind() == PAGE || record.kind() == COLLECTIONS;
  }

  /** Decodes a record. Throws a {@link MalformedBytesException} if it is invalid. */
  static Part decode(CheckedRecords.One record) throws IOException {
    ByteReader in = new ByteReader(record.payload());
    Part part =
        switch (record.kind()) {
          case HEADER_OF_ONE -> new Part.Header(List.of(keyspace(in, false)), in.takeSigned());
          case HEADER -> new Part.Header(keyspaces(in, false), in.takeSigned());
          case HEADER_WITH_SETTINGS -> new Part.Header(keyspaces(in, true), in.takeSigned());
          case HEADER_WITH_SETUP ->
              new Part.Header(keyspaces(in, true), in.takeSigned(), in.takeText());
          case SHARD ->
              new Part.Shard(
                  number(in), in.takeUpTo(Long.MAX_VALUE, "a revision"), in.takeSigned());
          case PAGE -> new Part.Page(takePage(in), false);
          case COLLECTIONS -> new Part.Page(takePage(in), true);
          case SHARD_END -> new Part.ShardEnd(keys(in));
          case END -> new Part.End(keys(in));
          default -> throw new MalformedBytesException("unknown record kind " + record.kind());
        };
    in.expectEnd();
    return part;
  }

  private static List<Part.Keyspace> keyspaces(ByteReader in, boolean withSettings) {
    return in.takeList("keyspaces", () -> keyspace(in, withSettings));
  }

  private static Part.Keyspace keyspace(ByteReader in, boolean withSettings) {
    return new Part.Keyspace(
        in.takeText(), number(in), withSettings ? settings(in) : new TreeMap<>());
  }

  private static SortedMap<String, String> settings(ByteReader in) {
    return in.takeMap("settings", new TreeMap<>(), in::takeText, in::takeText);
  }

  private static int number(ByteReader in) {
    return (int) in.takeUpTo(Integer.MAX_VALUE, "a number");
  }

  private static long keys(ByteReader in) {
    return in.takeUpTo(Long.MAX_VALUE, "a number of keys");
  }

  private static void putPage(Bytes page, ByteWriter out) {
    byte[] compressed = Zstandard.isThere() ? Zstd.compress(page.array(), LEVEL) : page.array();
    if (compressed.length < page.length()) {
      out.putByte(ZSTD);
      out.putVarint(page.length());
      out.putRaw(compressed, 0, compressed.length);
    } else {
      out.putByte(PLAIN);
      out.putRaw(page.array(), 0, page.length());
    }
  }

  private static List<Result.Entry> takePage(ByteReader in) throws IOException {
    int form = in.takeByte();
    return switch (form) {
      case PLAIN -> CopyStream.readPage(in);
      case ZSTD -> {
        Zstandard.require("the backup");
        int length = (int) in.takeUpTo(Integer.MAX_VALUE - 8, "a page's length");
        byte[] page = decompress(in.takeRest().array(), length);
        yield ByteReader.decode(Bytes.wrap(page), CopyStream::readPage);
      }
      default -> throw new MalformedBytesException("unknown page form " + form);
    };
  }

  private static byte[] decompress(byte[] compressed, int length) {
    // compare with zstd's own header before allocating an array of this length
    if (Zstd.getFrameContentSize(compressed) != length) {
      throw new MalformedBytesException("a compressed page does not have the length in its record");
    }
    try {
      byte[] page = Zstd.decompress(compressed, length);
      if (page.length != length) {
        throw new MalformedBytesException("a compressed page is shorter than its record states");
      }
      return page;
    } catch (ZstdException e) {
      throw new MalformedBytesException("a page cannot be decompressed: " + e.getMessage());
    }
  }
}
