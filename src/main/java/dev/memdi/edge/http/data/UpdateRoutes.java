package dev.memdi.edge.http.data;

import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.edge.http.route.Json;
import dev.memdi.edge.http.route.JsonFields;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.RequestContext.Sending;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Routes that change a value depending on the old one: increment, append, compare-and-set. Each
 * returns the new value and its revision.
 */
public final class UpdateRoutes {
  private UpdateRoutes() {}

  public static List<Route> routes() {
    return List.of(
        Route.write(HttpMethods.POST, "/kv/{key}/incr", UpdateRoutes::increment, "by"),
        Route.write(HttpMethods.POST, "/kv/{key}/append", UpdateRoutes::append),
        Route.write(HttpMethods.POST, "/kv/{key}/cas", UpdateRoutes::compareAndSet, "ttl"));
  }

  private static CompletionStage<HttpResponse> increment(RequestContext context) {
    Key key = context.key();
    context.refuseHeaders("If-Match", "If-None-Match");
    long by = context.integer("by").orElse(1L);
    return context
        .sending()
        .submit(new Operation.Increment(key, by))
        .thenApply(UpdateRoutes::updated);
  }

  private static CompletionStage<HttpResponse> append(RequestContext context) {
    Key key = context.key();
    context.refuseHeaders("If-Match", "If-None-Match");
    Sending sending = context.sending();
    return context
        .body()
        .read("the value", context.limits().value())
        .thenCompose(suffix -> sending.submit(new Operation.Append(key, suffix)))
        .thenApply(UpdateRoutes::updated);
  }

  private static HttpResponse updated(Outcome.Done done) {
    return updated(Responses.result(done, Result.Updated.class), done.assurance());
  }

  static HttpResponse updated(Result.Updated updated, Assurance assurance) {
    return value(updated.value(), updated.revision(), assurance);
  }

  private static CompletionStage<HttpResponse> compareAndSet(RequestContext context) {
    Key key = context.key();
    Expiry expiry = context.expiry();
    context.refuseHeaders("If-Match", "If-None-Match");
    Sending sending = context.sending();
    return context
        .json()
        .thenCompose(fields -> {
          Condition condition = expected(fields);
          Bytes value = fields.bytes("new");
          fields.end();
          return sending
              .submit(new Operation.Set(key, value, expiry, condition))
              .thenApply(done -> swapped(value, done));
        });
  }

  /** Null expects that the key does not exist. */
  private static Condition expected(JsonFields fields) {
    return fields.isNull("expected")
        ? Condition.ABSENT
        : new Condition.Holds(fields.bytes("expected"));
  }

  private static HttpResponse swapped(Bytes value, Outcome.Done done) {
    return value(value, Responses.result(done, Result.Written.class).revision(), done.assurance());
  }

  private static HttpResponse value(Bytes value, Revision revision, Assurance assurance) {
    return Responses.object(
            assurance,
            json -> {
              Json.writeBytes(json, "value", value);
              Json.writeRevision(json, revision.index());
            })
        .addHeader(Conditions.tag(revision));
  }
}
