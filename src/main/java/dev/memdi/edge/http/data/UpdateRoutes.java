package dev.memdi.edge.http.data;

import dev.memdi.access.Need;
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
import java.util.Set;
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
        new Route(
            HttpMethods.POST,
            "/kv/{key}/incr",
            Need.WRITE,
            Set.of("keyspace", "by", "ack", "timeout"),
            UpdateRoutes::increment),
        new Route(
            HttpMethods.POST,
            "/kv/{key}/append",
            Need.WRITE,
            Set.of("keyspace", "ack", "timeout"),
            UpdateRoutes::append),
        new Route(
            HttpMethods.POST,
            "/kv/{key}/cas",
            Need.WRITE,
            Set.of("keyspace", "ttl", "ack", "timeout"),
            UpdateRoutes::compareAndSet));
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
    if (!(done.result() instanceof Result.Updated updated)) {
      throw Responses.unexpected(done.result());
    }
    return updated(updated, done.assurance());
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
        .body()
        .read("the body", context.limits().sessionPendingBytes())
        .thenCompose(body -> {
          JsonFields fields = Json.read(body);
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
    if (!(done.result() instanceof Result.Written written)) {
      throw Responses.unexpected(done.result());
    }
    return value(value, written.revision(), done.assurance());
  }

  private static HttpResponse value(Bytes value, Revision revision, Assurance assurance) {
    return Responses.json(
            200,
            json -> {
              json.writeStartObject();
              Json.writeBytes(json, "value", value);
              Json.writeRevision(json, revision.index());
              json.writeEndObject();
            })
        .addHeader(Conditions.tag(revision))
        .addHeaders(Responses.assurance(assurance));
  }
}
