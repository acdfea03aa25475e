package dev.memdi.command.hyperloglog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.command.PlainShard;
import java.util.List;
import org.junit.jupiter.api.Test;

class HyperLogLogTest {
  private final PlainShard shard = new PlainShard();

  /** The numbers are those of Redis 7.2. */
  @Test
  void bothEncodingsHaveTheSizesAndCountsOfRedis() {
    shard.fill("PFADD sparse", 1000);
    shard.fill("PFADD dense", 20_000);
    assertThat(shard.run("STRLEN sparse")).isEqualTo("1923");
    assertThat(shard.run("PFCOUNT sparse")).isEqualTo("1001");
    assertThat(shard.run("STRLEN dense")).isEqualTo("12304");
    assertThat(shard.run("PFCOUNT sparse dense")).isEqualTo("19891");
  }

  @Test
  void canonicalFormDependsOnlyOnTheRegisters() {
    Bytes zeros = Bytes.wrap(new byte[12_299]);
    Bytes dense = Bytes.utf8("HYLL\0").concat(zeros);
    assertThat(HyperLogLog.canonical(HyperLogLog.EMPTY)).isEqualTo(HyperLogLog.canonical(dense));
    HyperLogLog one = new HyperLogLog(HyperLogLog.EMPTY.array());
    one.raise(7, 1);
    Bytes sparse = Bytes.wrap(one.encode());
    assertThat(HyperLogLog.canonical(sparse)).isNotEqualTo(HyperLogLog.canonical(dense));
    for (Bytes other : List.of(zeros, Bytes.utf8("HYLL"), sparse.concat(zeros))) {
      assertThat(HyperLogLog.canonical(other)).isEqualTo(other);
    }
  }

  @Test
  void aCorruptValueIsRefused() {
    shard.run("PFADD k a");
    shard.run("APPEND k more");
    assertThat(shard.run("PFCOUNT k")).startsWith("INVALIDOBJ");
    shard.run("SETRANGE k 4 x");
    assertThat(shard.run("PFADD k b")).startsWith("WRONGTYPE Key is not a valid HyperLogLog");
  }
}
