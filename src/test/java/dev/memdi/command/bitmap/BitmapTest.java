package dev.memdi.command.bitmap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.command.PlainShard;
import dev.memdi.testing.TestProfile;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BitmapTest {
  private final PlainShard shard = new PlainShard();

  @Test
  void anEditKeepsTheTtlAndBitopDropsIt() {
    shard.run("SET k a PX 100");
    assertThat(shard.run("SETBIT k 6 1")).isEqualTo("0");
    assertThat(shard.run("BITFIELD k INCRBY u8 0 1")).isEqualTo("[100]");
    assertThat(shard.run("PTTL k")).isEqualTo("100");
    assertThat(shard.run("BITOP OR k k")).isEqualTo("1");
    assertThat(shard.run("PTTL k")).isEqualTo("-1");
  }

  /** The results are those of Redis 8.8. */
  @ParameterizedTest
  @CsvSource({
    "DIFF, a b c, 512", "DIFF, c a, 132165", "DIFF, none b, 0",
    "DIFF1, a b c, 394309", "DIFF1, c a, 512", "DIFF1, none b, 6684672",
    "ANDOR, a b c, 6381568", "ANDOR, c a, 6381568", "ANDOR, none b, 0",
    "ONE, a b c, 263749", "ONE, c a, 132677", "ONE, none b, 6684672"
  })
  void bitopHasTheOperationsOfRedis8(String operation, String sources, long bits) {
    shard.run("SET a ab");
    shard.run("SET b f");
    shard.run("SET c cdE");
    assertThat(shard.run("BITOP %s out %s".formatted(operation, sources)))
        .isEqualTo(sources.contains("c") ? "3" : "1");
    assertThat(shard.run("BITFIELD_RO out GET u24 0")).isEqualTo("[" + bits + "]");
  }

  @Test
  void bitopCombinesWholeStringsOfSeveralBlocks() {
    shard.run("SET a " + "ab".repeat(2500));
    shard.run("SET b " + "cdE".repeat(1500));
    shard.run("BITOP XOR out a b");
    shard.run("BITOP NOT out out");
    shard.run("BITOP XOR out out b");
    shard.run("BITOP NOT out out");
    assertThat(shard.run("GET out")).isEqualTo(shard.run("GET a"));
  }

  @Test
  void fieldsOfEachWidthChangeOnlyTheirBits() {
    Random random = new Random(TestProfile.firstSeed());
    BitSet model = new BitSet();
    for (int i = 0; i < 500; i++) {
      int width = 1 + i % Long.SIZE;
      int offset = random.nextInt(40);
      long value = random.nextLong() >> (Long.SIZE - width);
      long before = model.get(offset) ? -1 : 0;
      for (int at = 0; at < width; at++) {
        before = 2 * before + (model.get(offset + at) ? 1 : 0);
        model.set(offset + at, (value >> (width - 1 - at) & 1) == 1);
      }
      String field = " i" + width + " " + offset + " ";
      assertThat(shard.run("BITFIELD k SET" + field + value + " GET" + field.stripTrailing()))
          .isEqualTo(List.of(before, value).toString());
    }
  }

  @Test
  void newOperationsNeedTwoSourcesAndFailInOldLogs() {
    assertThat(shard.run("BITOP DIFF1 out a"))
        .isEqualTo("ERR BITOP DIFF1 must be called with at least two source keys.");
    shard.useOldLimits();
    assertThat(shard.run("BITOP DIFF1 out a b")).isEqualTo("ERR syntax error");
  }

  @Test
  void longStringsAreSearchedButNotCompared() {
    shard.run("SETBIT k 800001 1");
    assertThat(shard.run("BITPOS k 1")).isEqualTo("800001");
    assertThat(shard.run("BITCOUNT k")).isEqualTo("1");
    assertThat(shard.run("LCS k k")).startsWith(PlainShard.TOO_MUCH);
    assertThat(shard.run("SETBIT k 4294967295 1")).startsWith("ERR the value of key");
    assertThat(shard.run("STRLEN k")).isEqualTo("100001");
  }
}
