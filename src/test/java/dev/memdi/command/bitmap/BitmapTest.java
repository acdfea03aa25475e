package dev.memdi.command.bitmap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.command.PlainShard;
import org.junit.jupiter.api.Test;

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
