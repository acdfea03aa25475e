package dev.memdi.recovery.salvage;

import dev.memdi.api.Keyspace;
import dev.memdi.api.NodeId;
import dev.memdi.durable.DurableLog;
import dev.memdi.durable.ReadOnlyLogs;
import dev.memdi.durable.journal.Chunked;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.DurableState;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.environment.ReplicaEnvironment;
import dev.memdi.raft.storage.DurableFold;
import dev.memdi.raft.storage.LogEvent;
import dev.memdi.raft.wire.LogSerializer;
import dev.memdi.recovery.replay.ShardReplay;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The logs that are left of one shard, the most up-to-date first. It holds no entries. */
final class ShardLogs extends ReplicaAttempts.Candidates<ShardLogs.Replica> {
  static final ReadOnlyLogs.Format<LogEvent, DurableState> FORMAT =
      new ReadOnlyLogs.Format<>(LogEvent.class, DurableFold.INSTANCE, new LogSerializer());

  /**
   * The outline of one log.
   *
   * @param isWhole whether it is a voter's log without damage
   * @param exposed whether it may lack entries that it has acknowledged
   */
  record Replica(
      Survivors.Node node,
      ReadOnlyLogs.Copy copy,
      DurableChange.Created created,
      SalvageRules.LogEnd end,
      long stamp,
      Configuration members,
      boolean isWhole,
      boolean exposed)
      implements ReplicaAttempts.Candidate {

    String ending() {
      return stamp == 0 ? "is empty" : "ends at " + Instant.ofEpochMilli(stamp);
    }

    /** Applies the whole log, since it has no commit index. Returns its entries. */
    List<Entry> replayInto(ShardReplay replay, Runnable stepped) {
      DurableLog.Recovered<DurableState> stored = copy.read(FORMAT).recovered();
      if (stored.chunks().isPresent()) {
        Chunked.Chunks chunks = stored.chunks().get();
        try {
          for (int i = 0; i < chunks.count(); i++) {
            replay.addChunk(chunks.chunk(i));
            stepped.run();
          }
        } finally {
          chunks.release();
        }
      }
      Log log = stored.state().log();
      if (replay.appliedIndex() < log.baseIndex()) {
        throw new IllegalStateException(
            "its snapshot up to index " + log.baseIndex() + " is missing");
      }
      List<Entry> entries = log.between(log.baseIndex(), log.lastIndex());
      for (Entry entry : entries) {
        replay.apply(entry);
        stepped.run();
      }
      return entries;
    }
  }

  final int shard;
  private final Optional<Replica> newest; // even if it is dropped

  /**
   * @throws IOException also if the logs have different origins
   */
  ShardLogs(List<Survivors.Node> nodes, Keyspace keyspace, int shard, SalvageRules rules)
      throws IOException {
    this.shard = shard;
    for (Survivors.Node node : nodes) {
      for (String name : ReplicaEnvironment.logNames(new NodeId(node.name(), 0), keyspace, shard)) {
        for (ReadOnlyLogs.Copy copy : node.logs().copiesOf(name)) {
          add(node, copy);
        }
      }
    }
    replicas.sort(
        Comparator.comparing(Replica::end, rules.upToDate())
            .thenComparing(Replica::isWhole)
            .reversed());
    this.newest = replicas.stream().findFirst();
    for (Replica other : replicas) {
      if (other.end.index() > 0 && lineage(other) != lineage(replicas.getFirst())) {
        throw new IOException(
            "%s and %s are of different clusters: their logs of shard %d have different origins"
                .formatted(replicas.getFirst().node.place(), other.node.place(), shard));
      }
    }
  }

  private static long lineage(Replica replica) {
    return replica.created.initialVoters().lineage();
  }

  private void add(Survivors.Node node, ReadOnlyLogs.Copy copy) {
    ReadOnlyLogs.Contents<DurableState> read = copy.read(FORMAT);
    read.damage().ifPresent(why -> flaws.add(node.place() + ": " + why));
    DurableState state = read.recovered().state();
    if (state.created().isEmpty()) {
      return;
    }
    DurableChange.Created created = state.created().get();
    Configuration members = state.log().configuration();
    boolean votes = members.isVoter(created.self());
    if (!votes) {
      flaws.add(node.place() + ": its replica is no voter, and may be far behind");
    }
    replicas.add(
        new Replica(
            node,
            copy,
            created,
            new SalvageRules.LogEnd(state.log().lastTerm(), state.log().lastIndex()),
            state.log().lastStamp(),
            members,
            votes && read.damage().isEmpty(),
            state.exposed()));
  }

  @Override
  boolean isLost() {
    return !hasIntact() || lostEnd().isPresent();
  }

  /** Whether a replica is left that is neither damaged nor catching up. */
  boolean hasIntact() {
    return replicas.stream().anyMatch(Replica::isWhole);
  }

  /**
   * Describes the entries that only a dropped log has. If a majority lacks them, they were never
   * acknowledged.
   */
  Optional<String> lostEnd() {
    return best()
        .filter(best -> !best.end.equals(newest.orElseThrow().end) && !hasMajority())
        .map(best ->
            "its newest log %s, but the newest that can be replayed %s"
                .formatted(newest.orElseThrow().ending(), best.ending()));
  }

  /**
   * Whether a majority of the voters is here with all that they have acknowledged. An older copy of
   * a directory looks like that of a follower that was behind, so it counts too.
   */
  boolean hasMajority() {
    List<NodeId> intact =
        replicas.stream()
            .filter(replica -> replica.isWhole && !replica.exposed)
            .map(replica -> replica.created.self())
            .toList();
    return !intact.isEmpty() && newest.orElseThrow().members.majority(intact::contains);
  }

  List<String> flaws() {
    return List.copyOf(flaws);
  }
}
