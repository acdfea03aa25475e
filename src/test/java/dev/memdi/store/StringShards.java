package dev.memdi.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.Allowance;
import dev.memdi.command.LocalScripts;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.CommitReply;
import dev.memdi.store.transaction.CommitRules;
import dev.memdi.store.transaction.LocalShards;
import dev.memdi.store.transaction.MergedTable;
import dev.memdi.store.transaction.ShardEffects;
import dev.memdi.store.transaction.TransactionCodec;
import dev.memdi.table.MemoryTable;
import dev.memdi.table.Table;
import dev.memdi.table.layered.FlushRules;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** {@link TwinShards} that take commands directly, or as the effects of a coordinator. */
final class StringShards {
  static final WriteBounds LARGE =
      new WriteBounds(512 << 20, 1 << 30, 1 << 30, WriteBounds.Room.FREE);

  final TwinShards twins;
  int effectBytes; // of the last batch

  StringShards(RandomGenerator random) {
    twins = new TwinShards(random, FlushRules.SOUND);
  }

  static Step.Call step(Object... arguments) {
    List<Bytes> all =
        Stream.of(arguments)
            .map(argument ->
                argument instanceof byte[] raw ? Bytes.wrap(raw) : Bytes.utf8("" + argument))
            .toList();
    return DataCommands.step(all, 0, 0, 7);
  }

  static Operation.Steps pipeline(List<? extends Step> steps) {
    return new Operation.Steps(List.of(), List.copyOf(steps));
  }

  static List<Result> results(Outcome outcome) {
    return ((Result.Many) ((Outcome.Done) outcome).result()).results();
  }

  Result run(WriteBounds bounds, Object... arguments) {
    return results(twins.apply(bounds, pipeline(List.of(step(arguments))))).getFirst();
  }

  ReplyValue run(Object... arguments) {
    return ((Result.Replied) run(LARGE, arguments)).value();
  }

  /** Runs steps on a snapshot of the shard, and commits their effects. */
  Outcome coordinate(Operation.Steps steps) {
    Table copy = MemoryTable.copyOf(twins.memory.state.cached()).orElseThrow();
    var executor =
        new BatchExecutor(new MergedTable(new One(copy)), LocalScripts.NONE, () -> false);
    Outcome outcome = executor.execute(steps, LARGE, Allowance.ANY);
    Bytes effects =
        new ShardEffects(
                0, executor.writes(_ -> {}).getOrDefault(0, List.of()), Optional.empty(), List.of())
            .toBytes();
    effectBytes = effects.length();
    var begun = (CommitReply.Begun) send(new CommitMessage.Begin(0, 0));
    var commit =
        new CommitMessage.Commit(
            new BatchId(0, begun.epoch(), 1),
            Map.of(),
            new TreeMap<>(Map.of(0, effects)),
            List.of(),
            List.of());
    assertThat(send(commit)).isInstanceOf(CommitReply.Applied.class);
    return outcome;
  }

  private CommitReply send(CommitMessage message) {
    var done = (Outcome.Done) twins.apply(TransactionCodec.operation(message));
    return TransactionCodec.readReply(
        ((ReplyValue.Bulk) ((Result.Replied) done.result()).value()).bytes());
  }

  private record One(Table table) implements LocalShards {
    @Override
    public int count() {
      return 1;
    }

    @Override
    public Table copy(int shard) {
      return table;
    }

    @Override
    public long shardTime(int shard) {
      return 0;
    }

    @Override
    public long epochMicros() {
      return 1;
    }

    @Override
    public CommitRules rules() {
      return StoreRules.SOUND;
    }
  }
}
