package dev.memdi.edge.http.data;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.memdi.api.Bytes;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Routes for a key of any type: what it holds, and when it expires. */
public final class AnyKeyRoutes {
  private AnyKeyRoutes() {}

  public static List<Route> routes() {
    return List.of(
        Route.read(HttpMethods.GET, "/kv/{key}/type", AnyKeyRoutes::type),
        Route.write(HttpMethods.POST, "/kv/{key}/expire", AnyKeyRoutes::expire, "ttl"));
  }

  private static CompletionStage<HttpResponse> type(RequestContext context) {
    Key key = context.key();
    context.refuseHeaders("If-Match", "If-None-Match");
    return context
        .sending()
        .submit(new Operation.Contains(key))
        .thenApply(done -> {
          Result.Found found = KeyRoutes.found(key, done);
          return answer(done, Optional.of(found.value()), found.ttl());
        });
  }

  /**
   * @param type as {@link Operation.Contains} returns it
   */
  static void writeType(JsonGenerator json, Bytes type) throws IOException {
    json.writeStringField("type", type.isEmpty() ? "string" : type.utf8());
  }

  private static CompletionStage<HttpResponse> expire(RequestContext context) {
    Key key = context.key();
    context.refuseHeaders("If-Match", "If-None-Match", VersionResponses.CONTEXT);
    Optional<Duration> ttl =
        switch (context.expiryOrKeep()) {
          case Expiry.Keep _ -> throw Rejection.invalid("ttl: give a time such as 30s, or never");
          case Expiry.Never _ -> Optional.empty();
          case Expiry.After(Duration time) -> Optional.of(time);
        };
    Step step = new Step.Retime(key, ttl, Step.When.ALWAYS);
    return context
        .sending()
        .submit(new Operation.Steps(List.of(), List.of(step)))
        .thenApply(done -> {
          List<Result> results = Responses.result(done, Result.Many.class).results();
          if (results.getFirst() instanceof Result.Failed(Refusal refusal)) {
            throw new Rejection(
                refusal instanceof Refusal.ConditionFailed
                    ? KeyRoutes.notFound(key)
                    : context.node().problem(refusal));
          }
          return answer(done, Optional.empty(), ttl);
        });
  }

  private static HttpResponse answer(
      Outcome.Done done, Optional<Bytes> type, Optional<Duration> ttl) {
    return Responses.object(
        done.assurance(),
        json -> {
          if (type.isPresent()) {
            writeType(json, type.get());
          }
          if (ttl.isPresent()) {
            json.writeNumberField("ttlMillis", ttl.get().toMillis());
          }
        });
  }
}
