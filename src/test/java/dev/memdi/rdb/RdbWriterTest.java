package dev.memdi.rdb;

import static dev.memdi.rdb.RdbSamples.read;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.rdb.RdbSamples.Recording;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RdbWriterTest {
  private static final Bytes NAME = Bytes.utf8("name");

  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({"redis-7.2,false,REDIS0010", "redis-8.8,false,REDIS0012", "redis-7.4,true,VALKEY080"})
  void copyOfAFileHasItsContents(String name, boolean forValkey, String header) throws IOException {
    Path path = directory.resolve("copy.rdb");
    try (RdbWriter writer = new RdbWriter(path, forValkey)) {
      read(RdbSamples.file(name), writer);
      writer.finish();
    }
    assertThat(Files.readAllBytes(path)).startsWith(Bytes.utf8(header).array());
    assertThat(events(Files.readAllBytes(path))).isEqualTo(events(RdbSamples.file(name)));
  }

  @ParameterizedTest
  @CsvSource({"false,00ffff", "true,7fff"})
  void sizeOf16383BytesHasTheFormOfItsServer(boolean forValkey, String size) throws IOException {
    Path path = directory.resolve("copy.rdb");
    try (RdbWriter writer = new RdbWriter(path, forValkey)) {
      read(RdbSamples.file("redis-7.2"), writer);
      writer.finish();
    }
    assertThat(HexFormat.of().formatHex(Files.readAllBytes(path)).contains("636465" + size))
        .isTrue();
  }

  @Test
  @Tag("long")
  void keysThatExceedTheBufferAreWritten() throws IOException {
    Bytes large = Bytes.wrap(new byte[200_000]);
    List<Object> events = new ArrayList<>(List.of(new RdbKey(3, NAME, "hash", 5)));
    for (int i = 0; i < 12; i++) {
      events.add(new Piece.Fields(List.of(new Piece.Field(Bytes.utf8("f" + i), large, -1))));
    }
    events.add(new RdbKey(0, NAME, "stream", RdbKey.NEVER));
    events.add(new Piece.Counters(new StreamId(200, 0), 7, StreamId.MIN));
    events.add(new Piece.Group(NAME, StreamId.MIN, -1));
    List<List<StreamId>> ids =
        IntStream.range(0, 100)
            .mapToObj(i -> IntStream.range(1, 513).mapToObj(j -> new StreamId(i, j)).toList())
            .toList();
    for (List<StreamId> some : ids) {
      events.add(
          new Piece.Pending(NAME, some.stream().map(id -> new Piece.Delivery(id, 1, 2)).toList()));
    }
    ids.forEach(some -> events.add(new Piece.Consumer(NAME, NAME, 4, 4, some)));

    Path path = directory.resolve("large.rdb");
    try (RdbWriter writer = new RdbWriter(path, false)) {
      for (Object event : events) {
        if (event instanceof RdbKey key) {
          writer.endOfKey();
          writer.key(key);
        } else {
          writer.piece((Piece) event);
        }
      }
      writer.endOfKey();
      assertThat(writer.finish()).isEqualTo(10);
    }
    assertThat(events(Files.readAllBytes(path)).equals(events)).isTrue();
    assertThat(directory.toFile().list()).containsExactly("large.rdb");
  }

  /** Without the active times of consumers, which the writer leaves out. */
  private static List<Object> events(byte[] file) throws IOException {
    Recording recording = new Recording();
    read(file, recording);
    recording.events.replaceAll(event ->
        event instanceof Piece.Consumer(var group, var name, long seenAt, var _, var owned)
            ? new Piece.Consumer(group, name, seenAt, seenAt, owned)
            : event);
    return recording.events;
  }
}
