package dev.memdi.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.command.registry.DataCommands;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Comparisons with Redis round all times. A shard's clock stands still, so these are exact. */
class TimeRepliesTest {
  @ParameterizedTest
  @CsvSource({
    "TTL h, 7",
    "PTTL h, 7400",
    "EXPIRETIME h, 1700000007",
    "PEXPIRETIME h, 1700000007400",
    "HTTL h FIELDS 1 f, [4]",
    "HPTTL h FIELDS 1 f, [3400]",
    "HEXPIRETIME h FIELDS 1 f, [1700000004]",
    "HPEXPIRETIME h FIELDS 1 f, [1700000003400]"
  })
  void secondsOfKeysAreRoundedToTheNearestAndThoseOfFieldsUp(String request, String reply) {
    PlainShard shard = new PlainShard();
    shard.run("HSET h f v");
    shard.run("PEXPIRE h 8400");
    shard.run("HPEXPIRE h 4400 FIELDS 1 f");
    shard.advance(1000);

    assertThat(shard.run(DataCommands.operation(RandomCalls.of(request)))).isEqualTo(reply);
  }
}
