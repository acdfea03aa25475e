package dev.memdi.rdb;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.memdi.api.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes an RDB file with bounded memory, in the oldest version that holds its data. A large key
 * waits in temporary files in the same directory until its end.
 */
public final class RdbWriter implements RdbListener, Closeable {
  private final boolean forValkey;
  private final FileChannel file;
  private final RdbOutput out;
  private final RdbOutput body;
  private final RdbOutput groups;
  private final Set<Bytes> activeTimes = new LinkedHashSet<>(); // of the present key
  private ValueWriter value;
  private @Nullable RdbKey key;
  private long database = -1;
  private int version = Codes.REDIS_6;

  /** Redis and Valkey differ in the TTLs of fields, and in a detail of listpacks. */
  public RdbWriter(Path path, boolean forValkey) throws IOException {
    this.forValkey = forValkey;
    this.file = FileChannel.open(path, CREATE, TRUNCATE_EXISTING, READ, WRITE);
    this.out = new RdbOutput(file);
    this.body = temporary(path);
    this.groups = temporary(path);
    this.value = new ValueWriter(body, groups, forValkey);
    out.put(header());
  }

  private static RdbOutput temporary(Path beside) throws IOException {
    Path directory = Objects.requireNonNull(beside.toAbsolutePath().getParent());
    Path path = Files.createTempFile(directory, "key", ".tmp");
    return new RdbOutput(FileChannel.open(path, READ, WRITE, DELETE_ON_CLOSE));
  }

  @Override
  public void library(Bytes code) throws IOException {
    version = Math.max(version, Codes.REDIS_7_0);
    out.put(Codes.LIBRARY);
    out.string(code);
  }

  /** Redis refuses a file that has a key twice. */
  @Override
  public void key(RdbKey next) {
    key = next;
  }

  @Override
  public void piece(Piece piece) throws IOException {
    value.add(piece);
    if (piece instanceof Piece.Consumer consumer && consumer.activeAt() != consumer.seenAt()) {
      activeTimes.add(ActiveTimes.value(consumer));
    }
  }

  @Override
  public void endOfKey() throws IOException {
    if (key != null && !value.isEmpty()) {
      if (key.database() != database) {
        database = key.database();
        out.put(Codes.DATABASE);
        out.number(database);
      }
      for (Bytes time : activeTimes) {
        out.put(Codes.AUX);
        out.string(Bytes.utf8(ActiveTimes.FIELD));
        out.string(time);
      }
      if (key.expiresAt() != RdbKey.NEVER) {
        out.put(Codes.EXPIRY_MILLIS);
        out.littleEndian(key.expiresAt(), 8);
      }
      out.put(value.code());
      out.string(key.name());
      value.writeTo(out);
      version = Math.max(version, value.version());
    }
    key = null;
    activeTimes.clear();
    value = new ValueWriter(body, groups, forValkey);
  }

  /** Completes the file, and forces it to disk. Returns its RDB version. */
  public int finish() throws IOException {
    out.overwrite(0, header());
    out.put(Codes.END);
    out.putChecksum();
    out.flush();
    file.force(true);
    return version;
  }

  @Override
  public void close() throws IOException {
    try (body;
        groups) {
      out.close();
    }
  }

  private byte[] header() {
    String format = version >= Codes.VALKEY_9 ? "VALKEY%03d" : "REDIS%04d";
    return Bytes.utf8(String.format(Locale.ROOT, format, version)).array();
  }
}
