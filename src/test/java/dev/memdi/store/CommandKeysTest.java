package dev.memdi.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.command.CommandException;
import dev.memdi.command.SampleRequests;
import dev.memdi.command.registry.DataCommands;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Commands in a state machine: undo, the bound on work, free memory, and the steps of older
 * commands.
 */
class CommandKeysTest {
  private static final long NOW = 1_000_000;

  private final TestShard shard = new TestShard().at(NOW);

  private Outcome outcome(WriteBounds bounds, String line) {
    List<Bytes> arguments = Stream.of(line.split(" ", -1)).map(Bytes::utf8).toList();
    return DataCommands.outcome(
        switch (DataCommands.operation(DataCommands.step(arguments, 0, NOW, 1))) {
          case Operation.Write write -> shard.apply(bounds, write);
          case Operation.Read read -> TableReader.outcome(shard.state.read(read, NOW));
        });
  }

  private String run(String line) {
    return run(WriteBounds.WIDEST, line);
  }

  private String run(WriteBounds bounds, String line) {
    Outcome outcome = outcome(bounds, line);
    return outcome instanceof Outcome.Refused(Refusal refusal)
        ? CommandException.line(refusal)
        : text(((Result.Replied) ((Outcome.Done) outcome).result()).value());
  }

  private static String text(ReplyValue reply) {
    return switch (reply) {
      case ReplyValue.Simple(String line) -> line;
      case ReplyValue.Int(long number) -> Long.toString(number);
      case ReplyValue.Bulk(Bytes bytes) -> bytes.utf8();
      case ReplyValue.Aggregate all ->
          all.items().stream().map(CommandKeysTest::text).toList().toString();
      default -> "nil";
    };
  }

  @Test
  void commandsWithStepsRunAsCalls() {
    String script =
"""
SET a 1 PX 5000 -> OK
SET a 2 NX GET -> 1
INCRBY a 4 -> 5
PTTL a -> 5000
PEXPIRETIME a -> 1005000
MSETNX a 1 b 2 -> 0
MSET b 2 c 3 -> OK
HSET h f 1 g 2 -> 2
HINCRBY h f 2 -> 3
HGETALL h -> [f, 3, g, 2]
MGET a h none -> [5, nil, nil]
GETSET h x -> WRONGTYPE Operation against a key holding the wrong kind of value
RPUSH l x y -> 2
RENAME l m -> OK
RENAME l m -> ERR no such key
LRANGE m 0 -1 -> [x, y]
OBJECT ENCODING m -> quicklist
SADD s x -> 1
SPOP s -> x
DEL a b m s none -> 3
EXISTS a c h -> 2
""";
    for (String line : script.lines().toList()) {
      String[] halves = line.split(" -> ", -1);
      assertThat(run(halves[0])).as(halves[0]).isEqualTo(halves[1]);
    }
  }

  @Test
  void everyRowRunsAsACall() {
    SampleRequests.groups().stream()
        .flatMap(group -> group.commands().stream())
        .flatMap(row -> SampleRequests.of(row).stream())
        .forEach(request ->
            assertThat(run(String.join(" ", request)))
                .as("%s", request)
                .doesNotContain("internal error"));
  }

  @Test
  void commandThatThrowsIsUndoneAndTheShardContinues() {
    Element unreadable = new Element(Bytes.utf8("m"), Bytes.EMPTY);
    Step spoil =
        new Step.Alter(
            Key.utf8("z"),
            CollectionType.SORTED_SET,
            new ElementEdit.Restore(0, true, List.of(unreadable)));
    shard.apply(new Operation.Steps(List.of(), List.of(spoil)));
    assertThat(run("RPUSH l a b")).isEqualTo("2");
    assertThat(run("SET s 1")).isEqualTo("OK");
    long bytes = shard.state.bytes();
    // each has changed something when it fails
    assertThat(run("ZADD z GT 1 a 2 m")).startsWith("ERR 'ZADD' failed with an internal error");
    assertThat(run("ZSCORE z a")).isEqualTo("nil");
    assertThat(run("LMOVE l s LEFT LEFT")).startsWith("WRONGTYPE");
    assertThat(run(new WriteBounds(8, 8), "MSET s 12345 t 12345")).contains("limit");
    assertThat(shard.state.bytes()).isEqualTo(bytes);
    assertThat(run("GET s")).isEqualTo("1");
    assertThat(run("LPOP l 2")).isEqualTo("[a, b]");
  }

  @Test
  void commandOfAnEarlierLogOverItsWorkIsUndone() {
    String many = " x".repeat((int) CommandKeys.MAX_WORK / 8);
    for (int i = 0; i < 9; i++) {
      assertThat(run("RPUSH l" + many)).containsOnlyDigits();
    }
    long bytes = shard.state.bytes();
    assertThat(run("LREM l 0 x")).contains("too much work");
    assertThat(shard.state.bytes()).isEqualTo(bytes);
    assertThat(run("LLEN l")).isEqualTo("450000");
    assertThat(run("DEL l")).isEqualTo("1");
  }

  @ParameterizedTest
  @EnumSource(names = {"FULL", "OVER_QUOTA", "DISK_FULL"})
  void withoutMemoryNothingGrowsAndConsumersContinue(WriteBounds.Room room) {
    WriteBounds bounds = new WriteBounds(1 << 20, 1 << 20, room);
    assertThat(run("RPUSH l a b")).isEqualTo("2");
    long bytes = shard.state.bytes();
    for (String adding : List.of("RPUSH l c", "RPUSH new c", "SET s 1", "HSET h f 1", "COPY l m")) {
      assertThat(outcome(bounds, adding)).isEqualTo(new Outcome.Refused(room.refusal()));
    }
    assertThat(shard.state.bytes()).isEqualTo(bytes);
    assertThat(run(bounds, "LPOP l")).isEqualTo("a");
    assertThat(run(bounds, "DEL l")).isEqualTo("1");
  }
}
