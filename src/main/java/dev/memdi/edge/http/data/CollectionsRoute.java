package dev.memdi.edge.http.data;

import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Siblings;
import dev.memdi.api.Step;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.api.codec.CopyStream;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.edge.http.route.Problem;
import dev.memdi.edge.http.route.ProblemType;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.RequestContext.Sending;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import dev.memdi.routing.guard.SizeCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Writes hashes and sets of a backup, as {@link CopyRoute} sends them. A key is replaced by its
 * first part; later parts add to it.
 */
public final class CollectionsRoute {
  private CollectionsRoute() {}

  public static List<Route> routes() {
    return List.of(Route.write(HttpMethods.POST, "/collections", CollectionsRoute::restore));
  }

  private static CompletionStage<HttpResponse> restore(RequestContext context) {
    Sending sending = context.sending();
    return context
        .body()
        .read("the body", context.limits().sessionPendingBytes())
        .thenCompose(body -> {
          List<CompletableFuture<?>> writes = new ArrayList<>();
          for (Operation write : writes(context, sending, body)) {
            writes.add(
                sending
                    .submit(write)
                    .thenAccept(done -> check(context, done))
                    .toCompletableFuture());
          }
          return CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new));
        })
        .thenApply(_ -> Responses.empty(204));
  }

  /** One write for each shard. */
  private static List<Operation> writes(RequestContext context, Sending sending, Bytes body) {
    if (!body.isEmpty() && !sending.router().allowsCollections()) {
      throw new Rejection(
          Problem.of(
              ProblemType.IMPOSSIBLE,
              "the cluster can't hold hashes and sets: a node of an earlier version is in it"));
    }
    Condition replaced = replaced(sending);
    Map<Integer, List<Step>> shards = new TreeMap<>();
    try {
      for (Result.Entry entry :
          body.isEmpty() ? List.<Result.Entry>of() : CopyStream.readPage(new ByteReader(body))) {
        Key key = RequestContext.nonEmptyKey(entry.key().bytes());
        shards
            .computeIfAbsent(sending.router().shardOf(key), _ -> new ArrayList<>())
            .addAll(steps(key, entry, replaced));
      }
    } catch (MalformedBytesException e) {
      throw Rejection.invalid("the body is not a page of a backup: " + e.getMessage());
    }
    List<Operation> writes =
        shards.values().stream()
            .<Operation>map(steps -> new Operation.Steps(List.of(), steps))
            .toList();
    // before the first write, since a refused request must have changed nothing
    writes.forEach(write -> context.rejectIf(SizeCheck.refuse(write, context.limits())));
    return writes;
  }

  /** Some keyspaces refuse a deletion that has neither a context nor a condition. */
  private static Condition replaced(Sending sending) {
    return sending
        .router()
        .leaderless()
        .filter(keyspace -> keyspace.siblings().blind() == Siblings.Blind.REFUSE)
        .map(_ -> Condition.PRESENT)
        .orElse(Condition.ALWAYS);
  }

  private static List<Step> steps(Key key, Result.Entry entry, Condition replaced) {
    CollectionPart part = CollectionPart.of(entry.value());
    List<Step> steps = new ArrayList<>();
    if (part.first()) {
      steps.add(new Step.Make(new Operation.Delete(key, replaced)));
    }
    steps.add(new Step.Alter(key, part.type(), new ElementEdit.Put(part.elements(), true)));
    entry.ttl().ifPresent(_ -> steps.add(new Step.Retime(key, entry.ttl(), Step.When.ALWAYS)));
    return steps;
  }

  private static void check(RequestContext context, Outcome.Done done) {
    if (done.result() instanceof Result.Many(List<Result> results)) {
      for (Result result : results) {
        if (result instanceof Result.Failed(Refusal refusal)
            && !(refusal instanceof Refusal.ConditionFailed)) { // there was nothing to delete
          throw new Rejection(context.node().problem(refusal));
        }
      }
    }
  }
}
