package dev.memdi.edge.http;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Status;
import dev.memdi.routing.Administration;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardCopy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A stand-in for the node of a standalone registry. It is always ready, and no route of a registry
 * reaches keys or shards.
 */
final class AbsentNode implements Administration, Router {
  private static final Keyspace EMPTY = Keyspaces.single(1, Durability.MEMORY).byDefault();

  private static final Status.Node READY =
      new Status.Node(new NodeId("registry", 0), "", Duration.ZERO, true, "", List.of());

  private static UnsupportedOperationException none() {
    return new UnsupportedOperationException("this is a registry, not a node");
  }

  @Override
  public CompletionStage<Status.Node> node() {
    return CompletableFuture.completedFuture(READY);
  }

  @Override
  public CompletionStage<Status.Cluster> cluster() {
    throw none();
  }

  @Override
  public CompletionStage<Status.Losses> losses() {
    throw none();
  }

  @Override
  public CompletionStage<Verdict> transferLeadership(int shard, String node) {
    throw none();
  }

  @Override
  public CompletionStage<Verdict> removeNode(String node) {
    throw none();
  }

  @Override
  public Keyspace keyspace() {
    return EMPTY;
  }

  @Override
  public int shardOf(Key key) {
    throw none();
  }

  @Override
  public void submit(Request request, Consumer<Outcome> whenDone) {
    throw none();
  }

  @Override
  public void changes(int shard, Bytes prefix, long from, Consumer<Changes> whenDone) {
    throw none();
  }

  @Override
  public void copy(int shard, Consumer<ShardCopy.Opening> whenDone) {
    throw none();
  }

  @Override
  public void copyAll(
      Duration timeout, Consumer<List<ShardCopy>> whenOpen, Consumer<Refusal> whenRefused) {
    throw none();
  }
}
