package dev.memdi.rdb;

import static dev.memdi.rdb.RdbSamples.file;
import static dev.memdi.rdb.RdbSamples.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import dev.memdi.api.Bytes;
import dev.memdi.rdb.RdbSamples.Recording;
import dev.memdi.testing.TestProfile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

class RdbReaderTest {
  private static final Bytes KEY = Bytes.utf8("k");

  @ParameterizedTest
  @FieldSource("dev.memdi.rdb.RdbSamples#FILES")
  void fileGivesTheKeysThatItsCommandsGive(String name) throws IOException {
    int version = RdbSamples.version(file(name));
    ImportingShard imported = new ImportingShard();
    read(file(name), imported);

    ImportingShard expected = ImportingShard.withSamples(version);
    assertThat(imported.keys).hasSize(version >= 12 ? 24 : 22);
    assertThat(imported.describe(imported.keys)).isEqualTo(expected.describe(imported.keys));
    assertThat(imported.run("XINFO", "STREAM", "stream", "FULL"))
        .contains("last-generated-id, 6-0", "name, lazy", "late, last-delivered-id, 5-0")
        .contains("[[1-1, bob, 1000, 7], [2-0, ann, 2000, 2], [3-0, bob, 1000, 7], [4-7, ann,")
        .doesNotContain("unowned");
    if (version >= 10) {
      for (String key : List.of("stream", "emptystream", "plainstream")) {
        assertThat(imported.run("XINFO", "STREAM", key))
            .isEqualTo(expected.run("XINFO", "STREAM", key));
      }
      assertThat(imported.run("XINFO", "GROUPS", "stream")).contains("4-7, entries-read, 5");
    }
  }

  @ParameterizedTest
  @FieldSource("dev.memdi.rdb.RdbSamples#FILES")
  void readerReportsFactsAndLibrariesAndStopsAtTheEnd(String name) throws IOException {
    byte[] file = file(name);
    InputStream in = new ByteArrayInputStream(Arrays.copyOf(file, file.length + 5));
    Map<String, String> facts = new HashMap<>();
    Recording recording =
        new Recording() {
          @Override
          public void aux(Bytes fact, Bytes value) {
            facts.put(fact.utf8(), value.utf8());
          }
        };

    assertThat(RdbReader.isRdb(Arrays.copyOf(file, 6))).isTrue();
    assertThat(RdbReader.read(in, recording)).isEqualTo(file.length);
    assertThat(in.available()).isEqualTo(5);
    assertThat(facts.get(name.replaceAll("-.*", "-ver"))).startsWith(name.replaceAll(".*-", ""));
    assertThat(recording.events.stream().filter(Bytes.class::isInstance))
        .hasSize(name.equals("redis-6.2") ? 0 : 1)
        .allMatch(code -> ((Bytes) code).utf8().startsWith("#!lua name=greeter\n"));
  }

  @Test
  void typeThatMemdiLacksIsNamedWithItsKeyAndCanBeSkipped() throws IOException {
    byte[] file = file("redis-8.8-extras");
    assertThatThrownBy(() -> read(file, new Recording())).hasMessageEndingWith("does not have");
    List<String> messages = new ArrayList<>();
    ImportingShard shard = new ImportingShard();
    read(
        file,
        new RdbListener() {
          @Override
          public void key(RdbKey key) {
            shard.key(key);
          }

          @Override
          public void piece(Piece piece) {
            shard.piece(piece);
          }

          @Override
          public void unsupported(RdbKey key, RdbException why) {
            messages.add(String.valueOf(why.getMessage()).replaceAll("offset \\d+", "offset N"));
          }
        });

    assertThat(messages)
        .containsExactlyInAnyOrder(
            "key 'array' of database 0, offset N: it has the type 'array', which memdi does not have",
            "key 'vectors' of database 0, offset N: it has the type 'vectorset' of a module, which memdi does not have");
    assertThat(shard.run("XPENDING", "jobs", "workers")).contains("[[ann, 1], [memdi:unowned, 1]]");
  }

  @Test
  void encodingsOfRedis2AreRead() throws IOException {
    assertThat(pieces("09 0a 01 01 61 02 02 6263 7878 ff")) // a zipmap with padding
        .containsExactly(
            new Piece.Fields(
                List.of(new Piece.Field(Bytes.utf8("a"), Bytes.utf8("bc"), RdbKey.NEVER))));
    assertThat(pieces("03 02 0161 03 312e35 0162 ff"))
        .containsExactly(
            new Piece.Scores(
                List.of(
                    new Piece.Score(Bytes.utf8("a"), 1.5),
                    new Piece.Score(Bytes.utf8("b"), Double.NEGATIVE_INFINITY))));
    assertThat(pieces("0a 10 10000000 0d000000 0200 00 0161 03 f3 ff"))
        .containsExactly(new Piece.Items(List.of(Bytes.utf8("a"), Bytes.utf8("2"))));

    Recording old = new Recording();
    read(withHeader("REDIS0004", "fd 0a000000 00 016b 00 ff"), old); // seconds, and no checksum
    assertThat(old.events)
        .containsExactly(
            new RdbKey(0, KEY, "string", 10_000), new Piece.Text(Bytes.EMPTY, true, true));
  }

  @ParameterizedTest
  @ValueSource(strings = {"REDIS0014 f3 01 01020304 0205 00", "VALKEY080 f3 016a 01 0005"})
  void recordsOfClustersAndModulesAreSkipped(String start) throws IOException {
    String rest = "f4 010101 f7 07 0202 03 00000000 05 0161 00 00 016b 0176 ff 0000000000000000";
    Recording recording = new Recording();
    read(withHeader(start.substring(0, 9), start.substring(9) + rest), recording);
    assertThat(recording.events).endsWith(new Piece.Text(Bytes.utf8("v"), true, true)).hasSize(2);
  }

  @Test
  void damageIsReportedWithTheKeyAndTheOffset() {
    byte[] file = file("redis-7.2");
    int at = new String(file, StandardCharsets.ISO_8859_1).indexOf("hello");
    assertThatThrownBy(() -> read(Arrays.copyOf(file, at + 2), new Recording()))
        .hasMessageStartingWith("key 'text' of database 0, offset %d: the data ends", at + 2);
    byte[] unchecked = file.clone();
    unchecked[7] = '0'; // version 1
    assertThatThrownBy(() -> read(unchecked, new Recording())).hasMessageContaining("version");
    file[at]++;
    assertThatThrownBy(() -> read(file, new Recording())).hasMessageContaining("checksum is wrong");
    assertThatThrownBy(() -> read(withHeader("VALKEY082", "18 016b"), new Recording()))
        .hasMessageContainingAll("key 'k'", "type 24 of RDB version 82", "newer memdi");
    assertThatThrownBy(() -> read(withHeader("SET a b\r\n", ""), new Recording()))
        .hasMessageContaining("not an RDB file");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "00 81 7fffffffffffff00 61",
        "01 81 7fffffffffffffff 80 03ffffff 61",
        "01 01 c3 02 80 03ffffff 0061",
        "14 80 7fffffff ffffff7f ffff f0 ffffff03 61",
        "0f 01 10 00000000000000010000000000000001 15 15000000 ffff 0101 0001 f4ffffffffffffff0f09"
      })
  void hugeLengthAllocatesNothing(String hex) {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    Bytes payload = RdbSamples.payload(hex);
    Runnable refused =
        () ->
            assertThatThrownBy(
                    () -> RdbReader.readDump(payload, 0, KEY, RdbKey.NEVER, new Recording()))
                .isInstanceOf(RdbException.class);
    refused.run(); // loads the classes
    long before = threads.getCurrentThreadAllocatedBytes();
    refused.run();
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(1 << 20);
  }

  @Test
  void endlessKeyArrivesInBoundedPieces() {
    InputStream zeros =
        new InputStream() {
          @Override
          public int read() {
            return 0;
          }

          @Override
          public int read(byte[] into, int from, int length) {
            return length;
          }
        };
    for (String type : List.of("00", "01", "02", "04", "05")) {
      byte[] start = withHeader("REDIS0009", type + "016b 81 0fffffffffffffff");
      Recording three =
          new Recording() {
            @Override
            public void piece(Piece piece) {
              super.piece(piece);
              if (events.size() > 3) {
                throw new IllegalStateException("enough");
              }
            }
          };
      InputStream in = new SequenceInputStream(new ByteArrayInputStream(start), zeros);
      assertThatThrownBy(() -> RdbReader.read(in, three)).hasMessage("enough");
    }
  }

  @ParameterizedTest
  @FieldSource("dev.memdi.rdb.RdbSamples#FILES")
  void changedFileIsNeverAccepted(String name) {
    byte[] file = file(name);
    for (int i = 0; i < TestProfile.count(8, 400); i++) {
      long seed = TestProfile.firstSeed() + i;
      Random random = new Random(seed * 0x9E3779B97F4A7C15L);
      byte[] changed =
          i % 4 == 0
              ? Arrays.copyOf(file, random.nextInt(file.length))
              : RdbSamples.changed(file, random);
      if (!Arrays.equals(changed, file)) {
        assertThatThrownBy(() -> read(changed, new Recording()), "seed %d", seed)
            .isInstanceOf(RdbException.class)
            .hasMessageContaining("offset");
      }
    }
  }

  private static List<Object> pieces(String hex) throws IOException {
    Recording recording = new Recording();
    RdbReader.readDump(RdbSamples.payload(hex), 0, KEY, RdbKey.NEVER, recording);
    return recording.events.subList(1, recording.events.size());
  }

  private static byte[] withHeader(String header, String hex) {
    return Bytes.utf8(header)
        .concat(Bytes.wrap(HexFormat.of().parseHex(hex.replace(" ", ""))))
        .array();
  }
}
