package dev.memdi.recovery.salvage;

import static dev.memdi.api.jdk.Words.counted;

import dev.memdi.api.HashSlot;
import dev.memdi.api.Operation;
import dev.memdi.api.resharding.ShardLifecycle;
import dev.memdi.command.Popped;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.recovery.replay.KnownCommits;
import dev.memdi.recovery.replay.ShardReplay;
import dev.memdi.recovery.salvage.Survivors.StoredKeyspace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Replays the shards of one keyspace with leaders. The first shard must come first. */
final class ShardSalvage {
  private final GenerationChoice choice;
  private final StoredKeyspace keyspace;
  private final Salvage.Context context;
  private final long shardTime;
  private final SalvageReport report;

  private Optional<KnownCommits> commits = Optional.empty(); // until the first shard is replayed
  private List<Popped> popsOfFirst = List.of(); // a transaction may have popped from any shard
  private SalvageReport ofAttempt = new SalvageReport(); // counts only if its keys stay

  ShardSalvage(
      Salvage.Context context, GenerationChoice choice, long shardTime, SalvageReport report) {
    this.choice = choice;
    this.keyspace = choice.logs().keyspace;
    this.context = context;
    this.shardTime = shardTime;
    this.report = report;
  }

  static String name(StoredKeyspace keyspace, int shard) {
    return "shard %d of %s".formatted(shard, keyspace.name());
  }

  /** Passes on the keys of the best log. If its store is damaged, the next one follows. */
  void salvage(ShardLogs logs, int number) throws IOException {
    ReplicaAttempts attempts = new ReplicaAttempts(context.out(), number);
    Optional<ShardLogs.Replica> used =
        attempts.run(logs, replica -> attempt(replica, logs.shard, attempts));
    String source =
        used.map(replica ->
                " from %s; %s"
                    .formatted(
                        replica.node().place(),
                        used.equals(logs.best())
                            ? "its log " + replica.ending()
                            : "the keys after its damage are missing"))
            .orElse("");
    report.found.add(
        name(keyspace, logs.shard) + ": " + counted(context.out().endShard(), "key") + source);
    if (used.isPresent()) {
      report.losses.addAll(ofAttempt.losses);
      report.warnings.addAll(ofAttempt.warnings);
    }
  }

  private void attempt(ShardLogs.Replica replica, int shard, ReplicaAttempts to)
      throws IOException {
    ofAttempt = new SalvageReport();
    try (Survivors.Copies copies = replica.node().stores().of(keyspace);
        ShardReplay replay = copies.replay(shard, context.spill())) {
      export(replica, replay, shard, to);
    }
  }

  private void export(ShardLogs.Replica replica, ShardReplay replay, int shard, ReplicaAttempts to)
      throws IOException {
    String name = name(keyspace, shard);
    String work = "%s: replaying the log in %s".formatted(name, replica.node().place());
    Runnable progress = () -> context.out().progress(work);
    int own = shard - keyspace.keyspace().first();
    if (own == 0) {
      commits = Optional.empty();
    }
    KnownCommits known = commits.orElseGet(KnownCommits::new);
    Runnable stepped =
        () -> {
          if (own == 0) {
            known.note(replay.transactions());
          }
          progress.run();
        };
    List<Entry> entries = replica.replayInto(replay, stepped);
    judge(replay.lifecycle(), name, own);
    long revision = replay.appliedIndex();
    if (own == 0) {
      commits = Optional.of(known);
      popsOfFirst = replay.unconfirmedPops();
    }
    List<String> torn = new ArrayList<>();
    if (context.rules().completesDecisions()) {
      known.release(own, replay, progress);
      if (own > 0 && commits.isPresent()) {
        known.lackedBy(own, replay.transactions()).ifPresent(torn::add);
        known.aheadIn(replay.transactions(), entries).ifPresent(torn::add);
      }
    }
    int returned = returnPops(own, replay);
    torn.forEach(what -> ofAttempt.losses.add(name + " " + what));
    if (returned > 0) {
      ofAttempt.warnings.add(
          "%s has %s again whose delivery was not confirmed"
              .formatted(name, counted(returned, "popped element")));
    }
    to.begin(revision);
    replay.export(shardTime, page -> to.page(page.entries(), page.collections()));
  }

  private void judge(ShardLifecycle lifecycle, String name, int own) {
    if (lifecycle.isLoading()
        && context.rules().requiresAllLoads()
        && !choice.logs().shards.get(own).hasMajority()) {
      ofAttempt.losses.add(name + " may lack any of its keys: its log ends during a resharding");
    }
    lifecycle
        .successor()
        .filter(next -> !choice.knows(next))
        .ifPresent(next ->
            ofAttempt.losses.add(
                "%s was replaced by the shards %d to %d, which are in none of these directories"
                    .formatted(name, next.first(), next.end() - 1)));
  }

  /** Puts unconfirmed pops back, as the shard's next leader would. Returns their elements. */
  private int returnPops(int own, ShardReplay replay) {
    List<Popped> pops = new ArrayList<>(choice.popsOfRetired());
    pops.addAll(popsOfFirst);
    if (own > 0) {
      pops.addAll(replay.unconfirmedPops());
    }
    int shards = keyspace.keyspace().shards();
    int elements = 0;
    for (Popped pop : pops.reversed()) {
      if (HashSlot.shardOf(HashSlot.of(pop.key()), shards) == own) {
        var _ = replay.applyNext(new Operation.Steps(List.of(), List.of(pop.step())));
        elements += pop.size();
      }
    }
    return elements;
  }
}
