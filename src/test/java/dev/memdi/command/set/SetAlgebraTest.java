package dev.memdi.command.set;

import static dev.memdi.command.PlainShard.TOO_MUCH;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.command.PlainShard;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SetAlgebraTest {
  private final PlainShard shard = new PlainShard();

  @Test
  @Tag("long")
  void aHugeSetIsLookedUpReplacedOrRefused() {
    shard.fill("SADD huge", 410_000);
    shard.run("SADD small 5 x");
    assertThat(shard.run("SINTER huge small")).isEqualTo("[5]");
    assertThat(shard.run("SDIFF small huge")).isEqualTo("[x]");
    assertThat(shard.run("SINTERCARD 2 huge huge LIMIT 3")).isEqualTo("3");
    assertThat(shard.run("SINTERSTORE small huge")).startsWith(TOO_MUCH);
    assertThat(shard.run("SPOP huge 2000000000")).startsWith(TOO_MUCH);
    assertThat(shard.run("SCARD huge")).isEqualTo("410000");
    assertThat(shard.run("SUNIONSTORE huge small")).isEqualTo("2");
    assertThat(shard.run("SPOP huge 2000000000")).isEqualTo("[5, x]");
  }

  @Test
  void hugeCountsAreRefusedUnlessTheKeyIsMissing() {
    assertThat(shard.run("SRANDMEMBER s -2000000000")).isEqualTo("[]");
    shard.run("SADD s x");
    shard.run("HSET h f v");
    assertThat(shard.run("SRANDMEMBER s -2000000000")).startsWith(TOO_MUCH);
    assertThat(shard.run("HRANDFIELD h -2000000000")).startsWith(TOO_MUCH);
    assertThat(shard.run("HRANDFIELD h -2 WITHVALUES")).isEqualTo("[f, v, f, v]");
  }
}
