package dev.memdi.rdb;

import static dev.memdi.rdb.ImportingShard.NOW;
import static dev.memdi.rdb.RdbSamples.payload;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.OwnRefusals;
import dev.memdi.command.PlainShard;
import dev.memdi.testing.TestProfile;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

class DumpRestoreTest {
  private static final Bytes TEXT = payload("00 0176");

  private final ImportingShard shard = new ImportingShard();

  @ParameterizedTest
  @FieldSource("dev.memdi.rdb.RdbSamples#FILES")
  void valuesOfRealServersAreRestoredAndDumpedAgain(String name) throws IOException {
    byte[] file = RdbSamples.file(name);
    ImportingShard imported = new ImportingShard();
    RdbSamples.read(file, imported);
    List<byte[]> bodies = RdbSamples.bodies(file);
    List<RdbKey> keys = imported.keys.stream().filter(key -> key.database() == 0).toList();
    ImportingShard second = new ImportingShard();

    for (int i = 0; i < keys.size(); i++) {
      Bytes key = keys.get(i).name();
      long ttl = Math.max(0, keys.get(i).expiresAt());
      Bytes payload = payload(bodies.get(i), RdbSamples.version(file));
      assertThat(shard.run("RESTORE", key, ttl, payload, "ABSTTL")).isEqualTo("OK");
      assertThat(shard.dump(key)).isEqualTo(imported.dump(key));
      assertThat(second.run("RESTORE", key, ttl, shard.dump(key), "ABSTTL")).isEqualTo("OK");
    }

    assertThat(second.describe(keys)).isEqualTo(imported.describe(keys));
    assertThat(shard.run("XINFO", "STREAM", "stream", "FULL"))
        .isEqualTo(imported.run("XINFO", "STREAM", "stream", "FULL"));
  }

  @Test
  void dumpHasTheOldestVersionThatHoldsTheValue() {
    ImportingShard samples = ImportingShard.withSamples(12);
    assertThat(
            List.of("text", "list", "largezset", "smallhash", "plainstream", "stream", "smallttls"))
        .map(samples::dump)
        .map(dump -> (int) dump.at(dump.length() - 10))
        .containsExactly(9, 9, 9, 9, 9, 10, 12);
  }

  @Test
  void replaceRemovesTheOldValueAndItsTtl() {
    assertThat(shard.run("RESTORE", "k", 5000, payload("01 01 0161"))).isEqualTo("OK");
    assertThat(shard.run("PTTL", "k")).isEqualTo("5000");
    assertThat(shard.run("RESTORE", "k", 0, TEXT)).startsWith("BUSYKEY");
    assertThat(shard.run("RESTORE", "k", 0, payload("01 01 0162"), "replace")).isEqualTo("OK");
    assertThat(shard.run("LRANGE", "k", 0, -1) + shard.run("PTTL", "k")).isEqualTo("[b]-1");
    assertThat(shard.run("RESTORE", "k", NOW, TEXT, "REPLACE", "ABSTTL")).isEqualTo("OK");
    assertThat(shard.run("DUMP", "k")).isEqualTo("nil");
  }

  @Test
  void expiredFieldsAreLeftOut() {
    Piece.Field expired = new Piece.Field(Bytes.utf8("a"), Bytes.EMPTY, NOW);
    Piece.Field live = new Piece.Field(Bytes.utf8("b"), Bytes.EMPTY, NOW + 1);
    Bytes both =
        ValueWriter.payload(List.of(new Piece.Fields(List.of(expired, live)))::forEach, _ -> {});
    Bytes none = ValueWriter.payload(List.of(new Piece.Fields(List.of(expired)))::forEach, _ -> {});
    assertThat(shard.run("RESTORE", "k", 0, both)).isEqualTo("OK");
    assertThat(shard.run("HPTTL", "k", "FIELDS", 2, "a", "b")).isEqualTo("[-2, 1]");
    assertThat(shard.run("RESTORE", "k", 0, none, "REPLACE")).isEqualTo("OK");
    assertThat(shard.run("EXISTS", "k")).isEqualTo("0");
  }

  @Test
  void badPayloadChangesNothing() {
    assertThat(shard.run("SET", "k", "old")).isEqualTo("OK");
    for (String hex : List.of("02 00", "02 02 0161 0161", "05 01 0161 000000000000f87f", "63")) {
      assertThat(shard.run("RESTORE", "k", 0, payload(hex), "REPLACE"))
          .startsWith("ERR Bad data format: ");
    }
    Bytes huge =
        ValueWriter.payload(
            List.of(new Piece.Items(Collections.nCopies(50_000, Bytes.wrap(new byte[250]))))
                ::forEach,
            _ -> {});
    assertThat(shard.run("RESTORE", "k", 0, huge, "REPLACE")).startsWith(PlainShard.TOO_MUCH);
    shard.useOldLimits();
    assertThat(shard.run("RESTORE", "k", 0, payload("00 c3 01 8010000000 00"), "REPLACE"))
        .endsWith("too large when it is decompressed");
    assertThat(shard.run("GET", "k")).isEqualTo("old");
  }

  @Test
  @Tag("long")
  void elementsThatAreNotStoredAreBoundedToo() {
    // A compressed listpack of 8 MB with four million elements, for a key that has expired
    int runs = 30_000;
    int size = 9 + 264 * runs;
    String packed =
        "07 %08x ffff 0101 %s 00ff".formatted(Integer.reverseBytes(size), "e0ff01".repeat(runs));
    Bytes set = payload("14 c3 80%08x 80%08x %s".formatted(11 + 3 * runs, size, packed));
    assertThat(shard.run("RESTORE", "k", 1, set, "ABSTTL")).startsWith(PlainShard.TOO_MUCH);
    shard.useOldLimits();
    assertThat(shard.run("RESTORE", "k", 1, set, "ABSTTL"))
        .endsWith("too large when it is decompressed");
  }

  @Test
  void xrestoreKeepsAStreamConsistent() {
    assertThat(shard.run("XADD", "k", "5-0", "a", "b")).isEqualTo("5-0");
    assertThat(shard.run("XRESTORE", "k", "COUNTERS", "4-0", 1, "0-0")).contains("do not fit");
    assertThat(shard.run("XRESTORE", "k", "COUNTERS", "5-0", 0, "0-0")).contains("do not fit");
    assertThat(shard.run("XRESTORE", "k", "PENDING", "g", "1-0", 1, 1)).startsWith("NOGROUP");
    assertThat(shard.run("XGROUP", "CREATE", "k", "g", 0)).isEqualTo("OK");
    assertThat(shard.run("XRESTORE", "k", "PENDING", "g", "1-0", 1, 1)).isEqualTo("OK");
    assertThat(shard.run("XRESTORE", "k", "PENDING", "g", "1-0", 1, 1)).endsWith("pending twice");
    assertThat(shard.run("XRESTORE", "k", "CONSUMER", "g", "a", 1, 1, "1-0")).isEqualTo("OK");
    assertThat(shard.run("XRESTORE", "k", "CONSUMER", "g", "b", 1, 1, "1-0")).endsWith("one has");
    assertThat(shard.run("XPENDING", "k", "g")).isEqualTo("[1, 1-0, 1-0, [[a, 1]]]");
  }

  /** The checksums are right, so each change reaches the decoder. */
  @ParameterizedTest
  @FieldSource("dev.memdi.rdb.RdbSamples#FILES")
  void changedPayloadIsRefusedOrGivesAUsableKey(String name) throws IOException {
    byte[] file = RdbSamples.file(name);
    List<byte[]> bodies =
        RdbSamples.bodies(file).stream().filter(body -> body.length < 2000).toList();
    int accepted = 0;
    int count = TestProfile.count(200, 5000);
    for (int i = 0; i < count; i++) {
      long seed = TestProfile.firstSeed() + i;
      Random random = new Random(seed * 0x9E3779B97F4A7C15L);
      byte[] body = RdbSamples.changed(bodies.get(random.nextInt(bodies.size())), random);
      String reply =
          shard.run("RESTORE", "k", 0, payload(body, RdbSamples.version(file)), "REPLACE");
      assertThat(reply).as("seed %d", seed).matches("(?s)OK|ERR Bad data format: .*");
      if (reply.equals("OK") && shard.run("EXISTS", "k").equals("1")) {
        accepted++;
        assertThat(shard.run("RESTORE", "copy", 0, shard.dump("k"), "REPLACE"))
            .as("seed %d", seed)
            .isEqualTo("OK");
        assertThat(shard.dump("copy")).as("seed %d", seed).isEqualTo(shard.dump("k"));
        assertThat(
                shard.run("XINFO", "STREAM", "k", "FULL")
                    + shard.run("XAUTOCLAIM", "k", "workers", "c", 0, 0))
            .as("seed %d", seed)
            .doesNotContain(OwnRefusals.INTERNAL);
      }
    }
    assertThat(accepted).isBetween(1, count - 1);
  }
}
