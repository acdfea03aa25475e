package dev.memdi.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.command.CommandException;
import dev.memdi.command.registry.DataCommands;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sorted sets and places on a plain state machine. */
class SortedSetsTest {
  private static final String REFUSED = "ERR this command needs too much work";

  private final TestShard shard = new TestShard();

  @Test
  @Tag("long")
  void hugeKeyIsReadInPartsAndRemovedAtOnceButLargeRangesAreRefused() {
    for (int batch = 0; batch < 30; batch++) {
      StringBuilder line = new StringBuilder("ZADD k");
      for (int i = batch * 5000; i < (batch + 1) * 5000; i++) {
        line.append(' ').append(i).append(" m").append(i);
      }
      assertThat(call(line.toString())).isEqualTo("5000");
    }

    assertThat(call("ZREMRANGEBYRANK k 1 -1")).startsWith(REFUSED);
    assertThat(call("ZRANDMEMBER k -2000000000")).endsWith("(memdi.limits.command-memory)");
    assertThat(call("ZCOUNT k (0 149998")).isEqualTo("149998");
    assertThat(call("ZREVRANGE k 0 1 WITHSCORES")).isEqualTo("m149999 149999 m149998 149998");
    assertThat(call("ZRANGEBYSCORE k 10 +inf LIMIT 140000 1")).isEqualTo("m140010");
    assertThat(call("ZRANK k m70000")).isEqualTo("70000");
    assertThat(call("GEOSEARCH k FROMLONLAT 13 52 BYRADIUS 500 km")).isEmpty();
    assertThat(call("ZREMRANGEBYSCORE k 0 150000")).isEqualTo("150000");
    assertThat(shard.state.keys()).isZero();
    assertThat(shard.state.bytes()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"31, 64, false", "32, 1, true", "1, 65, true"})
  void onlyALargeSetStoresItsMembersTwice(int others, int length, boolean twice) {
    for (int i = 0; i < others; i++) {
      call("ZADD k %d m%02d".formatted(others - i, i));
    }
    long before = shard.state.bytes();
    String member = "x".repeat(length);
    call("ZADD k 0 " + member);

    assertThat(before).isEqualTo(10 + 4L * others);
    assertThat(shard.state.bytes() - 10).isEqualTo((twice ? 2 : 1) * (4L * others + length + 1));
    assertThat(call("ZRANK k m00")).isEqualTo("" + others);
    assertThat(call("ZRANGE k %d -1".formatted(others))).isEqualTo("m00");
    assertThat(call("ZREMRANGEBYSCORE k (0 +inf")).isEqualTo("" + others);
    assertThat(call("ZADD k CH 0 %s 7 %1$s 3 y".formatted(member))).isEqualTo("2");
    assertThat(call("ZPOPMAX k 5")).isEqualTo(member + " 7 y 3");
    assertThat(shard.state.bytes()).isZero();
  }

  @Test
  void sumsStartWithTheSmallestSource() {
    call("ZADD large 0.1 m 0 x 0 y");
    call("ZADD medium 0.2 m 0 x");
    call("ZADD small 0.3 m");

    assertThat(call("ZINTER 3 large medium small WITHSCORES"))
        .as("not 0.6000000000000001")
        .isEqualTo("m 0.6");
  }

  @Test
  void searchCrossesThePoleAndFindsTheEdgeOfTheMap() {
    call("GEOADD k 0 84 here 180 85.05112878 corner -179 84 across 0 60 far");

    assertThat(call("GEOSEARCH k FROMMEMBER here BYRADIUS 1400 km ASC"))
        .isEqualTo("here corner across");
    assertThat(call("GEOSEARCH k FROMMEMBER corner BYRADIUS 0 m")).isEqualTo("corner");
  }

  @Test
  void permissionsFollowTheOptions() {
    assertThat(uses("GEORADIUS k 0 0 1 m STORE a STOREDIST STORE"))
        .containsExactly("k READ", "STORE WRITE");
    assertThat(uses("GEORADIUS k 0 0 1 m store STORE ASC"))
        .containsExactly("k READ", "STORE WRITE");
    assertThat(uses("GEORADIUSBYMEMBER k STORE 1 m")).containsExactly("k READ");
    assertThat(uses("ZADD k 1 INCR")).containsExactly("k WRITE");
    assertThat(uses("ZADD k XX incr 0 m")).containsExactly("k READ_WRITE");
  }

  private static List<String> uses(String line) {
    List<Bytes> arguments = words(line);
    return DataCommands.of(arguments).keys().find(arguments).stream()
        .map(use -> arguments.get(use.position()).utf8() + " " + use.access())
        .toList();
  }

  private static List<Bytes> words(String line) {
    return Arrays.stream(line.split(" ", -1)).map(Bytes::utf8).toList();
  }

  private String call(String line) {
    Operation operation = DataCommands.operation(DataCommands.step(words(line), 0, 0, 0));
    Result result =
        operation instanceof Operation.Write write
            ? ((Result.Many) ((Outcome.Done) shard.apply(write)).result()).results().getFirst()
            : shard.state.read((Operation.Read) operation, 0);
    return result instanceof Result.Failed failed
        ? CommandException.line(failed.refusal())
        : text(((Result.Replied) result).value());
  }

  private static String text(ReplyValue reply) {
    return switch (reply) {
      case ReplyValue.Int(long number) -> Long.toString(number);
      case ReplyValue.Bulk(Bytes bytes) -> bytes.utf8();
      case ReplyValue.Real(Bytes bytes) -> bytes.utf8();
      case ReplyValue.Aggregate all ->
          all.items().stream().map(SortedSetsTest::text).collect(Collectors.joining(" "));
      default -> reply.toString();
    };
  }
}
