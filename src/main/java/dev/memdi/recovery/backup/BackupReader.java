package dev.memdi.recovery.backup;

import dev.memdi.api.codec.CheckedRecords;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.durable.compression.Zstandard;
import dev.memdi.rdb.RdbReader;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;

/** Reads and checks a backup file, with at most one page of keys in memory. */
public final class BackupReader {
  private static final int BUFFER = 1 << 20;

  /** Receives the keys page by page, with their keyspace and shard. */
  public interface Visitor {
    void visit(String keyspace, Part.Shard shard, Part.Page page) throws IOException;
  }

  /** A shard in a complete backup. */
  public record ShardSummary(Part.Shard shard, long keys) {}

  /** The contents of a complete backup. */
  public record Summary(Part.Header header, List<ShardSummary> shards, long keys) {
    public Summary {
      shards = List.copyOf(shards);
    }
  }

  private final String name;
  private final IntPredicate wanted;
  private final CheckedRecords.Reader records;
  private final Visitor visitor;
  private final List<ShardSummary> shards = new ArrayList<>();
  private long keys;

  private BackupReader(String name, InputStream in, IntPredicate wanted, Visitor visitor) {
    this.name = name;
    this.wanted = wanted;
    this.records = new CheckedRecords.Reader(in);
    this.visitor = visitor;
  }

  /**
   * Checks the whole file, and passes its keys to {@code visitor}.
   *
   * @throws DamagedException if the file is not a backup, is damaged or truncated, or was written
   *     by a newer memdi; the keys that the visitor received before are correct
   */
  public static Summary read(Path file, Visitor visitor) throws IOException {
    return read(file, file.toString(), _ -> true, visitor);
  }

  /**
   * Decodes only the pages of the wanted shards.
   *
   * @param name of the backup, for messages
   */
  public static Summary read(Path file, String name, IntPredicate wanted, Visitor visitor)
      throws IOException {
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file), BUFFER)) {
      checkVersion(name, in);
      Zstandard.loadBeside(file);
      return new BackupReader(name, in, wanted, visitor).read();
    } catch (NoSuchFileException e) {
      throw new IOException("no such file: " + file, e);
    }
  }

  private static void checkVersion(String name, InputStream in) throws IOException {
    byte[] magic = in.readNBytes(PartCodec.MAGIC.length);
    if (!Arrays.equals(magic, PartCodec.MAGIC)) {
      boolean isOfRedis = RdbReader.isRdb(Arrays.copyOf(magic, 6));
      throw new DamagedException(
          name,
          "not a memdi backup" + (isOfRedis ? ", but a file of Redis: use memdi import" : ""));
    }
    byte[] version = in.readNBytes(Short.BYTES);
    if (version.length < Short.BYTES) {
      throw new DamagedException(name, "cut short before its first record");
    }
    int number = ((version[0] & 0xFF) << 8) | (version[1] & 0xFF);
    if (number < PartCodec.OLDEST || number > PartCodec.NEWEST) {
      throw new DamagedException(
          name,
          "a backup of format version %d; this memdi reads versions %d to %d: use a newer one"
              .formatted(number, PartCodec.OLDEST, PartCodec.NEWEST));
    }
  }

  private Summary read() throws IOException {
    if (!(next(false) instanceof Part.Header header)) {
      throw damaged("it does not start with a header");
    }
    Optional<Part.Shard> shard = Optional.empty();
    long inShard = 0;
    while (true) {
      boolean skips = shard.isPresent() && !wanted.test(shard.get().number());
      switch (next(skips)) {
        case Part.Header again -> throw damaged("it has a second header");
        case Part.Shard begun -> {
          if (shard.isPresent()
              || begun.number() != shards.size()
              || begun.number() >= header.shards()) {
            throw damaged("shard %d is out of order".formatted(begun.number()));
          }
          shard = Optional.of(begun);
          inShard = 0;
        }
        case Part.Page page -> {
          Part.Shard open = shard.orElseThrow(() -> damaged("it has keys outside of a shard"));
          inShard += page.keys();
          visitor.visit(header.keyspaceOf(open.number()), open, page);
        }
        case Part.ShardEnd(long expected) -> {
          Part.Shard ended = shard.orElseThrow(() -> damaged("a shard ends without a start"));
          inShard = skips ? expected : inShard;
          expect("shard " + ended.number(), expected, inShard);
          shards.add(new ShardSummary(ended, inShard));
          keys += inShard;
          shard = Optional.empty();
        }
        case Part.End(long expected) -> {
          if (shard.isPresent() || shards.size() != header.shards()) {
            throw damaged(
                "it ends after %d of %d shards".formatted(shards.size(), header.shards()));
          }
          expect("it", expected, keys);
          if (!records.isAtEnd()) {
            throw damaged("there is data after its end");
          }
          return new Summary(header, shards, keys);
        }
      }
    }
  }

  private Part next(boolean skipsPages) throws IOException {
    try {
      CheckedRecords.One record = records.next();
      while (skipsPages && PartCodec.isPage(record)) {
        record = records.next();
      }
      return PartCodec.decode(record);
    } catch (EOFException e) {
      throw damaged(e.getMessage() + ": the backup was not finished, or not copied completely");
    } catch (MalformedBytesException e) {
      throw damaged(String.valueOf(e.getMessage()));
    }
  }

  private void expect(String what, long expected, long found) throws DamagedException {
    if (expected != found) {
      throw damaged("%s should have %d keys and has %d".formatted(what, expected, found));
    }
  }

  private DamagedException damaged(String what) {
    return new DamagedException(name, what);
  }

  /** The file is not a backup, or it is damaged or incomplete. */
  public static final class DamagedException extends IOException {
    private static final long serialVersionUID = 1L;

    DamagedException(String name, String what) {
      super(name + ": " + what);
    }
  }
}
