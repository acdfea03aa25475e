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
  private final Salvage.Context context;
  private @Nullable List<Replayed> replayed;

  GenerationLogs(Salvage.Context context, StoredKeyspace keyspace) throws IOException {
    this.keyspace = keyspace;
    this.generation = ShardGeneration.of(keyspace.keyspace());
    this.context = context;
    List<Survivors.Node> nodes = context.survivors().nodes();
    for (int i = 0; keyspace.keyspace().isOnDisk() && i < generation.shards(); i++) {
      context.checking(keyspace, i);
      shards.add(
          new ShardLogs(nodes, keyspace.keyspace(), generation.first() + i, context.rules()));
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
          ShardReplay replay = copies.replay(logs.shard, context.spill())) {
        var _ = replica.replayInto(replay, () -> context.out().progress(work));
        return new Replayed(replay.lifecycle(), replay.unconfirmedPops());
      } catch (RuntimeException e) {
        logs.dropBest(ReplicaAttempts.damageIn(e));
      }
    }
    return new Replayed(ShardLifecycle.INITIAL, List.of());
  }
}
