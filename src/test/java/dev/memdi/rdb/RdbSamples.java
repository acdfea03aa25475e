package dev.memdi.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.memdi.api.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;

/** The files that real servers wrote for {@code write-files.sh}, and the commands behind them. */
final class RdbSamples {
  static final List<String> FILES =
      List.of("redis-6.2", "redis-7.0", "redis-7.2", "redis-7.4", "redis-8.8", "valkey-9.1");

  /** Keeps all that a reader reports. */
  static class Recording implements RdbListener {
    final List<Object> events = new ArrayList<>();

    @Override
    public void key(RdbKey key) {
      events.add(key);
    }

    @Override
    public void piece(Piece piece) {
      events.add(piece);
    }

    @Override
    public void library(Bytes code) {
      events.add(code);
    }
  }

  private RdbSamples() {}

  static byte[] file(String name) {
    return resource(name + ".rdb");
  }

  static int version(byte[] file) {
    return Integer.parseInt(new String(file, 6, 3, ISO_8859_1));
  }

  static long read(byte[] file, RdbListener listener) throws IOException {
    return RdbReader.read(new ByteArrayInputStream(file), listener);
  }

  /** The commands that a server with that RDB version has got. */
  static List<List<String>> commands(int version) {
    return new String(resource("data.txt"), ISO_8859_1)
        .lines()
        .filter(line -> !line.startsWith("#"))
        .map(line -> List.of(line.split(" ", -1)))
        .filter(arguments -> Integer.parseInt(arguments.getFirst()) <= version)
        .map(arguments -> arguments.stream().skip(1).map(RdbSamples::expanded).toList())
        .toList();
  }

  /** Commands that show all of a key that does not depend on the clock. */
  static List<List<String>> queries(String key, String type) {
    String own =
        switch (type) {
          case "string" -> "GET %s";
          case "list" -> "LRANGE %s 0 -1";
          case "set" -> "SORT %s ALPHA";
          case "zset" -> "ZRANGE %s 0 -1 WITHSCORES";
          case "hash" -> "HLEN %s,HMGET %s a 2 b c,HPEXPIRETIME %s FIELDS 3 a b c";
          default -> "XRANGE %s - +,XPENDING %s workers";
        };
    return Stream.of((own + ",TYPE %s").replace("%s", key).split(",", -1))
        .map(line -> List.of(line.split(" ", -1)))
        .toList();
  }

  /** A payload with the right checksum. */
  static Bytes payload(byte[] body, int version) {
    ByteBuffer out = ByteBuffer.allocate(body.length + 10).order(ByteOrder.LITTLE_ENDIAN);
    out.put(body).putShort((short) version);
    Crc64 checksum = new Crc64();
    checksum.update(out.array(), 0, out.position());
    return Bytes.wrap(out.putLong(checksum.getValue()).array());
  }

  static Bytes payload(String hex) {
    return payload(HexFormat.of().parseHex(hex.replace(" ", "")), 9);
  }

  /** The values of a file as its server would have dumped them, without the footer. */
  static List<byte[]> bodies(byte[] file) throws IOException {
    ByteArrayInputStream in = new ByteArrayInputStream(file);
    List<byte[]> bodies = new ArrayList<>();
    RdbReader.read(
        in,
        new Recording() {
          private int start;
          private int nameBytes;

          @Override
          public void key(RdbKey key) {
            start = file.length - in.available();
            nameBytes = key.name().utf8().equals("123") ? 2 : 1 + key.name().length();
          }

          @Override
          public void endOfKey() {
            bodies.add(Arrays.copyOfRange(file, start - 1, file.length - in.available()));
            bodies.getLast()[0] = file[start - nameBytes - 1];
          }
        });
    return bodies;
  }

  /** A copy with a few bytes changed, inserted or removed. */
  static byte[] changed(byte[] original, Random random) {
    byte[] bytes = original.clone();
    for (int changes = 1 + random.nextInt(3); changes > 0 && bytes.length > 1; changes--) {
      int at = random.nextInt(bytes.length);
      switch (random.nextInt(6)) {
        case 0 -> bytes[at] = (byte) random.nextInt();
        case 1 ->
            bytes[at] = (byte) List.of(0, 0x80, 0x81, 0xc3, 0xf0, 0xff).get(at % 6).intValue();
        case 2 -> Arrays.fill(bytes, at, Math.min(bytes.length, at + 8), (byte) 0xff);
        case 3 -> System.arraycopy(bytes, at + 1, bytes, at, bytes.length - at - 1);
        case 4 -> System.arraycopy(bytes, at, bytes, at + 1, bytes.length - at - 1);
        default -> bytes[at] = (byte) (bytes[at] ^ (1 << random.nextInt(8)));
      }
    }
    return bytes;
  }

  private static String expanded(String argument) {
    if (!argument.startsWith("*")) {
      return argument;
    }
    int length = Integer.parseInt(argument.substring(1));
    return "abcdefg".repeat(length / 7 + 1).substring(0, length);
  }

  private static byte[] resource(String name) {
    try (InputStream in = Objects.requireNonNull(RdbSamples.class.getResourceAsStream(name))) {
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
