package dev.memdi.edge.http.data;

import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.edge.http.route.Problem;
import dev.memdi.edge.http.route.ProblemType;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.RequestContext.Sending;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** Routes for one key: the value is the body, and the revision is the ETag. */
public final class KeyRoutes {
  private KeyRoutes() {}

  public static List<Route> routes() {
    return List.of(
        Route.read(HttpMethods.GET, "/kv/{key}", KeyRoutes::get),
        // reads the value too, since the response contains its length
        Route.read(HttpMethods.HEAD, "/kv/{key}", KeyRoutes::get),
        Route.write(HttpMethods.PUT, "/kv/{key}", KeyRoutes::put, "ttl"),
        Route.write(HttpMethods.DELETE, "/kv/{key}", KeyRoutes::delete));
  }

  private static CompletionStage<HttpResponse> get(RequestContext context) {
    Key key = context.key();
    Conditions conditions = Conditions.of(context);
    return context.router().keyspace().isLeaderless()
        ? context
            .sending()
            .submit(new Operation.GetVersions(key))
            .thenApply(done -> versions(key, conditions, done))
        : context
            .sending()
            .submit(new Operation.Get(key))
            .thenApply(done -> value(key, conditions, done, found(key, done)));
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

  private static HttpResponse value(
      Key key, Conditions conditions, Outcome.Done done, Result.Found found) {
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
        .read("the value", context.limits().value())
        .thenCompose(value -> {
          Function<Condition, Operation> write =
              condition -> new Operation.Set(key, value, expiry, condition);
          return seen.map(condition -> sending.submit(write.apply(condition)))
              .orElseGet(() ->
                  VersionResponses.orContext(sending, key, conditions.submit(sending, write)));
        })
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
    return VersionResponses.condition(context)
        .map(seen -> sending.submit(new Operation.Delete(key, seen)))
        .orElseGet(() ->
            VersionResponses.orContext(
                sending,
                key,
                Conditions.of(context)
                    .submit(sending, condition -> new Operation.Delete(key, condition))))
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
}
