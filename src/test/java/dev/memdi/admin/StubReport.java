package dev.memdi.admin;

import dev.memdi.api.EngineUsage;
import dev.memdi.api.Findings;
import dev.memdi.api.Keyspace;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.Seats;
import dev.memdi.api.resharding.ReplicaIndexes;
import dev.memdi.api.resharding.SpaceReport;
import dev.memdi.raft.environment.UnreadyIndexes;
import dev.memdi.routing.Latencies;
import dev.memdi.testing.Usages;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

/** A node with nothing to report but its replicas. A test overrides what it needs. */
@FunctionalInterface
public interface StubReport extends NodeReport {
  @Override
  default Findings findings() {
    return new Findings();
  }

  @Override
  default Optional<Keyspace> keyspaceOf(int shard) {
    return Optional.empty();
  }

  @Override
  default ShardStates shardStates() {
    return new ShardStates();
  }

  @Override
  default List<LeaderlessReport> leaderless() {
    return List.of();
  }

  @Override
  default void started(LeaderlessReport keyspace) {}

  @Override
  default void dropped(LeaderlessReport keyspace) {}

  @Override
  default SpaceReport shortage() {
    return SpaceReport.NONE;
  }

  @Override
  default void onShortage(Runnable changed) {}

  @Override
  default void fullNodes(Map<String, SpaceReport> byNode) {}

  @Override
  default long diskBytes(int shard) {
    return 0;
  }

  @Override
  default NodeUsage usage() {
    return Usages.idle(node().id(), node().memory(), 0, List.of());
  }

  @Override
  default Optional<EngineUsage> engine() {
    return Optional.empty();
  }

  @Override
  default Latencies latencies() {
    return new Latencies();
  }

  @Override
  default LongAdder blockedClients() {
    return new LongAdder();
  }

  @Override
  default LongAdder returnedElements() {
    return new LongAdder();
  }

  @Override
  default boolean knowsAllKeyspaces() {
    return true;
  }

  @Override
  default void catalogCached(Seats assignment) {}

  @Override
  default Optional<Seats> catalogAssignment() {
    return Optional.of(Seats.ANYWHERE);
  }

  @Override
  default void catalogRestored() {}

  @Override
  default boolean hasBeenInCluster() {
    return true;
  }

  @Override
  default boolean votesInCatalog() {
    return true;
  }

  @Override
  default LeaderlessBoard leaderlessBoard() {
    return new LeaderlessBoard();
  }

  @Override
  default void keyExpired() {}

  @Override
  default boolean isBehind(int shard) {
    return false;
  }

  @Override
  default boolean hasJustRecovered(int shard) {
    return false;
  }

  @Override
  default Optional<String> progress() {
    return Optional.empty();
  }

  @Override
  default boolean hasFailed(int shard) {
    return true;
  }

  @Override
  default UnreadyIndexes unreadyIndexes() {
    return new UnreadyIndexes();
  }

  @Override
  default ReplicaIndexes indexes(int shard) {
    return ReplicaIndexes.NONE;
  }

  @Override
  default boolean isBuildingIndex(int shard) {
    return false;
  }

  @Override
  default Optional<String> logFailure() {
    return Optional.empty();
  }

  @Override
  default Optional<String> leaderMissing(int shard) {
    return Optional.empty();
  }
}
