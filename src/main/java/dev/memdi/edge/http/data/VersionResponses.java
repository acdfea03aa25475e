package dev.memdi.edge.http.data;

import dev.memdi.api.Condition;
import dev.memdi.api.Context;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.jdk.Failures;
import dev.memdi.edge.http.route.Json;
import dev.memdi.edge.http.route.ProblemType;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.RequestContext.Sending;
import dev.memdi.edge.http.route.Responses;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * Handles the siblings of a key in a leaderless keyspace, and the causal context for a write that
 * replaces them.
 */
final class VersionResponses {
  static final String CONTEXT = "Memdi-Context";

  private VersionResponses() {}

  /** The condition of a write in the request's header; empty if it has none. */
  static Optional<Condition> condition(RequestContext request) {
    Optional<String> given = request.header(CONTEXT);
    if (given.isEmpty()) {
      return Optional.empty();
    }
    if (!request.router().keyspace().isLeaderless()) {
      throw Rejection.invalid(
          "%s: keyspace %s has leaders: use If-Match"
              .formatted(CONTEXT, request.router().keyspace().name()));
    }
    request.refuseHeaders("If-Match", "If-None-Match");
    return Optional.of(
        new Condition.Seen(
            Context.parse(given.get())
                .orElseThrow(
                    () -> Rejection.invalid(CONTEXT + ": pass it on as a read returned it"))));
  }

  static HttpHeader header(Context context) {
    return RawHeader.create(CONTEXT, context.text());
  }

  /** Adds the present context to the refusal of a write that has none. */
  static CompletionStage<Outcome.Done> orContext(
      Sending sending, Key key, CompletionStage<Outcome.Done> write) {
    return write.exceptionallyCompose(failure -> {
      Throwable cause = Failures.causeOf(failure);
      return cause instanceof Rejection rejected
              && rejected.problem().type() == ProblemType.CONTEXT_MISSING
          ? sending
              .submit(new Operation.GetVersions(key))
              .handle((read, unread) -> {
                throw read != null && read.result() instanceof Result.Versions all
                    ? new Rejection(rejected.problem().with(header(all.context())))
                    : rejected;
              })
          : CompletableFuture.failedStage(failure);
    });
  }

  /** The response for a key with siblings: 300, with all values and their context. */
  static HttpResponse several(Outcome.Done done, Result.Versions all) {
    return Responses.object(
            done.assurance(),
            json -> {
              json.writeArrayFieldStart("versions");
              for (Result.Found version : all.versions()) {
                json.writeStartObject();
                Json.writeValue(json, version.value(), version.revision());
                json.writeEndObject();
              }
              json.writeEndArray();
              json.writeStringField("context", all.context().text());
            })
        .withStatus(300)
        .addHeader(header(all.context()));
  }
}
