package dev.memdi.edge.http.data;

import dev.memdi.access.Need;
import dev.memdi.admin.json.Endpoint;
import dev.memdi.admin.json.ImportLimitsJson;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Database;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Step;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.api.codec.OperationCodec;
import dev.memdi.api.codec.OutcomeCodec;
import dev.memdi.api.jdk.Futures;
import dev.memdi.command.CommandException;
import dev.memdi.command.registry.CommandSteps;
import dev.memdi.command.registry.IndexCommand;
import dev.memdi.edge.http.route.ProblemType;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * {@code POST /import}: executes the writes of an import, a merge or a standby at the same time.
 * The body is a series of encoded {@link Operation.Steps}, and the response has the {@link Outcome}
 * of each.
 */
public final class ImportRoute {
  private ImportRoute() {}

  public static Route route() {
    return Route.write(HttpMethods.POST, "/import", ImportRoute::answer);
  }

  /** {@code GET /import}: the limits that an import checks before it changes anything. */
  public static Route limits() {
    return new Route(
        Endpoint.IMPORT_LIMITS,
        Need.STATUS,
        Set.of(),
        context -> {
          int level = context.router().knowsCluster() ? context.router().level() : 0;
          var limits =
              new ImportLimitsJson(
                  context.limits().key(),
                  context.limits().value(),
                  level,
                  context.limits().message());
          return CompletableFuture.completedFuture(Responses.json(200, limits));
        });
  }

  private static CompletionStage<HttpResponse> answer(RequestContext context) {
    RequestContext.Sending sending = context.sending();
    if (!sending.router().hasLeaders()) {
      throw new Rejection(ProblemType.IMPOSSIBLE, "an import needs a keyspace with leaders");
    }
    return context
        .body()
        .read("the body", context.limits().message())
        .thenComposeAsync(
            body ->
                execute(
                    sending,
                    writes(
                        new ByteReader(body, context.body().decodeBudget()),
                        sending.router().level())),
            context.backend().executor());
  }

  /** An import keeps its number of writes if the keyspace gets fewer shards meanwhile. */
  private static List<Operation> writes(ByteReader in, int level) {
    List<Operation> writes = new ArrayList<>();
    long now = System.currentTimeMillis();
    try {
      while (in.remaining() > 0) {
        if (writes.size() == Keyspaces.MOST_SHARDS
            || !(OperationCodec.read(in) instanceof Operation.Steps(var checks, var steps))) {
          throw Rejection.invalid("the body may only have steps, once for each shard");
        }
        writes.add(
            new Operation.Steps(
                checks, steps.stream().map(it -> rebuilt(it, now, level)).toList()));
      }
    } catch (MalformedBytesException | CommandException | IllegalArgumentException e) {
      throw Rejection.invalid("the body has no writes of an import: " + e.getMessage());
    }
    return writes;
  }

  /** A client may not choose the keys, the time, the seed or the feature level of a command. */
  private static Step rebuilt(Step step, long now, int level) {
    long seed = ThreadLocalRandom.current().nextLong();
    return switch (step) {
      case Step.Make _, Step.Look _, Step.Alter _ -> step;
      case Step.Call(CommandCall call, _) ->
          CommandSteps.step(call.words(), call.database(), now, seed, level);
      case Step.Script script when IndexCommand.of(script.words()).isPresent() ->
          IndexCommand.step(script.words());
      case Step.Script script when script.database() < Database.COUNT ->
          CommandSteps.step(script.words(), script.database(), now, seed, level);
      default -> throw Rejection.invalid("an import has no such step");
    };
  }

  private static CompletionStage<HttpResponse> execute(
      RequestContext.Sending sending, List<Operation> writes) {
    return Futures.all(
            writes.stream().map(write -> Futures.<Outcome>of(done -> sending.restore(write, done))))
        .thenApply(outcomes -> {
          ByteWriter out = new ByteWriter();
          outcomes.forEach(outcome -> OutcomeCodec.write(outcome, out));
          return Responses.bytes(out.toBytes());
        });
  }
}
