package dev.memdi.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.Allowance;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandContext;
import dev.memdi.command.DataCommand;
import dev.memdi.command.Planner;
import dev.memdi.command.RandomCalls;
import dev.memdi.command.SampleRequests;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.command.registry.KeyUses;
import dev.memdi.command.registry.KeyUses.Use;
import dev.memdi.routing.RandomOperations;
import dev.memdi.table.Elements;
import dev.memdi.table.MemoryTable;
import dev.memdi.table.StoredValue;
import dev.memdi.table.WritableTable;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No command or step reads or writes a key of the table that {@link KeyUses} does not declare. */
class KeyUsesPropertyTest {
  private final Set<Key> read = new HashSet<>();
  private final Set<Key> written = new HashSet<>();
  private final WriteExecutor executor =
      new WriteExecutor(StoreRules.SOUND, new WatchedTable(), new History(0, 0, StoreRules.SOUND));
  private long index;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DEL %s",
        "SET %s 1",
        "RPUSH %s 1 2",
        "HSET %s 1 2",
        "SADD %s 1 2",
        "ZADD %s 1 1 2 2",
        "XADD %s 1 1 2",
        "PFADD %s 1"
      })
  void eachCommandKeepsToItsKeysOnEachType(String fill) {
    for (DataCommands.Group group : SampleRequests.groups()) {
      for (DataCommand row : group.commands()) {
        for (List<String> request : SampleRequests.of(row)) {
          List<Bytes> arguments = SampleRequests.bytes(request);
          Step.Call call = row.step(arguments, 0, 0, 0);
          refill(call, fill);
          check(List.of(call));
          if (row.action() instanceof Planner planner) {
            refill(call, fill);
            var in = new Arguments(row.name(), arguments, new CommandContext.InShard(0, 0, 0));
            check(planner.plan(in).steps());
          }
        }
      }
    }
  }

  @Test
  void randomOperationsAndCallsKeepToTheirKeys() {
    Random random = new Random(1);
    RandomOperations operations = new RandomOperations(random);
    for (int i = 0; i < 2000; i++) {
      if (operations.operation() instanceof Operation.Write write) {
        check(write);
      }
      check(List.of(RandomCalls.write(random)));
      check(List.of(new Step.Call(RandomCalls.read(random).call(), false)));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "MOVE l 3",
        "COPY l m DB 3",
        "SORT l BY w_* STORE m",
        "SORT l BY nosort GET w_*->f",
        "SORT_RO l GET # GET *"
      })
  void keysThatACallDoesNotNameAreDeclared(String line) {
    check(List.of(RandomCalls.of("RPUSH l 1 2")));
    Step.Call call = RandomCalls.of(line);
    check(List.of(call));
    assertThat(call.keys().containsAll(read)).as("only named keys were read").isFalse();
  }

  @Test
  void aCallThatMisstatesItsKeysIsUnknown() {
    CommandCall call = RandomCalls.of("SUNION a b").call();
    var partial = new CommandCall(call.words(), List.of(1), 0, 0, 0, call.level());
    KeyUses.Match unknown = (_, use) -> use == Use.UNKNOWN;
    assertThat(KeyUses.anyMatch(new Operation.Call(call), unknown)).isFalse();
    assertThat(KeyUses.anyMatch(new Operation.Call(partial), unknown)).isTrue();
  }

  private void refill(Step.Call call, String fill) {
    for (Key key : call.keys()) {
      check(List.of(RandomCalls.of("DEL " + key), RandomCalls.of(fill.formatted(key))));
    }
  }

  private void check(List<Step> steps) {
    check(new Operation.Steps(List.of(), steps));
  }

  private void check(Operation.Write write) {
    read.clear();
    written.clear();
    executor.execute(write, WriteBounds.WIDEST, true, Allowance.ANY, ++index, 0);
    assertThat(read).as("read by %s", write).allMatch(key -> declares(write, key, false));
    assertThat(written).as("written by %s", write).allMatch(key -> declares(write, key, true));
    assertThat(write.keys()).as("named by %s", write).allMatch(key -> declares(write, key, false));
  }

  private static boolean declares(Operation operation, Key touched, boolean writes) {
    return KeyUses.anyMatch(
        operation,
        (key, use) ->
            (!writes || use == Use.WRITE)
                && (use.isPrefix()
                    ? touched.bytes().startsWith(key.bytes())
                    : KeyUses.nameOf(key).equals(KeyUses.nameOf(touched))));
  }

  private final class WatchedTable implements WritableTable {
    private final WritableTable table = new MemoryTable();

    @Override
    public StoredValue get(Key key) {
      read.add(key);
      return table.get(key);
    }

    @Override
    public StoredValue put(byte[] key, StoredValue stored) {
      written.add(new Key(Bytes.wrap(key)));
      return table.put(key, stored);
    }

    @Override
    public StoredValue remove(Key key) {
      written.add(key);
      return table.remove(key);
    }

    @Override
    public Elements elements() {
      return table.elements();
    }

    @Override
    public long nextDeadline() {
      return table.nextDeadline();
    }

    @Override
    public List<Key> due(long shardTime, int limit) {
      return table.due(shardTime, limit);
    }
  }
}
