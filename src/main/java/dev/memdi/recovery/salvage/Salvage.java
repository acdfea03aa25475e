package dev.memdi.recovery.salvage;

import dev.memdi.api.Keyspace;
import dev.memdi.api.jdk.Words;
import dev.memdi.recovery.replay.ShardReplay;
import dev.memdi.recovery.salvage.Survivors.StoredKeyspace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One salvage. The constructor reads all logs once, so that missing shards are known before the
 * long work begins. {@link #run} then replays one shard at a time.
 */
public final class Salvage {
  /** What all parts of a salvage use. */
  record Context(
      Survivors survivors, SalvageRules rules, ShardReplay.Spill spill, SalvageOutput out) {
    /** Reports the progress of the first pass over the logs. */
    void checking(StoredKeyspace stored, int shard) {
      int shards = stored.keyspace().shards();
      out.progress("%s: checking logs, %d of %d".formatted(stored.name(), shard + 1, shards));
    }
  }

  private final Context context;
  private final List<StoredKeyspace> keyspaces = new ArrayList<>();
  private final Map<String, GenerationChoice> choices = new HashMap<>();
  private final Map<String, List<PartitionSalvage>> partitions = new HashMap<>();
  private final SalvageReport report = new SalvageReport();
  private long shardTime;

  /**
   * @param spill for a shard without a storage engine that outgrows the heap
   * @param out gets only progress until {@link #run}
   * @throws IOException also if the logs are of different clusters
   */
  public Salvage(
      Survivors survivors, SalvageRules rules, ShardReplay.Spill spill, SalvageOutput out)
      throws IOException {
    this.context = new Context(survivors, rules, spill, out);
    for (StoredKeyspace stored : survivors.keyspaces()) {
      if (stored.leaderless().isPresent()) {
        addLeaderless(stored);
      } else {
        addWithLeaders(stored);
      }
    }
  }

  private void addWithLeaders(StoredKeyspace stored) throws IOException {
    GenerationChoice choice = new GenerationChoice(context, stored);
    for (ShardLogs logs : choice.logs().shards) {
      shardTime = Math.max(shardTime, logs.best().map(ShardLogs.Replica::stamp).orElse(0L));
    }
    choices.put(stored.name(), choice);
    keyspaces.add(choice.logs().keyspace);
  }

  private void addLeaderless(StoredKeyspace stored) throws IOException {
    Keyspace keyspace = stored.keyspace();
    List<PartitionSalvage> all = new ArrayList<>();
    for (int i = 0; keyspace.isOnDisk() && i < keyspace.shards(); i++) {
      context.checking(stored, i);
      all.add(new PartitionSalvage(context.survivors, stored, i, context.out));
    }
    partitions.put(stored.name(), all);
    keyspaces.add(stored);
  }

  /** The keyspaces, with the shards that {@link #run} passes on. */
  public List<StoredKeyspace> keyspaces() {
    return List.copyOf(keyspaces);
  }

  /** The newest stamp of all shards, or 0. TTLs count from it, since an idle shard's is old. */
  public long shardTime() {
    return shardTime;
  }

  /** The shards and partitions that are missing or damaged, as far as that is known yet. */
  public List<String> losses() {
    SalvageReport known = new SalvageReport();
    keyspaces.forEach(keyspace -> judge(keyspace, known));
    return known.losses();
  }

  /**
   * Passes on all keys. Call it once.
   *
   * @param nowMillis the wall clock, by which leaderless keys expire
   * @throws dev.memdi.engine.EngineException if a store in the scratch directory fails
   */
  public SalvageReport run(long nowMillis) throws IOException {
    report.warnings.addAll(context.survivors.warnings());
    int number = 0;
    for (StoredKeyspace keyspace : keyspaces) {
      if (!keyspace.keyspace().isOnDisk()) {
        for (int i = 0; i < keyspace.keyspace().shards(); i++) {
          context.out.beginShard(number++, 0);
          var _ = context.out.endShard();
        }
        report.warnings.add(
            "keyspace %s was only in memory, so it is empty".formatted(keyspace.name()));
      } else if (keyspace.leaderless().isPresent()) {
        long keys = 0;
        for (PartitionSalvage partition : partitionsOf(keyspace)) {
          keys += partition.salvage(number++, nowMillis);
        }
        report.found.add(
            "leaderless %s: %s".formatted(keyspace.name(), Words.counted(keys, "key")));
        report.warnings.add(
            "keyspace %s is leaderless, so it may lack writes that only other nodes had"
                .formatted(keyspace.name()));
      } else {
        ShardSalvage ofKeyspace =
            new ShardSalvage(context, choiceOf(keyspace).orElseThrow(), shardTime, report);
        for (ShardLogs logs : shardsOf(keyspace)) {
          ofKeyspace.salvage(logs, number++);
        }
      }
      judge(keyspace, report);
    }
    return report;
  }

  /**
   * Whether each shard with leaders and a disk has every write that a quorum has acknowledged,
   * provided that no directory is an older copy.
   */
  public boolean hasMajorities() {
    return choices.values().stream()
        .allMatch(choice ->
            choice.isNewest() && choice.logs().shards.stream().allMatch(ShardLogs::hasMajority));
  }

  private Optional<GenerationChoice> choiceOf(StoredKeyspace keyspace) {
    return Optional.ofNullable(choices.get(keyspace.name()));
  }

  private List<ShardLogs> shardsOf(StoredKeyspace keyspace) {
    return choiceOf(keyspace).map(choice -> choice.logs().shards).orElse(List.of());
  }

  private List<PartitionSalvage> partitionsOf(StoredKeyspace keyspace) {
    return partitions.getOrDefault(keyspace.name(), List.of());
  }

  private void judge(StoredKeyspace keyspace, SalvageReport into) {
    choiceOf(keyspace).ifPresent(choice -> choice.judge(into));
    List<String> unsure = new ArrayList<>();
    for (ShardLogs logs : shardsOf(keyspace)) {
      String name = ShardSalvage.name(keyspace, logs.shard);
      Optional<String> lostEnd = logs.lostEnd().filter(_ -> logs.hasIntact());
      if (lostEnd.isPresent()) {
        into.losses.add(
            "%s lacks writes: %s (%s)"
                .formatted(name, lostEnd.get(), String.join("; ", logs.flaws())));
      } else {
        judge(name, logs.isLost(), logs.flaws(), into);
      }
      if (!logs.hasMajority()) {
        unsure.add(Integer.toString(logs.shard));
      }
    }
    for (PartitionSalvage partition : partitionsOf(keyspace)) {
      judge(partition.name, partition.isLost(), partition.flaws(), into);
    }
    if (!unsure.isEmpty()) {
      into.warnings.add(
          ("keyspace %s may lack acknowledged writes, and parts of transactions: no majority of"
                  + " complete logs is here for %s")
              .formatted(
                  keyspace.name(),
                  unsure.size() == shardsOf(keyspace).size()
                      ? "any shard"
                      : (unsure.size() == 1 ? "shard " : "shards ") + Words.listed(unsure)));
    }
  }

  private static void judge(String name, boolean isLost, List<String> flaws, SalvageReport into) {
    String details = String.join("; ", flaws);
    if (isLost) {
      into.losses.add(
          flaws.isEmpty()
              ? name + " is in none of these directories"
              : "%s has no intact replica here (%s)".formatted(name, details));
    } else if (!flaws.isEmpty()) {
      into.warnings.add("%s has an intact replica, but not all are (%s)".formatted(name, details));
    }
  }
}
