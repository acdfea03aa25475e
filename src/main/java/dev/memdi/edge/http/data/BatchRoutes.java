package dev.memdi.edge.http.data;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.access.Need;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.edge.http.route.Json;
import dev.memdi.edge.http.route.JsonFields;
import dev.memdi.edge.http.route.Problem;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.RequestContext.Sending;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import dev.memdi.edge.http.route.Utf8;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Routes for several keys in one JSON request: {@code /batch}, {@code /mget} and {@code /mset}. */
public final class BatchRoutes {
  private BatchRoutes() {}

  public static List<Route> routes() {
    Set<String> writing = Set.of("keyspace", "ack", "timeout");
    return List.of(
        new Route(HttpMethods.POST, "/batch", Need.WRITE, writing, BatchRoutes::batch),
        new Route(
            HttpMethods.POST,
            "/mget",
            Need.READ,
            Set.of("keyspace", "read", "timeout"),
            BatchRoutes::getMany),
        new Route(HttpMethods.POST, "/mset", Need.WRITE, writing, BatchRoutes::setMany));
  }

  /** An operation, and the keys that its results belong to, in the same order. */
  private record Parsed(Operation operation, List<Key> keys) {}

  private static CompletionStage<HttpResponse> answer(
      RequestContext context, Function<JsonFields, Parsed> parse) {
    context.refuseHeaders("If-Match", "If-None-Match");
    Sending sending = context.sending();
    return context
        .body()
        .read("the body", context.limits().sessionPendingBytes())
        .thenCompose(body -> {
          JsonFields fields = Json.read(body);
          Parsed parsed = parse.apply(fields);
          fields.end();
          return sending
              .submit(parsed.operation)
              .thenApplyAsync(done -> many(parsed.keys, done), context.backend().executor());
        });
  }

  private static CompletionStage<HttpResponse> getMany(RequestContext context) {
    return answer(
        context,
        fields -> {
          List<Key> keys = new ArrayList<>();
          for (JsonNode node : fields.list("keys", context.limits().batchOperations())) {
            keys.add(key(node, "keys[%d]".formatted(keys.size())));
          }
          return new Parsed(new Operation.GetMany(keys), keys);
        });
  }

  /** A key is a string, or an object with {@code key} or {@code keyBase64}. */
  private static Key key(JsonNode node, String where) {
    if (node.isTextual()) {
      return RequestContext.nonEmptyKey(
          Utf8.bytes(node.textValue())
              .orElseThrow(() -> Rejection.invalid(where + " has an unpaired surrogate")));
    }
    JsonFields fields = JsonFields.of(node, where);
    Key key = key(fields);
    fields.end();
    return key;
  }

  private static Key key(JsonFields fields) {
    return RequestContext.nonEmptyKey(fields.bytes("key"));
  }

  private static CompletionStage<HttpResponse> setMany(RequestContext context) {
    return answer(
        context,
        fields -> {
          List<Operation.Set> sets = new ArrayList<>();
          for (JsonNode node : fields.list("sets", context.limits().batchOperations())) {
            JsonFields set = JsonFields.of(node, "sets[%d]".formatted(sets.size()));
            sets.add(set(set));
            set.end();
          }
          return new Parsed(
              new Operation.SetMany(sets), sets.stream().map(Operation.Set::key).toList());
        });
  }

  private static Operation.Set set(JsonFields fields) {
    return new Operation.Set(
        key(fields),
        fields.bytes("value"),
        RequestContext.expiry(fields.optionalText("ttl")),
        Condition.ALWAYS);
  }

  private static CompletionStage<HttpResponse> batch(RequestContext context) {
    return answer(
        context,
        fields -> {
          int most = context.limits().batchOperations();
          List<Operation.Check> checks = new ArrayList<>();
          for (JsonNode node : fields.optionalList("conditions", most)) {
            checks.add(check(node, "conditions[%d]".formatted(checks.size())));
          }
          List<Operation.Change> changes = new ArrayList<>();
          for (JsonNode node : fields.list("operations", most)) {
            changes.add(change(node, "operations[%d]".formatted(changes.size())));
          }
          return new Parsed(
              new Operation.Batch(checks, changes),
              changes.stream().map(Operation.Change::key).toList());
        });
  }

  private static Operation.Check check(JsonNode node, String where) {
    JsonFields fields = JsonFields.of(node, where);
    Key key = key(fields);
    Condition condition = BatchConditions.condition(fields);
    fields.end();
    return new Operation.Check(key, condition);
  }

  private static Operation.Change change(JsonNode node, String where) {
    JsonFields fields = JsonFields.of(node, where);
    String op = fields.text("op");
    Operation.Change change =
        switch (op) {
          case "set" -> set(fields);
          case "delete" -> Operation.Delete.of(key(fields));
          case "incr" ->
              new Operation.Increment(key(fields), fields.has("by") ? fields.integer("by") : 1);
          case "append" -> new Operation.Append(key(fields), fields.bytes("value"));
          default -> throw fields.wrong("op", "is not set, delete, incr or append: '" + op + "'");
        };
    fields.end();
    return change;
  }

  private static HttpResponse many(List<Key> keys, Outcome.Done done) {
    if (!(done.result() instanceof Result.Many many) || many.results().size() != keys.size()) {
      throw Responses.unexpected(done.result());
    }
    return Responses.json(
            200,
            json -> {
              json.writeStartObject();
              json.writeArrayFieldStart("results");
              for (int i = 0; i < keys.size(); i++) {
                json.writeStartObject();
                Json.writeBytes(json, "key", keys.get(i).bytes());
                write(json, many.results().get(i));
                json.writeEndObject();
              }
              json.writeEndArray();
              json.writeEndObject();
            })
        .addHeaders(Responses.assurance(done.assurance()));
  }

  private static void write(JsonGenerator json, Result result) throws IOException {
    switch (result) {
      case Result.Found found -> {
        json.writeBooleanField("found", true);
        value(json, found.value(), found.revision().index());
        if (found.ttl().isPresent()) {
          json.writeNumberField("ttlMillis", found.ttl().get().toMillis());
        }
      }
      case Result.Missing _ -> json.writeBooleanField("found", false);
      case Result.Written written -> {
        Json.writeRevision(json, written.revision().index());
        json.writeBooleanField("created", written.created());
      }
      case Result.Deleted deleted -> {
        Json.writeRevision(json, deleted.revision().index());
        json.writeBooleanField("existed", deleted.existed());
      }
      case Result.Updated updated -> value(json, updated.value(), updated.revision().index());
      case Result.Failed(Refusal refusal) -> {
        json.writeBooleanField("found", false);
        json.writeStringField("problem", Problem.of(refusal).detail());
      }
      case Result.Many _, Result.Page _, Result.Counted _, Result.Elements _, Result.Versions _ ->
          throw Responses.unexpected(result);
    }
  }

  private static void value(JsonGenerator json, Bytes value, long revision) throws IOException {
    Json.writeBytes(json, "value", value);
    Json.writeRevision(json, revision);
  }
}
