package dev.memdi.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.table.BPlusTree;
import dev.memdi.table.MemoryTable;
import dev.memdi.table.StoredValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The commands that sort, merge or undo many elements at once. */
class BulkCommandsTest {
  private static final WriteBounds OLD = new WriteBounds(16 << 20, 32 << 20);

  /** Each with the work that memdi 0.2 counts. Replay must refuse what that release has refused. */
  private static final String COMMANDS =
      """
      ZUNIONSTORE out 3 y z s WEIGHTS 2 -1 3=5173
      ZUNIONSTORE out 2 long few=340
      ZINTERSTORE out 2 y z=1708
      ZDIFFSTORE out 4 z few y s=2717
      ZRANGESTORE out z 0 -1 REV=3104
      ZUNION 2 y z WITHSCORES=1808
      SUNIONSTORE out s t s=2505
      SDIFFSTORE out t s t=1207
      SINTERSTORE out s t=805
      SORT l ALPHA DESC LIMIT 5 400 STORE out=1805
      SORT s BY h->* GET # GET no:* STORE out=3606
      GEOSEARCHSTORE out z FROMLONLAT -179.9 -85 BYRADIUS 500 km DESC COUNT 300=3115
      DUMP z=604
      LPOS l m7 RANK -1=4
      LREM l 0 m7=572
      ZREMRANGEBYSCORE z 3 40=1374
      ZREMRANGEBYLEX y [m1 [m8=978
      """;

  private static final class Shard {
    final MemoryTable table = new MemoryTable();
    final WriteTransaction transaction =
        new WriteTransaction(table, new History(1 << 10, 0, StoreRules.SOUND));
    long index;

    /** Its changes stay open until the next command. */
    Result run(WriteBounds bounds, String line) {
      transaction.publish();
      transaction.begin(bounds, ++index, 0);
      return step(line);
    }

    Result step(String line) {
      List<Bytes> arguments = Stream.of(line.split(" ")).map(Bytes::utf8).toList();
      return new CommandKeys(transaction, this::alter)
          .run(DataCommands.step(arguments, 0, 0, 0).call());
    }

    Outcome alter(Step step) {
      Step.Alter alter = (Step.Alter) step;
      return new CollectionExecutor(transaction, ttl -> ttl)
          .edit(alter.key(), alter.type(), alter.edit(), 1 << 20);
    }

    List<StoredValue> elements() {
      List<StoredValue> all = new ArrayList<>();
      table.elements().cells().scan(new byte[0], null, all::add);
      return all;
    }
  }

  @Test
  void oldCallsDoTheirOldWorkAndNewOnesHaveTheSameResults() {
    Shard old = filled();
    Shard now = filled();
    StringBuilder work = new StringBuilder();
    for (String line : COMMANDS.replaceAll("=\\d+", "").lines().toList()) {
      long before = old.transaction.work();
      Result result = old.run(OLD, line);
      work.append(line).append('=').append(old.transaction.work() - before).append('\n');

      assertThat(result).as(line).isInstanceOf(Result.Replied.class);
      assertThat(now.run(large(), line)).as(line).isEqualTo(result);
      assertThat(now.elements().equals(old.elements())).as(line).isTrue();
    }
    assertThat(work).hasToString(COMMANDS);
  }

  @Test
  void eachStepIsUndoneAloneWhateverItsSize() {
    Shard shard = new Shard();
    shard.run(large(), "ZADD z" + words(20_000, n -> n + " m" + n));
    List<StoredValue> created = shard.elements();
    int first = shard.transaction.size();

    shard.step("ZADD z 1 new");
    shard.step("ZREMRANGEBYRANK z 1 18000");
    shard.step("ZRANGESTORE out z 0 -1");
    assertThat(shard.transaction.elements().growth(first))
        .isEqualTo(weight(shard.elements()) - weight(created));
    shard.transaction.undoDownTo(first);

    assertThat(shard.elements().equals(created)).isTrue();
    shard.transaction.undoDownTo(0);
    assertThat(shard.elements()).isEmpty();
  }

  private static long weight(List<StoredValue> all) {
    return all.stream().mapToLong(it -> BPlusTree.weight(it.cell())).sum();
  }

  private static WriteBounds large() {
    return new WriteBounds(16 << 20, 32 << 20, 1 << 30, WriteBounds.Room.FREE);
  }

  private static Shard filled() {
    Shard shard = new Shard();
    shard.run(OLD, "ZADD y" + words(400, n -> n % 7 + " m" + 3 * n));
    shard.run(OLD, "ZADD z" + words(600, n -> n * 37 % 50 + " m" + 2 * n));
    shard.run(OLD, "ZADD few" + words(20, n -> n + " m" + 5 * n));
    shard.run(OLD, "ZADD long" + words(30, n -> n + " " + "a".repeat(60 + n)));
    shard.run(OLD, "SADD s" + words(300, n -> "m" + 5 * n));
    shard.run(OLD, "SADD t" + words(500, n -> "m" + n));
    shard.run(OLD, "RPUSH l" + words(500, n -> "m" + n * n % 29));
    return shard;
  }

  private static String words(int count, IntFunction<String> argument) {
    return IntStream.range(0, count).mapToObj(argument).collect(Collectors.joining(" ", " ", ""));
  }
}
