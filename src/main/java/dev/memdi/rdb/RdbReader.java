package dev.memdi.rdb;

import dev.memdi.api.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.zip.CheckedInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads what Redis and Valkey write, with bounded memory. New versions of the format add codes and
 * keep the old ones, so it tries any version, and stops at a code that it does not know.
 */
public final class RdbReader {
  private static final Pattern HEADER = Pattern.compile("REDIS0\\d{3}|VALKEY\\d{3}");
  private static final int HEADER_BYTES = 9;
  private static final int FIRST_WITH_CHECKSUM = 5;

  /** A payload ends with its version and its checksum. */
  private static final int FOOTER_BYTES = Short.BYTES + Long.BYTES;

  private static final int HIGHEST_PAYLOAD_VERSION = 99;

  private static final RdbListener SKIPPING =
      new RdbListener() {
        @Override
        public void key(RdbKey key) {}

        @Override
        public void piece(Piece piece) {}

        @Override
        public void unsupported(RdbKey key, RdbException why) {}
      };

  private final Crc64 checksum = new Crc64();
  private final LongSupplier position;
  private final RdbInput in;
  private final RdbListener listener;
  private final ValueReader values;
  private int version;
  private long database;
  private long expiresAt = RdbKey.NEVER;
  private @Nullable Bytes key; // the one that is being read, or else the previous one
  private long databaseOfKey;
  private boolean isInKey;

  private RdbReader(InputStream source, RdbListener listener) {
    this.in = new RdbInput(new CheckedInputStream(source, checksum), Long.MAX_VALUE);
    this.position = checksum::count;
    this.listener = listener;
    this.values = new ValueReader(in, listener);
  }

  /** The checksum of a payload is checked before. */
  private RdbReader(Bytes payload, RdbListener listener) {
    ArrayInput body = body(payload);
    this.in = new RdbInput(body, Long.MAX_VALUE);
    this.position = body::position;
    this.listener = listener;
    this.values = new ValueReader(in, listener);
  }

  /** Whether data that starts with these six or more bytes claims to be an RDB file. */
  public static boolean isRdb(byte[] start) {
    String text = new String(start, StandardCharsets.ISO_8859_1);
    return text.startsWith("REDIS0") || text.startsWith("VALKEY");
  }

  /**
   * Reads a file, and not one byte more. The checksum is at its end, so the listener may have got
   * damaged data by the time that this throws an {@link RdbException}.
   *
   * @param source should have a buffer
   * @return the number of bytes
   */
  public static long read(InputStream source, RdbListener listener) throws IOException {
    RdbReader reader = new RdbReader(source, listener);
    try {
      reader.file();
    } catch (BadData bad) {
      throw reader.located(String.valueOf(bad.getMessage()));
    }
    return reader.checksum.count();
  }

  /** Whether a payload of {@code DUMP} has a plausible version, and the right checksum. */
  public static boolean isIntact(Bytes payload) {
    if (payload.length() < FOOTER_BYTES) {
      return false;
    }
    Crc64 actual = new Crc64();
    actual.update(payload.array(), 0, payload.length() - Long.BYTES);
    ByteBuffer footer = footer(payload);
    return footer.getChar() <= HIGHEST_PAYLOAD_VERSION && footer.getLong() == actual.getValue();
  }

  /** Reads a payload of {@code DUMP}, as a key of that database with that deadline. */
  public static void readDump(
      Bytes payload, long database, Bytes key, long expiresAt, RdbListener listener)
      throws IOException {
    if (!isIntact(payload)) {
      throw new RdbException(
          "the payload has a wrong version or checksum", "key '%s'".formatted(key));
    }
    RdbReader reader = new RdbReader(payload, listener);
    reader.database = database;
    reader.expiresAt = expiresAt;
    reader.dump(payload, key);
  }

  /**
   * Reads a payload that {@link #isIntact}.
   *
   * @param decompressed gets the size of each compressed string before it expands, and may throw;
   *     null for the fixed limits of memdi 0.2
   */
  public static void readIntactDump(
      Bytes payload, Bytes key, @Nullable LongConsumer decompressed, RdbListener listener)
      throws IOException {
    RdbReader reader = new RdbReader(payload, listener);
    if (decompressed == null) {
      reader.in.limitSizes();
    } else {
      reader.in.reportDecompression(decompressed);
    }
    reader.dump(payload, key);
  }

  private void dump(Bytes payload, Bytes name) throws IOException {
    version = footer(payload).getChar();
    try {
      int code = in.next();
      if (code == Codes.KEY_METADATA_OR_SLOT_IMPORT && !isValkey()) {
        skipKeyMetadata();
        code = in.next();
      }
      value(code, name);
    } catch (BadData bad) {
      throw located(String.valueOf(bad.getMessage()));
    }
  }

  /** The code of each library in a payload of {@code FUNCTION DUMP} that {@link #isIntact}. */
  public static List<Bytes> libraries(Bytes payload, int max) throws IOException {
    RdbInput in = new RdbInput(body(payload), payload.length() - FOOTER_BYTES);
    in.limitSizes();
    List<Bytes> libraries = new ArrayList<>();
    while (in.left() > 0) {
      if (in.next() != Codes.LIBRARY || libraries.size() == max) {
        throw new BadData(
            "the payload must have only libraries, and at most " + max + " (memdi.limits.message)");
      }
      libraries.add(in.string());
    }
    return libraries;
  }

  private static ArrayInput body(Bytes payload) {
    return new ArrayInput(payload.array(), payload.length() - FOOTER_BYTES);
  }

  private static ByteBuffer footer(Bytes payload) {
    return ByteBuffer.wrap(payload.array(), payload.length() - FOOTER_BYTES, FOOTER_BYTES)
        .order(ByteOrder.LITTLE_ENDIAN);
  }

  private void file() throws IOException {
    String header = new String(in.bytes(HEADER_BYTES), StandardCharsets.ISO_8859_1);
    if (!HEADER.matcher(header).matches()) {
      throw new BadData("this is not an RDB file: it starts with neither REDIS nor VALKEY");
    }
    version = Integer.parseInt(header.substring(HEADER_BYTES - 3));
    for (int code = in.next(); code != Codes.END; code = in.next()) {
      // A damaged version must not turn the checksum off. No file without one has aux fields.
      BadData.check(version >= FIRST_WITH_CHECKSUM || code != Codes.AUX, "the version is wrong");
      record(code);
    }
    long actual = checksum.getValue();
    long stored = version < FIRST_WITH_CHECKSUM ? 0 : in.littleEndian(8);
    // A server with "rdbchecksum no" writes 0.
    BadData.check(stored == 0 || stored == actual, "the checksum is wrong, so any key may be");
  }

  private void record(int code) throws IOException {
    switch (code) {
      case Codes.DATABASE -> database = in.length();
      case Codes.EXPIRY_MILLIS -> expiresAt = Math.max(0, in.littleEndian(8));
      case Codes.EXPIRY_SECONDS -> expiresAt = 1000 * in.littleEndian(4);
      case Codes.AUX -> listener.aux(in.string(), in.string());
      case Codes.LIBRARY -> listener.library(in.string());
      case Codes.DATABASE_SIZES -> in.skipNumbers(2);
      case Codes.SLOT_SIZES -> in.skipNumbers(3);
      case Codes.IDLE_TIME -> in.skipNumbers(1);
      case Codes.FREQUENCY -> {
        var _ = in.next();
      }
      case Codes.MODULE_AUX -> {
        listener.moduleAux(ModuleType.nameOf(in.number()));
        skipModuleData();
      }
      case Codes.KEY_METADATA_OR_SLOT_IMPORT -> {
        if (isValkey()) {
          skipSlotImport();
        } else {
          skipKeyMetadata();
        }
      }
      default -> value(code, in.string());
    }
  }

  private void value(int code, Bytes name) throws IOException {
    key = name;
    databaseOfKey = database;
    isInKey = true;
    String type = ValueReader.typeOf(code, isValkey());
    boolean isWanted = listener.wants(database);
    RdbListener receiver = isWanted ? listener : SKIPPING;
    if (type != null) {
      receiver.key(new RdbKey(database, name, type, expiresAt));
      (isWanted ? values : new ValueReader(in, SKIPPING)).read(code);
      receiver.endOfKey();
    } else if (code == Codes.MODULE) {
      moduleValue(name, receiver);
    } else if (code == Codes.ARRAY && !isValkey()) {
      RdbException why = lacks("the type 'array'");
      skipArray();
      receiver.unsupported(new RdbKey(database, name, "array", expiresAt), why);
    } else {
      throw new BadData(
          "type %d of RDB version %d is unknown: the data is damaged, or needs a newer memdi"
              .formatted(code, version));
    }
    isInKey = false;
    expiresAt = RdbKey.NEVER;
  }

  private RdbException lacks(String type) {
    return located("it has " + type + ", which memdi does not have");
  }

  private void moduleValue(Bytes name, RdbListener receiver) throws IOException {
    long id = in.number();
    ModuleType known = ModuleType.of(id);
    if (known == null || !receiver.wants(known)) {
      String type = ModuleType.nameOf(id);
      RdbException why = lacks("the type '%s' of a module".formatted(type));
      skipModuleData();
      receiver.unsupported(new RdbKey(database, name, type, expiresAt), why);
    } else {
      receiver.key(new RdbKey(database, name, known.collection.text(), expiresAt));
      receiver.piece(known.read(in));
      receiver.endOfKey();
    }
  }

  /** Each item that a module has saved has a tag in front. */
  private void skipModuleData() throws IOException {
    for (int tag = in.next(); tag != ModuleType.END_TAG; tag = in.next()) {
      switch (tag) {
        case 1, 2 -> in.skipNumbers(1);
        case 3, 4 -> {
          var _ = in.bytes(tag == 3 ? Float.BYTES : Double.BYTES);
        }
        case ModuleType.STRING_TAG -> in.skipString();
        default -> throw BadData.damaged("the data of a module has an unknown tag");
      }
    }
  }

  /** Skips what modules have attached to the next key. */
  private void skipKeyMetadata() throws IOException {
    for (long classes = in.length(); classes > 0; classes--) {
      var _ = in.bytes(4);
      skipModuleData();
    }
  }

  private void skipSlotImport() throws IOException {
    in.skipString();
    for (long ranges = in.length(); ranges > 0; ranges--) {
      in.skipNumbers(2);
    }
  }

  private void skipArray() throws IOException {
    long count = in.length();
    in.skipNumbers(in.number() == 0 ? 0 : 1); // the index of the next insert, if it has one
    for (; count > 0; count--) {
      in.skipNumbers(1); // the index
      long tag = in.number();
      if (tag == 1 || tag == 2) {
        var _ = in.bytes(8); // an integer or a double
      } else {
        in.skipString();
      }
    }
  }

  private boolean isValkey() {
    return version >= Codes.VALKEY_9;
  }

  private RdbException located(String reason) {
    String offset = "offset " + position.getAsLong();
    return new RdbException(
        reason,
        key == null
            ? offset + ", before the first key"
            : "%skey '%s' of database %d, %s"
                .formatted(isInKey ? "" : "after ", key, databaseOfKey, offset));
  }
}
