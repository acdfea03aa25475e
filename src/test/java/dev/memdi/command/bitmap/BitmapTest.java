package dev.memdi.command.bitmap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.command.PlainShard;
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
