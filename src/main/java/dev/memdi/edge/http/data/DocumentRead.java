package dev.memdi.edge.http.data;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.edge.http.route.Problem;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.Responses;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.util.ByteString;

/** Answers {@code GET /kv/{key}} for a JSON document. */
record DocumentRead(RequestContext.Sending sending, Key key, Conditions conditions) {
  /** Whether the read of a string was refused because the key holds a document. */
  static boolean isNeededAfter(Outcome outcome) {
    return outcome instanceof Outcome.Refused(Refusal.Invalid invalid)
        && invalid.heldType().equals(Optional.of(CollectionType.JSON));
  }

  /** A client that has the current revision must not cost the read of a large text. */
  CompletionStage<HttpResponse> answer() {
    if (conditions.noneMatch().isEmpty()) {
      return read();
    }
    return sending
        .submit(new Operation.Contains(key))
        .thenCompose(done -> {
          Result.Found found = KeyRoutes.found(key, done);
          return conditions.misses(found.revision())
              ? read()
              : CompletableFuture.completedFuture(KeyRoutes.value(key, conditions, done, found));
        });
  }

  /** Reads the revision and the text at one point in time. */
  private CompletionStage<HttpResponse> read() {
    List<Bytes> command = List.of(Bytes.utf8("JSON.GET"), Database.name(key));
    Step.Call text =
        DataCommands.step(
            command, Database.of(key), System.currentTimeMillis(), 0, sending.router().level());
    List<Operation.Read> reads =
        List.of(new Operation.Contains(key), new Operation.Call(text.call()));
    return sending.submit(new Operation.ReadEach(reads)).thenApply(this::response);
  }

  private HttpResponse response(Outcome.Done done) {
    List<Result> results = Responses.result(done, Result.Many.class).results();
    if (results.getLast() instanceof Result.Failed(Refusal refusal)) {
      throw new Rejection(Problem.of(refusal));
    }
    if (results.getFirst() instanceof Result.Found found
        && results.getLast() instanceof Result.Replied(ReplyValue.Bulk(Bytes text))) {
      HttpResponse tagged = KeyRoutes.value(key, conditions, done, found);
      return conditions.misses(found.revision())
          ? tagged.withEntity(
              ContentTypes.APPLICATION_JSON, ByteString.fromArrayUnsafe(text.array()))
          : tagged;
    }
    throw new Rejection(KeyRoutes.notFound(key));
  }
}
