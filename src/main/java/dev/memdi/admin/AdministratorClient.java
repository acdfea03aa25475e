package dev.memdi.admin;

import dev.memdi.api.EngineUsage;
import dev.memdi.api.Keyspace;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.Status;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.jdk.Futures;
import dev.memdi.routing.Router;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Forwards an operator's requests to this node's {@link Administrator}. Stages complete on its
 * thread and never fail. If the node stops first, they never complete, so callers need a timeout of
 * their own.
 */
public final class AdministratorClient implements NodeAdministration {
  private final ActorRef<Administrator.Command> administrator;
  private final Supplier<List<Router>> keyspaces;

  /** A client whose {@link #health} knows of no freeze. */
  public AdministratorClient(ActorRef<Administrator.Command> administrator) {
    this(administrator, List::of);
  }

  public AdministratorClient(
      ActorRef<Administrator.Command> administrator, Supplier<List<Router>> keyspaces) {
    this.administrator = administrator;
    this.keyspaces = keyspaces;
  }

  @Override
  public CompletionStage<Status.Node> node() {
    return tell(Administrator.GetNode::new);
  }

  @Override
  public CompletionStage<Status.Cluster> cluster() {
    return queryStates((cluster, _) -> cluster);
  }

  @Override
  public CompletionStage<ClusterHealth> health(int replicas) {
    Map<String, Freeze.State> freezes = new ConcurrentSkipListMap<>();
    CompletionStage<?> all = CompletableFuture.completedFuture(freezes);
    for (Router router : keyspaces.get()) {
      String name = router.keyspace().name();
      all =
          all.thenAcceptBoth(
              router.freezeState(), (_, state) -> state.ifPresent(it -> freezes.put(name, it)));
    }
    return all.thenCompose(
        _ -> tell(whenDone -> new Administrator.GetHealth(replicas, freezes, whenDone)));
  }

  @Override
  public CompletionStage<Optional<EngineUsage>> engine() {
    return tell(Administrator.GetEngine::new);
  }

  @Override
  public CompletionStage<Optional<String>> probe(Probe probe) {
    return tell(whenDone -> new Administrator.GetProbe(probe, whenDone));
  }

  @Override
  public CompletionStage<List<Status.Node>> nodes() {
    return queryStates((_, report) -> report.nodes());
  }

  @Override
  public CompletionStage<Boolean> isServing(Keyspace keyspace) {
    return queryStates((_, report) -> report.isServing(keyspace));
  }

  @Override
  public CompletionStage<Status.Losses> losses() {
    return tell(Administrator.GetLosses::new);
  }

  @Override
  public CompletionStage<List<NodeUsage>> usage() {
    return tell(Administrator.GetUsage::new);
  }

  @Override
  public CompletionStage<Map<String, StoredData>> storedData() {
    return tell(whenDone -> new Administrator.GetStored("", whenDone));
  }

  @Override
  public CompletionStage<Map<String, StoredData>> dropUnusedData(String keyspace) {
    return tell(whenDone -> new Administrator.GetStored(keyspace, whenDone));
  }

  @Override
  public CompletionStage<Verdict> execute(AdminCommand command) {
    return tell(whenDone -> new Administrator.Execute(command, whenDone));
  }

  private <T> CompletionStage<T> queryStates(BiFunction<Status.Cluster, ClusterReport, T> result) {
    return tell(whenDone ->
        new Administrator.GetCluster(
            (cluster, report) -> whenDone.accept(result.apply(cluster, report))));
  }

  private <T> CompletionStage<T> tell(Function<Consumer<T>, Administrator.Command> command) {
    return Futures.of(whenDone -> administrator.tell(command.apply(whenDone)));
  }
}
