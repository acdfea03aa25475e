package dev.memdi.rdb;

import dev.memdi.api.Bytes;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.Arrays;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Encodes numbers and strings. What it has written can be changed, and read again. */
final class RdbOutput implements Closeable {
  private static final int MAX_BUFFERED = 1 << 20;

  /** Space for a footer behind a large value, so that it is not copied again. */
  private static final int SPARE = 64;

  private final @Nullable FileChannel file; // null if all stays in memory
  private final LongConsumer allocations;
  private byte[] buffer = new byte[64];
  private int buffered;
  private long flushed;

  RdbOutput(@Nullable FileChannel file) {
    this(file, _ -> {});
  }

  /** {@code allocations} gets the bytes by which the buffer is about to grow, and may throw. */
  RdbOutput(@Nullable FileChannel file, LongConsumer allocations) {
    this.file = file;
    this.allocations = allocations;
  }

  long size() {
    return flushed + buffered;
  }

  void clear() {
    buffered = 0;
    flushed = 0;
  }

  void put(int next) throws IOException {
    makeSpace(1);
    buffer[buffered++] = (byte) next;
  }

  void put(byte[] bytes) throws IOException {
    makeSpace(bytes.length);
    System.arraycopy(bytes, 0, buffer, buffered, bytes.length);
    buffered += bytes.length;
  }

  void put(RdbOutput other) throws IOException {
    if (other.flushed == 0) {
      makeSpace(other.buffered);
      System.arraycopy(other.buffer, 0, buffer, buffered, other.buffered);
      buffered += other.buffered;
      return;
    }
    InputStream in = other.contents();
    for (long left = other.size(); left > 0; left -= MAX_BUFFERED) {
      put(in.readNBytes((int) Math.min(left, MAX_BUFFERED)));
    }
  }

  void littleEndian(long number, int bytes) throws IOException {
    for (int i = 0; i < bytes; i++) {
      put((int) (number >>> (Byte.SIZE * i)));
    }
  }

  void bigEndian(long number, int bytes) throws IOException {
    littleEndian(Long.reverseBytes(number) >>> (Long.SIZE - Byte.SIZE * bytes), bytes);
  }

  /** An unsigned number in the encoding of lengths. */
  void number(long number) throws IOException {
    if (number >>> 6 == 0) {
      put((int) number);
    } else if (number >>> 14 == 0) {
      bigEndian(0x4000 | number, 2);
    } else {
      boolean isShort = number >>> 32 == 0;
      put(isShort ? Codes.LENGTH_32 : Codes.LENGTH_64);
      bigEndian(number, isShort ? 4 : 8);
    }
  }

  void string(Bytes string) throws IOException {
    number(string.length());
    put(string.array());
  }

  /** Copies the next string from the {@link #contents} of another output. */
  void string(RdbInput from) throws IOException {
    int length = (int) from.length();
    number(length);
    makeSpace(length);
    from.copyTo(buffer, buffered, length);
    buffered += length;
  }

  /** Leaves space for a number that is not known yet. Returns its position for {@link #fillIn}. */
  long reserveNumber() throws IOException {
    put(Codes.LENGTH_64);
    put(new byte[Long.BYTES]);
    return size() - Long.BYTES;
  }

  void fillIn(long position, long number) throws IOException {
    overwrite(position, ByteBuffer.allocate(Long.BYTES).putLong(number).array());
  }

  /** Replaces bytes of one {@link #put}, which are all in the file or all in the buffer. */
  void overwrite(long position, byte[] bytes) throws IOException {
    if (file != null && position < flushed) {
      write(file, ByteBuffer.wrap(bytes), position);
    } else {
      System.arraycopy(bytes, 0, buffer, (int) (position - flushed), bytes.length);
    }
  }

  /** Starts with the {@link #size} bytes that were written. It needs no closing. */
  InputStream contents() throws IOException {
    if (file == null || flushed == 0) {
      return new ArrayInput(buffer, buffered);
    }
    flush();
    return new BufferedInputStream(Channels.newInputStream(file.position(0)));
  }

  /** Appends the checksum of all that was written. */
  void putChecksum() throws IOException {
    Crc64 checksum = new Crc64();
    InputStream in = contents();
    for (long left = size(); left > 0; left -= MAX_BUFFERED) {
      checksum.update(in.readNBytes((int) Math.min(left, MAX_BUFFERED)));
    }
    littleEndian(checksum.getValue(), Long.BYTES);
  }

  void flush() throws IOException {
    if (file != null) {
      write(file, ByteBuffer.wrap(buffer, 0, buffered), flushed);
      flushed += buffered;
      buffered = 0;
    }
  }

  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }

  private void makeSpace(int bytes) throws IOException {
    if (buffered + bytes > MAX_BUFFERED) {
      flush();
    }
    if (bytes > buffer.length - buffered) {
      long length = Math.max(buffer.length * 3L / 2, (long) buffered + bytes + SPARE);
      allocations.accept(length - buffer.length);
      buffer = Arrays.copyOf(buffer, Math.toIntExact(length));
    }
  }

  private static void write(FileChannel file, ByteBuffer bytes, long position) throws IOException {
    while (bytes.hasRemaining()) {
      var _ = file.write(bytes, position + bytes.position());
    }
  }
}
