package dev.memdi.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.WriteBounds;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.table.layered.FlushRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A tree merges, walks and fills its leaves in place. An engine does not, so it is the model. */
class StoredResultsTest {
  private static final List<String> WRITES =
      List.of(
          "SINTERSTORE s2 s0 s1",
          "SDIFFSTORE s2 s0 s1",
          "SUNIONSTORE s0 s0 s2",
          "ZINTERSTORE z2 2 z0 s1",
          "ZUNIONSTORE z0 2 z0 z1",
          "ZDIFFSTORE z2 2 z0 z1",
          "ZRANGESTORE z1 z0 0 -1 REV",
          "SORT s0 ALPHA STORE l",
          "COPY z0 z2 REPLACE");

  private final Random random = new Random(1);
  private final TwinShards twins = new TwinShards(random, FlushRules.SOUND);

  @Test
  void resultsOfManyLeavesAreStoredOrRefusedAsInAnEngine() {
    for (String start : List.of("SADD s0", "SADD s1", "ZADD z0", "ZADD z1")) {
      StringBuilder line = new StringBuilder(start);
      for (int i = 0; i < 400; i++) {
        int member = random.nextInt(600);
        line.append(start.startsWith("Z") ? " " + random.nextInt(50) + " " : " ");
        line.append("m".repeat(member % 50 == 0 ? 3000 : member % 7 * 9)).append(member);
      }
      run(1 << 30, CallLogTest.parse(line.toString()));
    }
    twins.flush();
    for (String write : WRITES) {
      runWithGrowingMemory(CallLogTest.parse(write));
    }
    for (String key : List.of("s0", "z0", "l")) {
      Outcome dump = run(1 << 30, CallLogTest.parse("DUMP " + key));
      List<Bytes> restore = new ArrayList<>(CallLogTest.parse("RESTORE r 0 REPLACE"));
      var payload = (ReplyValue.Bulk) ((Result.Replied) ((Outcome.Done) dump).result()).value();
      restore.add(3, payload.bytes());
      runWithGrowingMemory(restore);
      assertThat(run(1 << 30, CallLogTest.parse("DUMP r"))).isEqualTo(dump);
    }
  }

  /** So some runs are refused in the middle of their fill. */
  private void runWithGrowingMemory(List<Bytes> words) {
    for (long memory = 40_000; !(run(memory, words) instanceof Outcome.Done); ) {
      assertThat(memory += memory / 6).as("%s", words.getFirst()).isLessThan(1 << 21);
      twins.assertSameSizes();
    }
    twins.assertSameState();
  }

  private Outcome run(long memory, List<Bytes> words) {
    var write = new Operation.Steps(List.of(), List.of(DataCommands.step(words, 0, 0, 1)));
    WriteBounds bounds = new WriteBounds(1 << 20, 1 << 24, memory, WriteBounds.Room.FREE);
    return DataCommands.outcome(twins.apply(bounds, write));
  }
}
