package dev.memdi.admin;

import dev.memdi.api.CatalogState;
import dev.memdi.api.ClusterOperation;
import dev.memdi.api.ClusterPlacement;
import dev.memdi.api.ClusterSetting;
import dev.memdi.api.EngineUsage;
import dev.memdi.api.Keyspace;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.ReplicaMove;
import dev.memdi.api.Status;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.api.admin.ReshardingStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Throws at each call that a test has not provided for. */
public abstract class StandInAdministration implements ClusterAdministration {
  @Override
  public CompletionStage<Status.Node> node() {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<Status.Cluster> cluster() {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<List<Status.Node>> nodes() {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<ClusterHealth> health(int replicas) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<Optional<EngineUsage>> engine() {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<Optional<String>> probe(Probe probe) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<Boolean> isServing(Keyspace keyspace) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<Status.Losses> losses() {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<List<NodeUsage>> usage() {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<Map<String, StoredData>> storedData() {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<Map<String, StoredData>> dropUnusedData(String keyspace) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<Verdict> execute(AdminCommand command) {
    throw new UnsupportedOperationException();
  }

  @Override
  public ClusterAdministration within(Duration timeout) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Optional<String> primary() {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<List<ClusterOperation>> operations(long from) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<CatalogState> catalogState() {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<ClusterPlacement> placement() {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<List<ReplicaMove>> moves() {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<List<ReshardingStatus>> reshardings() {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<Verdict> planResharding(String keyspace, int shards) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<List<ClusterSetting>> settings() {
    throw new UnsupportedOperationException();
  }

  @Override
  public String engineOf(Keyspace keyspace) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void record(String user, String action, String target) {
    throw new UnsupportedOperationException();
  }
}
