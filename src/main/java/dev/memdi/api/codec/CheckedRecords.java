package dev.memdi.api.codec;

import dev.memdi.api.Bytes;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.CRC32C;

/**
 * Encodes and decodes a stream of records with checksums. Each checksum also covers the record's
 * number in the stream. So it detects missing, duplicate and reordered records as well as damaged
 * ones.
 *
 * <pre>
 *   record = kind 1 | length 4 | payload | CRC32C 4, of: number 8 | kind | length | payload
 * </pre>
 */
public final class CheckedRecords {
  private static final int HEAD = Byte.BYTES + Integer.BYTES;

  private CheckedRecords() {}

  /** One record. The caller defines what its kind means. */
  public record One(int kind, Bytes payload) {}

  /** Encodes the record with that number in the stream, counted from 0. */
  public static Bytes encode(long number, int kind, Bytes payload) {
    return encode(number, kind, payload.array(), payload.length());
  }

  static Bytes encode(long number, int kind, byte[] payload, int length) {
    ByteWriter out = new ByteWriter(HEAD + length + Integer.BYTES);
    out.putByte(kind);
    out.putInt(length);
    out.putRaw(payload, 0, length);
    out.putInt(checksum(number, out.array(), payload, length));
    return Bytes.wrap(out.array()); // it is exactly full
  }

  private static int checksum(long number, byte[] head, byte[] payload, int length) {
    CRC32C crc = new CRC32C();
    ByteWriter first = new ByteWriter(Long.BYTES);
    first.putLong(number);
    crc.update(first.array(), 0, Long.BYTES);
    crc.update(head, 0, HEAD);
    crc.update(payload, 0, length);
    return (int) crc.getValue();
  }

  /** Reads and checks records from a stream. Not thread-safe. */
  public static final class Reader {
    private final InputStream in;
    private long number;

    /** The stream must start with record 0. */
    public Reader(InputStream in) {
      this.in = in;
    }

    /**
     * Reads the next record.
     *
     * @throws EOFException if the stream ends before the end of a record
     * @throws MalformedBytesException if the record is damaged or out of order
     */
    public One next() throws IOException {
      byte[] head = take(HEAD);
      ByteReader fields = new ByteReader(head, 0, HEAD);
      int kind = fields.takeByte();
      int length = fields.takeInt();
      if (length < 0) {
        throw new MalformedBytesException(
            "record %d is damaged: its length is negative".formatted(number));
      }
      byte[] payload = take(length); // allocates as data arrives, so a wrong length is harmless
      int stored = new ByteReader(take(Integer.BYTES), 0, Integer.BYTES).takeInt();
      if (checksum(number, head, payload, length) != stored) {
        throw new MalformedBytesException(
            "record %d is damaged or out of order: its checksum does not match".formatted(number));
      }
      number++;
      return new One(kind, Bytes.wrap(payload));
    }

    /** Whether the stream has ended. Consumes a byte if it has not. */
    public boolean isAtEnd() throws IOException {
      return in.read() < 0;
    }

    private byte[] take(int length) throws IOException {
      byte[] bytes = in.readNBytes(length);
      if (bytes.length < length) {
        throw new EOFException("cut short in record " + number);
      }
      return bytes;
    }
  }
}
