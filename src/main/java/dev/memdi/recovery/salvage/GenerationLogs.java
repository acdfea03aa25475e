package dev.memdi.recovery.salvage;

import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.api.resharding.ShardLifecycle;
import dev.memdi.command.Popped;
import dev.memdi.recovery.replay.ShardReplay;
import dev.memdi.recovery.salvage.Survivors.StoredKeyspace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The logs that are left of one generation of a keyspace. The first question about its part in a
 * resharding replays them, since an entry alone does not show whether it had an effect.
 */
final class GenerationLogs {
  private record Replayed(ShardLifecycle lifecycle, List<Popped> pops) {}

  final StoredKeyspace keyspace;
  final ShardGeneration generation;
  final List<ShardLogs> shards = new ArrayList<>();
  private final ShardReplay.Spill spill;
  private final SalvageOutput out;
  private @Nullable List<Replayed> replayed;

  GenerationLogs(
      List<Survivors.Node> nodes,
      StoredKeyspace keyspace,
      SalvageRules rules,
      ShardReplay.Spill spill,
      SalvageOutput out)
      throws IOException {
    this.keyspace = keyspace;
    this.generation = ShardGeneration.of(keyspace.keyspace());
    this.spill = spill;
    this.out = out;
    for (int i = 0; keyspace.keyspace().isOnDisk() && i < generation.shards(); i++) {
      out.progress(
          "%s: checking logs, %d of %d".formatted(keyspace.name(), i + 1, generation.shards()));
      shards.add(new ShardLogs(nodes, keyspace.keyspace(), generation.first() + i, rules));
    }
  }

  boolean hasLostShard() {
    return shards.stream().anyMatch(ShardLogs::isLost);
  }

  /** Whether any shard was opened, which only a committed retirement allows. */
  boolean wasOpened() {
    return replayed().stream().anyMatch(shard -> shard.lifecycle.openedAt() > 0);
  }

  /** Whether any shard has retired in favour of that generation. */
  boolean names(ShardGeneration successor) {
    return replayed().stream()
        .anyMatch(shard -> shard.lifecycle.successor().filter(successor::equals).isPresent());
  }

  /**
   * Whether each log has all that was copied into its shard, provided that the switch has
   * committed. A single replica that is not open yet may lag behind the last loads.
   *
   * @param mayBeFirst whether the keyspace may have begun with these shards, so that they were
   *     never loaded or opened
   */
  boolean hasAllLoads(boolean mayBeFirst) {
    return IntStream.range(0, shards.size())
        .filter(i -> !shards.get(i).hasMajority())
        .mapToObj(i -> replayed().get(i).lifecycle)
        .allMatch(shard -> shard.openedAt() > 0 || (mayBeFirst && !shard.isLoading()));
  }

  List<Popped> unconfirmedPops() {
    return replayed().stream().flatMap(shard -> shard.pops.stream()).toList();
  }

  private List<Replayed> replayed() {
    if (replayed == null) {
      replayed = shards.stream().map(this::replay).toList();
    }
    return replayed;
  }

  private Replayed replay(ShardLogs logs) {
    String work = ShardSalvage.name(keyspace, logs.shard) + ": looking for a resharding";
    while (logs.best().isPresent()) {
      ShardLogs.Replica replica = logs.best().orElseThrow();
      try (Survivors.Copies copies = replica.node().stores().of(keyspace);
          ShardReplay replay = copies.replay(logs.shard, spill)) {
        var _ = replica.replayInto(replay, () -> out.progress(work));
        return new Replayed(replay.lifecycle(), replay.unconfirmedPops());
      } catch (RuntimeException e) {
        logs.dropBest(ReplicaDamage.describe(e));
      }
    }
    return new Replayed(ShardLifecycle.INITIAL, List.of());
  }
}
