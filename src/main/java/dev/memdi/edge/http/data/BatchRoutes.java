package dev.memdi.edge.http.data;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.SizeEstimate;
import dev.memdi.edge.http.route.Json;
import dev.memdi.edge.http.route.JsonFields;
import dev.memdi.edge.http.route.Problem;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.RequestContext.Sending;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import dev.memdi.routing.Router;
import dev.memdi.routing.guard.GuardedRouter;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Routes for several keys in one JSON request: {@code /batch}, {@code /mget} and {@code /mset}. */
public final class BatchRoutes {
  private BatchRoutes() {}

  public static List<Route> routes() {
    return List.of(
        Route.write(HttpMethods.POST, "/batch", answer(BatchRoutes::batch)),
        Route.read(HttpMethods.POST, "/mget", answer(BatchRoutes::getMany)),
        Route.write(HttpMethods.POST, "/mset", answer(BatchRoutes::setMany), "atomic"));
  }

  /**
   * {@code parse} gets the body, and the maximum number of entries that each of its lists may have.
   */
  private static Route.Answer answer(BiFunction<JsonFields, Integer, Operation> parse) {
    return context -> {
      context.refuseHeaders("If-Match", "If-None-Match");
      Sending sending = context.sending();
      return context
          .json()
          .thenCompose(fields -> {
            Operation operation = parse.apply(fields, context.limits().batchOperations());
            fields.end();
            List<Key> keys = resultKeys(operation);
            long keyBytes = keys.stream().mapToLong(key -> key.bytes().length()).sum();
            return sending
                .submit(inDatabase(context.database(), atomically(operation, context)))
                .thenCompose(done -> {
                  long bytes = keyBytes + SizeEstimate.of(done.result());
                  return context.backend().respond(bytes, () -> many(keys, done));
                });
          });
    };
  }

  /** An {@code /mset} becomes a batch, unless it is a bulk load. */
  private static Operation atomically(Operation operation, RequestContext context) {
    if (!(operation instanceof Operation.SetMany many)) {
      return operation;
    }
    Router router = context.router();
    if (!(context.text("atomic").isEmpty() ? router.hasLeaders() : context.flag("atomic"))) {
      return many;
    }
    context.rejectIf(router.keyspace().refuseLeadersWork("atomic=true"));
    if (router instanceof GuardedRouter guard) {
      context.rejectIf(guard.checks().refuseCommands(many));
    }
    return many.atomic();
  }

  /** The same operation on the stored keys of a database. */
  private static Operation inDatabase(int database, Operation operation) {
    UnaryOperator<Key> stored = key -> Database.key(database, key.bytes());
    return database == 0
        ? operation
        : switch (operation) {
          case Operation.GetMany(var keys) ->
              new Operation.GetMany(keys.stream().map(stored).toList());
          case Operation.SetMany(var sets) ->
              new Operation.SetMany(
                  sets.stream().map(set -> (Operation.Set) inDatabase(database, set)).toList());
          case Operation.Batch(var checks, var changes) ->
              new Operation.Batch(
                  checks.stream()
                      .map(check ->
                          new Operation.Check(stored.apply(check.key()), check.condition()))
                      .toList(),
                  changes.stream()
                      .map(one -> (Operation.Change) inDatabase(database, one))
                      .toList());
          case Operation.Set(Key key, var value, var expiry, var condition) ->
              new Operation.Set(stored.apply(key), value, expiry, condition);
          case Operation.Delete(Key key, var condition) ->
              new Operation.Delete(stored.apply(key), condition);
          case Operation.Increment(Key key, long by) ->
              new Operation.Increment(stored.apply(key), by);
          case Operation.Append(Key key, var suffix) ->
              new Operation.Append(stored.apply(key), suffix);
          default -> throw new IllegalArgumentException("no route here makes " + operation);
        };
  }

  private static Operation getMany(JsonFields fields, int max) {
    return new Operation.GetMany(fields.list("keys", max, BatchRoutes::key));
  }

  /** A key is a string, or an object with {@code key} or {@code keyBase64}. */
  private static Key key(JsonNode node, String where) {
    return RequestContext.nonEmptyKey(JsonFields.bytesOf(node, where, "key"));
  }

  private static Key key(JsonFields fields) {
    return RequestContext.nonEmptyKey(fields.bytes("key"));
  }

  private static Operation setMany(JsonFields fields, int max) {
    return new Operation.SetMany(fields.list("sets", max, objects(BatchRoutes::set)));
  }

  /** Reads each element of a list as an object that has no further fields. */
  private static <T> BiFunction<JsonNode, String, T> objects(Function<JsonFields, T> read) {
    return (node, where) -> {
      JsonFields fields = JsonFields.of(node, where);
      T element = read.apply(fields);
      fields.end();
      return element;
    };
  }

  private static Operation.Set set(JsonFields fields) {
    return new Operation.Set(
        key(fields),
        fields.bytes("value"),
        RequestContext.expiry(fields.optionalText("ttl")),
        Condition.ALWAYS);
  }

  private static Operation batch(JsonFields fields, int max) {
    return new Operation.Batch(
        fields.optionalList("conditions", max, objects(BatchRoutes::check)),
        fields.list("operations", max, objects(BatchRoutes::change)));
  }

  private static Operation.Check check(JsonFields fields) {
    return new Operation.Check(key(fields), condition(fields));
  }

  /**
   * Reads exactly one of {@code "exists": true} or {@code false}, {@code "revision": 42} or {@code
   * "42"}, and {@code "holds": "value"} ({@code "holdsBase64"}).
   */
  private static Condition condition(JsonFields fields) {
    Optional<Bytes> holds = fields.optionalBytes("holds");
    boolean revision = fields.has("revision");
    boolean exists = fields.has("exists");
    if ((holds.isPresent() ? 1 : 0) + (revision ? 1 : 0) + (exists ? 1 : 0) != 1) {
      throw Rejection.invalid(
          fields.where() + ": needs exactly one of 'exists', 'revision' and 'holds'");
    }
    if (holds.isPresent()) {
      return new Condition.Holds(holds.get());
    }
    if (exists) {
      return fields.flag("exists") ? Condition.PRESENT : Condition.ABSENT;
    }
    long index = fields.integerOrDigits("revision");
    if (index < 0) {
      throw fields.wrong("revision", "is negative");
    }
    return new Condition.AtRevision(new Revision(index));
  }

  private static Operation.Change change(JsonFields fields) {
    String op = fields.text("op");
    return switch (op) {
      case "set" -> set(fields);
      case "delete" -> Operation.Delete.of(key(fields));
      case "incr" ->
          new Operation.Increment(key(fields), fields.has("by") ? fields.integer("by") : 1);
      case "append" -> new Operation.Append(key(fields), fields.bytes("value"));
      default -> throw fields.wrong("op", "is not set, delete, incr or append: '" + op + "'");
    };
  }

  /** The key of each result. The conditions of a batch have no results. */
  private static List<Key> resultKeys(Operation operation) {
    return operation instanceof Operation.Batch batch
        ? batch.changes().stream().map(Operation.Change::key).toList()
        : operation.keys();
  }

  private static HttpResponse many(List<Key> keys, Outcome.Done done) {
    if (!(done.result() instanceof Result.Many many) || many.results().size() != keys.size()) {
      throw Responses.unexpected(done.result());
    }
    return Responses.object(
        done.assurance(),
        json -> {
          json.writeArrayFieldStart("results");
          for (int i = 0; i < keys.size(); i++) {
            json.writeStartObject();
            Json.writeBytes(json, "key", keys.get(i).bytes());
            write(json, many.results().get(i));
            json.writeEndObject();
          }
          json.writeEndArray();
        });
  }

  private static void write(JsonGenerator json, Result result) throws IOException {
    switch (result) {
      case Result.Found found -> {
        json.writeBooleanField("found", true);
        Json.writeValue(json, found.value(), found.revision());
        Json.writeTtl(json, found.ttl());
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
      case Result.Updated updated -> Json.writeValue(json, updated.value(), updated.revision());
      case Result.Failed(Refusal refusal) -> {
        json.writeBooleanField("found", false);
        json.writeStringField("problem", Problem.of(refusal).detail());
      }
      case Result.Many _,
          Result.Page _,
          Result.Counted _,
          Result.Elements _,
          Result.Versions _,
          Result.Replied _ ->
          throw Responses.unexpected(result);
    }
  }
}
