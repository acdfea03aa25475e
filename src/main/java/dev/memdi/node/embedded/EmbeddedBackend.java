package dev.memdi.node.embedded;

import dev.memdi.admin.ClusterAdministration;
import dev.memdi.admin.QuorumRead;
import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Copies;
import dev.memdi.api.Database;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.KeyspaceInfo;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Request;
import dev.memdi.api.resharding.Continuation;
import dev.memdi.client.Backend;
import dev.memdi.client.RedisConnections;
import dev.memdi.client.protocol.ChangesQuestion;
import dev.memdi.config.LiveSettings;
import dev.memdi.config.RequestDefaults;
import dev.memdi.routing.BlockingCall;
import dev.memdi.routing.FeatureCheck;
import dev.memdi.routing.Pacing;
import dev.memdi.routing.Router;
import dev.memdi.routing.command.CommandSubmission;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Function;

/** A keyspace of a node in this JVM. */
public record EmbeddedBackend(
    LiveSettings live,
    Router router,
    ClusterAdministration administration,
    PendingWatchPolls questions,
    RedisConnections redis,
    SetAllOrder order)
    implements Backend {
  @Override
  public String keyspace() {
    return router.keyspace().name();
  }

  @Override
  public Request withDefaults(Operation operation) {
    RequestDefaults defaults = live.requests(router.keyspace());
    return new Request(operation, defaults.ack(), defaults.read(), defaults.timeout());
  }

  @Override
  public void submit(Request request, Consumer<Outcome> whenDone) {
    Database.refuseSpelled(request.operation())
        .ifPresentOrElse(
            refusal -> whenDone.accept(new Outcome.Refused(refusal)),
            () -> submitInOrder(request, whenDone));
  }

  private void submitInOrder(Request request, Consumer<Outcome> whenDone) {
    int shards = router.shards();
    if (shards == 1 || !router.hasLeaders() || !(request.operation() instanceof Operation.Write)) {
      router.submit(request, whenDone);
      return;
    }
    List<Key> keys = request.operation().keys();
    boolean spansShards =
        request.operation() instanceof Operation.Batch batch
            && batch.onlySets()
            && keys.stream().map(it -> HashSlot.shardOf(it, shards)).distinct().count() > 1;
    long begun = System.nanoTime();
    order.submit(
        keys,
        spansShards,
        () -> {
          CompletableFuture<Outcome> outcome = new CompletableFuture<>();
          var _ = outcome.thenAccept(whenDone);
          if (request.timeout().minusNanos(System.nanoTime() - begun).isNegative()) {
            outcome.complete(
                new Outcome.Refused(
                    new Refusal.Busy("earlier writes of its keys took all its time")));
          } else {
            router.submit(request, outcome::complete);
          }
          return outcome;
        });
  }

  /** The node's own queues serve the calls that wait, in the order of their arrival. */
  @Override
  public Runnable call(
      List<Bytes> arguments,
      boolean reads,
      Function<Operation, Request> options,
      Consumer<Outcome> whenDone) {
    if (router.keyspace().isLeaderless()) { // as for a remote client, which sends the arguments
      whenDone.accept(new Outcome.Refused(FeatureCheck.CANNOT_MERGE));
      return () -> {};
    }
    Consumer<Outcome> answer = questions.untilStopped(whenDone);
    long seed = ThreadLocalRandom.current().nextLong();
    Optional<BlockingCall> waiting =
        CommandSubmission.submit(
            router,
            /* database= */ 0,
            arguments,
            System.currentTimeMillis(),
            seed,
            options,
            Integer.MAX_VALUE,
            new CommandSubmission.Recipient(
                live.redelivers(router.keyspace()), () -> false, Pacing.ORDERED),
            answer);
    return () ->
        waiting.ifPresent(call -> call.end(RefusalKind.CANCELLED_BY_APPLICATION.unavailable()));
  }

  @Override
  public void askCopies(
      Key key,
      boolean all,
      Duration timeout,
      Consumer<Copies> whenDone,
      Consumer<Refusal> whenRefused) {
    router
        .keyspace()
        .refuseLeadersWork("a quorum read")
        .or(() -> Database.refuseSpelled(new Operation.Get(key)))
        .ifPresentOrElse(
            whenRefused,
            () -> new QuorumRead(key, all, timeout).start(administration, router, whenDone));
  }

  @Override
  public KeyspaceInfo info() {
    Keyspace keyspace = router.keyspace();
    return new KeyspaceInfo(
        keyspace.isLeaderless(),
        live.requests(keyspace).ack(),
        Optional.of(keyspace.durability()),
        Optional.of(live.eviction(keyspace)));
  }

  @Override
  public int shards() {
    return router.shards();
  }

  @Override
  public void ask(
      ChangesQuestion question,
      Consumer<Changes> whenDone,
      Consumer<Continuation> whenContinued,
      Consumer<Refusal> whenRefused) {
    questions.ask(router, question, whenDone, whenContinued, whenRefused);
  }
}
