package dev.memdi.edge.http.data;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.Step;
import dev.memdi.edge.http.route.Json;
import dev.memdi.edge.http.route.JsonFields;
import dev.memdi.edge.http.route.Problem;
import dev.memdi.edge.http.route.ProblemType;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.RequestContext.Sending;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * Routes for one key: get, put and delete, atomic updates, type and TTL. The value is the body, and
 * the revision is the ETag.
 */
public final class KeyRoutes {

  private KeyRoutes() {}

  public static List<Route> routes() {
    return List.of(
        Route.read(HttpMethods.GET, "/kv/{key}", KeyRoutes::get),
        // reads the value too, since the response contains its length
        Route.read(HttpMethods.HEAD, "/kv/{key}", KeyRoutes::get),
        Route.write(HttpMethods.PUT, "/kv/{key}", KeyRoutes::put, "ttl"),
        Route.write(HttpMethods.DELETE, "/kv/{key}", KeyRoutes::delete),
        Route.write(HttpMethods.POST, "/kv/{key}/incr", KeyRoutes::increment, "by"),
        Route.write(HttpMethods.POST, "/kv/{key}/append", KeyRoutes::append),
        Route.write(HttpMethods.POST, "/kv/{key}/cas", KeyRoutes::compareAndSet, "ttl"),
        Route.read(HttpMethods.GET, "/kv/{key}/type", KeyRoutes::type),
        Route.write(HttpMethods.POST, "/kv/{key}/expire", KeyRoutes::expire, "ttl"));
  }

  private static CompletionStage<HttpResponse> get(RequestContext context) {
    Key key = context.key();
    Conditions conditions = Conditions.of(context);
    return context.router().keyspace().isLeaderless()
        ? context
            .sending()
            .submit(new Operation.GetVersions(key))
            .thenApply(done -> versions(key, conditions, done))
        : stringOrDocument(context.sending(), key, conditions);
  }

  private static CompletionStage<HttpResponse> stringOrDocument(
      Sending sending, Key key, Conditions conditions) {
    CompletableFuture<Outcome> read = new CompletableFuture<>();
    sending.router().submit(sending.request(new Operation.Get(key)), read::complete);
    return read.thenCompose(outcome -> {
      if (DocumentRead.isNeededAfter(outcome)) {
        return new DocumentRead(sending, key, conditions).answer();
      }
      CompletableFuture<Outcome.Done> string = new CompletableFuture<>();
      sending.completing(string).accept(outcome);
      return string.thenApply(done -> value(key, conditions, done, found(key, done)));
    });
  }

  private static HttpResponse versions(Key key, Conditions conditions, Outcome.Done done) {
    Result.Versions all = Responses.result(done, Result.Versions.class);
    return switch (all.versions().size()) {
      case 0 ->
          throw new Rejection(
              notFound(key)
                  .with(Responses.assurance(done.assurance()))
                  .with(VersionResponses.header(all.context())));
      case 1 ->
          value(key, conditions, done, all.versions().getFirst())
              .addHeader(VersionResponses.header(all.context()));
      default -> VersionResponses.several(done, all);
    };
  }

  static HttpResponse value(Key key, Conditions conditions, Outcome.Done done, Result.Found found) {
    if (!conditions.accept(found.revision())) {
      throw new Rejection(Problem.of(new Refusal.ConditionFailed(key, found.revision())));
    }
    HttpResponse response =
        conditions.misses(found.revision()) ? Responses.bytes(found.value()) : Responses.empty(304);
    HttpResponse tagged =
        response
            .addHeader(Conditions.tag(found.revision()))
            .addHeaders(Responses.assurance(done.assurance()));
    return withTtl(tagged, found);
  }

  /** Adds the remaining TTL of a key, if it has one. */
  static HttpResponse withTtl(HttpResponse response, Result.Found found) {
    return found.ttl().map(ttl -> response.addHeader(remaining(ttl))).orElse(response);
  }

  /** The result of a read; rejects the request if the key does not exist. */
  static Result.Found found(Key key, Outcome.Done done) {
    if (done.result() instanceof Result.Missing) {
      throw new Rejection(notFound(key).with(Responses.assurance(done.assurance())));
    }
    return Responses.result(done, Result.Found.class);
  }

  static Problem notFound(Key key) {
    return Problem.of(ProblemType.NOT_FOUND, "the key '%s' does not exist".formatted(key));
  }

  private static HttpHeader remaining(Duration ttl) {
    return RawHeader.create("Memdi-Ttl-Millis", Long.toString(ttl.toMillis()));
  }

  private static CompletionStage<HttpResponse> put(RequestContext context) {
    Key key = context.key();
    Expiry expiry = context.expiry();
    Conditions conditions = Conditions.of(context);
    Optional<Condition> seen = VersionResponses.condition(context);
    Sending sending = context.sending();
    return context
        .body()
        .readValue(context.limits().value())
        .thenCompose(value ->
            write(
                sending,
                key,
                seen,
                conditions,
                condition -> new Operation.Set(key, value, expiry, condition)))
        .thenApply(done -> {
          Result.Written written = Responses.result(done, Result.Written.class);
          return Responses.empty(written.created() ? 201 : 200)
              .addHeader(Conditions.tag(written.revision()))
              .addHeaders(Responses.assurance(done.assurance()));
        });
  }

  private static CompletionStage<HttpResponse> delete(RequestContext context) {
    Key key = context.key();
    Sending sending = context.sending();
    Optional<Condition> seen = VersionResponses.condition(context);
    return write(sending, key, seen, Conditions.of(context), it -> new Operation.Delete(key, it))
        .thenApply(done -> {
          Result.Deleted deleted = Responses.result(done, Result.Deleted.class);
          List<HttpHeader> assurance = Responses.assurance(done.assurance());
          if (!deleted.existed()) {
            throw new Rejection(notFound(key).with(assurance));
          }
          return Responses.empty(204)
              .addHeader(RawHeader.create("Memdi-Revision", deleted.revision().toString()))
              .addHeaders(assurance);
        });
  }

  /** Writes with the context that the client has seen, or else with its conditional headers. */
  private static CompletionStage<Outcome.Done> write(
      Sending sending,
      Key key,
      Optional<Condition> seen,
      Conditions conditions,
      Function<Condition, Operation> write) {
    return seen.isPresent()
        ? sending.submit(write.apply(seen.get()))
        : VersionResponses.orContext(
            sending, key, conditions.submit(condition -> sending.submit(write.apply(condition))));
  }

  private static CompletionStage<HttpResponse> increment(RequestContext context) {
    Key key = context.key();
    context.refuseHeaders("If-Match", "If-None-Match");
    long by = context.integer("by").orElse(1L);
    return context.sending().submit(new Operation.Increment(key, by)).thenApply(KeyRoutes::updated);
  }

  private static CompletionStage<HttpResponse> append(RequestContext context) {
    Key key = context.key();
    context.refuseHeaders("If-Match", "If-None-Match");
    Sending sending = context.sending();
    return context
        .body()
        .readValue(context.limits().value())
        .thenCompose(suffix -> sending.submit(new Operation.Append(key, suffix)))
        .thenApply(KeyRoutes::updated);
  }

  private static HttpResponse updated(Outcome.Done done) {
    Result.Updated updated = Responses.result(done, Result.Updated.class);
    return newValue(updated.value(), updated.revision(), done.assurance());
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
    return newValue(
        value, Responses.result(done, Result.Written.class).revision(), done.assurance());
  }

  static HttpResponse newValue(Bytes value, Revision revision, Assurance assurance) {
    return Responses.object(assurance, json -> Json.writeValue(json, value, revision))
        .addHeader(Conditions.tag(revision));
  }

  private static CompletionStage<HttpResponse> type(RequestContext context) {
    Key key = context.key();
    context.refuseHeaders("If-Match", "If-None-Match");
    return context
        .sending()
        .submit(new Operation.Contains(key))
        .thenApply(done -> {
          Result.Found found = found(key, done);
          return typeAndTtl(done, Optional.of(found.value()), found.ttl())
              .addHeader(RawHeader.create("Memdi-Revision", found.revision().toString()));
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
                    ? notFound(key)
                    : context.node().problem(refusal));
          }
          return typeAndTtl(done, Optional.empty(), ttl);
        });
  }

  private static HttpResponse typeAndTtl(
      Outcome.Done done, Optional<Bytes> type, Optional<Duration> ttl) {
    return Responses.object(
        done.assurance(),
        json -> {
          if (type.isPresent()) {
            writeType(json, type.get());
          }
          Json.writeTtl(json, ttl);
        });
  }
}
