package dev.memdi.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.command.PlainShard;
import dev.memdi.command.registry.DataCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code XREADGROUP … CLAIM} finds by its index what the scan of memdi 0.6 finds. */
class IdleEntriesTest {
  private static final int OF_0_6 = 11;
  private static final int LATEST = ClusterView.Node.LATEST;
  private static final long MUCH = 100 << 20;
  private static final String CLAIM = "XREADGROUP GROUP g d COUNT 1 CLAIM %d STREAMS s >";

  private final TestShard shard = new TestShard();
  private WriteBounds bounds = bounds(MUCH);
  private long now = 1000;

  private static WriteBounds bounds(long memory) {
    return new WriteBounds(16 << 20, 32 << 20, memory, WriteBounds.Room.FREE);
  }

  private String run(TestShard on, int level, String line) {
    List<Bytes> words = Stream.of(line.split(" ")).map(Bytes::utf8).toList();
    Outcome outcome =
        switch (DataCommands.operation(DataCommands.step(words, 0, now, 1, level))) {
          case Operation.Write write -> on.apply(bounds, write);
          case Operation.Read read -> TableReader.outcome(on.state.read(read, 0));
        };
    return DataCommands.outcome(outcome) instanceof Outcome.Done(Result.Replied(ReplyValue it), _)
        ? PlainShard.text(it)
        : DataCommands.outcome(outcome).toString();
  }

  private String run(String line) {
    return run(shard, LATEST, line);
  }

  /** Throws if the command reads and writes more than about 100 elements. */
  private String runCheaply(String line) {
    shard.state.budget().limitTo(100);
    String reply = run(line);
    shard.state.budget().end();
    return reply;
  }

  private void deliver(TestShard on, int entries) {
    run(on, OF_0_6, "XGROUP CREATE s g 0 MKSTREAM");
    for (int id = 1; id <= entries; id++) {
      run(on, OF_0_6, "XADD s " + id + " f v");
    }
    run(on, OF_0_6, "XREADGROUP GROUP g slow STREAMS s >");
  }

  @ParameterizedTest
  @ValueSource(longs = {MUCH, 200_000})
  void workFollowsTheReturnedEntries(long memory) {
    deliver(shard, 2000);
    bounds = bounds(memory);
    for (int read = 0; read < (memory == MUCH ? 1 : 15); read++) { // they build the index
      assertThat(run(CLAIM.formatted(500))).isEqualTo("nil");
    }

    run("XADD s 5000 f v");
    assertThat(runCheaply(CLAIM.formatted(500))).isEqualTo("[s, [[5000-0, [f, v], 0, 0]]]");
    now += 500;
    assertThat(runCheaply(CLAIM.formatted(500))).isEqualTo("[s, [[1-0, [f, v], 500, 1]]]");
    assertThat(runCheaply(CLAIM.formatted(500))).isEqualTo("[s, [[2-0, [f, v], 500, 1]]]");
  }

  @Test
  void trimmedEntriesStayPendingAndAreSkippedOnce() {
    deliver(shard, 2000);
    run(CLAIM.formatted(500));
    run("XTRIM s MAXLEN 2");
    now += 500;

    assertThat(run(CLAIM.formatted(500))).contains("1999-0");
    assertThat(runCheaply(CLAIM.formatted(500))).contains("2000-0");
    assertThat(run("XPENDING s g")).startsWith("[2000, ");
  }

  @Test
  void noIndexIsBuiltBesideOlderNodesOrWithoutRoom() {
    deliver(shard, 100);
    run(shard, OF_0_6, "XGROUP CREATECONSUMER s g d");
    long bytes = shard.state.bytes();

    run(shard, OF_0_6, CLAIM.formatted(500));
    bounds = bounds.with(WriteBounds.Room.FULL);
    assertThat(run(CLAIM.formatted(500))).isEqualTo("nil");
    assertThat(shard.state.bytes()).isEqualTo(bytes);

    bounds = bounds(MUCH);
    run(CLAIM.formatted(500));
    assertThat(shard.state.bytes()).isGreaterThan(bytes + 100 * 5);
  }

  /** A cluster with nodes of 0.6 may restore it, and those would not maintain an index. */
  @Test
  void backupHasNoIndex() {
    deliver(shard, 100);
    run(CLAIM.formatted(500));
    TestShard restored = new TestShard();
    List<Integer> parts = new ArrayList<>();

    ShardSnapshot snapshot = shard.capture(64);
    ShardSnapshot.Page page = snapshot.page(0, 500, 0);
    while (!page.last()) {
      page = snapshot.page(page.next(), 500, 0);
      for (Result.Entry entry : page.entries()) {
        CollectionPart part = CollectionPart.of(entry.value());
        parts.add(part.part());
        var step = new Step.Alter(entry.key(), part.type(), part.toEdit());
        restored.apply(bounds, new Operation.Steps(List.of(), List.of(step)));
      }
    }

    assertThat(parts).containsOnly(0, 1, 2, 3, 4, 5, 6);
    now += 500;
    assertThat(run(restored, LATEST, CLAIM.formatted(500))).contains("[1-0, ");
  }

  /** Edges learn a new level at different times, so the levels mix in the log. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
  void randomCommandsGetTheRepliesOfTheScan(long seed) {
    Random random = new Random(seed);
    TestShard indexed = shard;
    TestShard scanning = new TestShard();
    for (TestShard each : List.of(indexed, scanning)) {
      deliver(each, 60);
    }
    for (int step = 0; step < 1500; step++) {
      now += random.nextInt(-3, 9);
      String line = randomCommand(random);
      boolean buildsInSteps = seed % 2 == 1 && line.contains(" CLAIM ");
      bounds = bounds(buildsInSteps ? 12_000 : MUCH);
      int level = random.nextInt(4) == 0 && !line.startsWith("XSETID") ? OF_0_6 : LATEST;
      assertThat(run(indexed, level, line))
          .as("step %d: %s", step, line)
          .isEqualTo(run(scanning, OF_0_6, line));
      indexed = step % 500 == 250 ? indexed.copy(StoreRules.SOUND) : indexed;
    }

    for (String end : List.of("XGROUP DESTROY s g", "XGROUP DESTROY s h")) {
      assertThat(run(indexed, LATEST, end)).isEqualTo(run(scanning, OF_0_6, end));
    }
    assertThat(indexed.state.bytes()).isEqualTo(scanning.state.bytes());
  }

  private static String randomCommand(Random random) {
    String group = random.nextBoolean() ? "g" : "h";
    String owner = group + " c" + random.nextInt(3);
    int id = 1 + random.nextInt(80);
    int idle = random.nextInt(150);
    return switch (random.nextInt(random.nextInt(8) == 0 ? 19 : 12)) {
      case 0, 1 -> "XADD s " + (random.nextBoolean() ? id : id % 9 + "-*") + " f v";
      case 2, 3, 4, 5 -> "XREADGROUP GROUP %s COUNT 3 CLAIM %d STREAMS s >".formatted(owner, idle);
      case 6 -> "XREADGROUP GROUP %s COUNT 3 STREAMS s %d".formatted(owner, id);
      case 7 -> "XCLAIM s %s 0 %d IDLE %d FORCE".formatted(owner, id, idle);
      case 8 -> "XAUTOCLAIM s %s %d %d COUNT 2".formatted(owner, idle, id);
      case 9 -> "XACK s %s %d".formatted(group, id);
      case 10 -> "XRESTORE s NACK %s FAIL IDS 1 %d".formatted(group, id);
      case 11 -> "XGROUP CREATE s " + group + " 0";
      case 12 -> "XGROUP DELCONSUMER s " + owner;
      case 13 -> "XGROUP SETID s %s %d".formatted(group, id);
      case 14 -> "XTRIM s MINID " + id + (random.nextBoolean() ? "" : " DELREF");
      case 15 -> "XTRIM s MAXLEN " + (random.nextBoolean() ? 0 : 40);
      case 16, 17 -> "XSETID s 0-1";
      default -> "XGROUP DESTROY s " + (random.nextInt(3) == 0 ? group : "none");
    };
  }

  @ParameterizedTest
  @ValueSource(strings = {"XSETID s 0-1", "XRESTORE s COUNTERS 0-1 1 0-0"})
  void trimmedEntryThatIsAddedAgainIsClaimed(String rewind) {
    deliver(shard, 1);
    run("XTRIM s MAXLEN 0");
    assertThat(run(CLAIM.formatted(0))).isEqualTo("nil");
    assertThat(run(rewind)).isEqualTo("OK");
    run("XADD s 1 f again");

    assertThat(run(CLAIM.formatted(0))).isEqualTo("[s, [[1-0, [f, again], 0, 1]]]");
  }
}
