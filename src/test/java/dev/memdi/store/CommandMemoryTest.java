package dev.memdi.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.Allowance;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.command.CommandException;
import dev.memdi.command.PlainShard;
import dev.memdi.command.registry.DataCommands;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A command that needs too much memory is refused, and changes nothing. */
class CommandMemoryTest {
  private static final long LITTLE = 20_000;
  private static final long MUCH = 100 << 20;
  private static final String REFUSED = "limit of %d (memdi.limits.command-memory)";

  private final TestShard shard = new TestShard();

  CommandMemoryTest() {
    for (String start : List.of("RPUSH l", "SADD s", "HSET h", "ZADD z")) {
      run(MUCH, start + numbers(2000));
    }
    run(MUCH, "SET text " + "x".repeat(1000));
  }

  private static String numbers(int count) {
    return IntStream.range(0, count).mapToObj(i -> " " + i).collect(Collectors.joining());
  }

  private static Operation operation(String line) {
    return DataCommands.operation(
        DataCommands.step(Stream.of(line.split(" ")).map(Bytes::utf8).toList(), 0, 0, 1));
  }

  private static WriteBounds bounds(long memory) {
    return new WriteBounds(16 << 20, 32 << 20, memory, WriteBounds.Room.FREE);
  }

  private String run(long memory, String line) {
    shard.state.limitMemory(memory);
    Outcome outcome =
        switch (operation(line)) {
          case Operation.Write write -> shard.apply(bounds(memory), write);
          case Operation.Read read -> TableReader.outcome(shard.state.read(read, 0));
        };
    return DataCommands.outcome(outcome) instanceof Outcome.Refused(Refusal refusal)
        ? CommandException.line(refusal)
        : "done";
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "LRANGE l 0 -1",
        "SMEMBERS s",
        "HGETALL h",
        "SPOP s 900",
        "SRANDMEMBER s -900",
        "HRANDFIELD h -900",
        "COPY z text REPLACE",
        "SUNIONSTORE text s",
        "ZUNIONSTORE text 1 z",
        "SORT l STORE text",
        "SORT l BY nosort LIMIT 0 100 GET # GET # GET # GET #",
        "LCS text text"
      })
  void onlyTheMemoryDecides(String line) {
    long bytes = shard.state.bytes();

    assertThat(run(LITTLE, line)).endsWith(REFUSED.formatted(LITTLE));
    assertThat(shard.state.bytes()).isEqualTo(bytes);
    assertThat(run(MUCH, line)).isEqualTo("done");
  }

  @ParameterizedTest
  @ValueSource(strings = {"SRANDMEMBER s", "HRANDFIELD h", "ZRANDMEMBER z"})
  void aHugeCountIsRefusedAtOnce(String start) {
    assertThat(run(MUCH, start + " -" + (1L << 40))).endsWith(REFUSED.formatted(MUCH));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "XREADGROUP GROUP g d COUNT 1 CLAIM 0 STREAMS x >",
        "XADD x ACKED MAXLEN 1 2-1 f v"
      })
  void pendingEntriesThatAreSkippedNeedNoMemory(String line) {
    IntStream.rangeClosed(1, 2000).forEach(i -> run(MUCH, "XADD x 1-" + i + " f v"));
    run(MUCH, "XGROUP CREATE x g 0");
    assertThat(run(MUCH, "XREADGROUP GROUP g c STREAMS x >")).isEqualTo("done");

    assertThat(run(LITTLE, line)).isEqualTo("done");
  }

  @Test
  void theCommandsOfATransactionShareIt() {
    long bytes = shard.state.bytes();
    Operation.Steps pushes =
        new Operation.Steps(
            List.of(),
            Stream.generate(() -> (Operation.Steps) operation("RPUSH l" + numbers(20)))
                .limit(20)
                .map(one -> one.steps().getFirst())
                .toList());

    assertThat(shard.apply(bounds(LITTLE), pushes).toString()).contains(Refusal.TooLarge.MEMORY);
    assertThat(shard.state.bytes()).isLessThan(bytes + LITTLE);
  }

  @Test
  void workIsLimitedOnlyInEarlierLogs() {
    run(MUCH, "SET text " + "x".repeat(5100));
    List<Bytes> arguments = Stream.of("LCS", "text", "text", "LEN").map(Bytes::utf8).toList();
    Operation.Steps write =
        new Operation.Steps(List.of(), List.of(DataCommands.step(arguments, 0, 0, 1)));

    assertThat(shard.apply(bounds(WriteBounds.BY_WORK), write).toString())
        .contains("too much work");
    assertThat(shard.apply(bounds(MUCH), write).toString()).contains("value=5100");
  }

  @Test
  void earlierLogsKnowOneEncodingOfStrings() {
    run(MUCH, "SET text 7");
    List<Bytes> arguments = Stream.of("OBJECT", "ENCODING", "text").map(Bytes::utf8).toList();
    Operation.Steps write =
        new Operation.Steps(List.of(), List.of(DataCommands.step(arguments, 0, 0, 1)));

    assertThat(shard.apply(bounds(WriteBounds.BY_WORK), write).toString()).contains("bytes=raw");
    assertThat(shard.apply(bounds(MUCH), write).toString()).contains("bytes=int");
  }

  @Test
  void withLittleMemoryACommandAddsNoMoreThanARequestCould() {
    WriteBounds bounds = new WriteBounds(1000, LITTLE, MUCH, WriteBounds.Room.FREE);
    Operation.Write copy = (Operation.Write) operation("COPY s text REPLACE");
    Operation.Write pop = (Operation.Write) operation("LPOP l 500");
    long bytes = shard.state.bytes();

    assertThat(
            shard.entry(BurstEncoder.nearlyFull(TestShard.bounded(bounds, 100, copy))).toString())
        .contains("memdi.limits.memory");
    assertThat(shard.state.bytes()).isEqualTo(bytes);
    assertThat(shard.entry(BurstEncoder.nearlyFull(TestShard.bounded(bounds, 101, pop))).toString())
        .doesNotContain("TooLarge");
    assertThat(shard.entry(TestShard.bounded(bounds, 102, copy)).toString())
        .doesNotContain("TooLarge");
  }

  @ParameterizedTest
  @ValueSource(strings = {"COPY z to", "ZUNIONSTORE to 1 z", "SORT l STORE to", "SPOP s 900"})
  void aShortWriteThatNeedsMuchMemoryAsksForAReservation(String line) {
    long bytes = shard.state.bytes();

    Refusal.TooLarge excess = Allowance.excess(paced(1, 16 << 10, line));

    assertThat(excess).isNotNull();
    assertThat(shard.state.bytes()).isEqualTo(bytes);
    assertThat(paced(2, 2 * excess.size(), line)).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void aWriteNeedsAReservationSoonerIfManyWaitBesideIt() {
    run(MUCH, "RPUSH some " + "x".repeat(20_000));

    assertThat(paced(1, 16 << 10, "COPY some alone")).isInstanceOf(Outcome.Done.class);
    assertThat(Allowance.excess(paced(2, 1 << 10, "COPY some crowded"))).isNotNull();
  }

  @Test
  void aWriteNeedsNoReservationForItsOwnDataOrForItsRefusal() {
    assertThat(paced(1, 16 << 10, "ZADD new" + numbers(2000))).isInstanceOf(Outcome.Done.class);
    assertThat(paced(2, 16 << 10, "SETRANGE text 9 x")).isInstanceOf(Outcome.Done.class);
    run(MUCH, "RPUSH l " + "x".repeat(3 << 20));
    assertThat(paced(3, 16 << 10, "COPY l to").toString()).contains("limit=" + (2 << 20));
  }

  private Outcome paced(long sequence, long allowance, String line) {
    BurstEncoder encoder = new BurstEncoder(TestShard.EDGE + 1, bounds(2 << 20));
    encoder.markWhole();
    encoder.add(sequence, (Operation.Write) operation(line), allowance);
    return DataCommands.outcome(shard.entry(encoder.build(sequence)).getFirst());
  }

  @Test
  void largeCommandsTakeTurnsOffTheLoop() throws InterruptedException {
    LoopBudget first = new LoopBudget().limitTo(Integer.MAX_VALUE);
    LoopBudget second = new LoopBudget();
    assertThatThrownBy(() -> CommandMemory.claim(MUCH, MUCH, first))
        .isInstanceOf(LoopBudget.Exceeded.class);
    first.lift(() -> false);
    second.lift(() -> false);
    Thread other =
        new Thread(() -> {
          CommandMemory.claim(MUCH, MUCH, second);
          second.endTurn();
        });

    try {
      assertThat(CommandMemory.claim(MUCH, MUCH, first)).isNull();
      assertThat(CommandMemory.claim(LITTLE, MUCH, second)).isNull();
      other.start();
      while (other.isAlive() && other.getState() != Thread.State.WAITING) {
        Thread.yield();
      }
      assertThat(other.isAlive()).isTrue();
    } finally {
      first.endTurn();
    }
    other.join();
  }

  @Test
  void copyUnderTheOldLimitsMustFitIntoOneOperation() {
    PlainShard old = new PlainShard();
    old.useOldLimits();
    String push = "RPUSH list " + "x".repeat(1 << 20);
    for (int i = 0; i < 33; i++) {
      old.run(push);
    }

    assertThat(old.run("COPY list copy")).contains("the answer", "over the limit");
  }
}
