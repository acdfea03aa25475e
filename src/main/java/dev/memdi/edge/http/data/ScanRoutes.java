package dev.memdi.edge.http.data;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.feature.Feature;
import dev.memdi.command.scan.Glob;
import dev.memdi.edge.http.route.Json;
import dev.memdi.edge.http.route.PercentCoding;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Route that lists keys in order, page by page, or counts them. */
public final class ScanRoutes {
  /** The values of the parameter {@code show}. */
  private enum Show {
    /** Keys with their values; no hashes and sets. */
    VALUES,
    /** All keys with their types. */
    NAMES,
    /** All keys with their types, and the values of those that have one. */
    ALL
  }

  /** A pattern is short, since a match may take the product of its length and the key's. */
  private static final int LONGEST_PATTERN = 256;

  private ScanRoutes() {}

  public static List<Route> routes() {
    return List.of(
        Route.read(
            HttpMethods.GET,
            "/kv",
            ScanRoutes::scanOrCount,
            "prefix",
            "limit",
            "after",
            "count",
            "match",
            "show"));
  }

  private static CompletionStage<HttpResponse> scanOrCount(RequestContext context) {
    Bytes prefix = context.bytes("prefix").orElse(Bytes.EMPTY);
    Optional<Bytes> pattern = context.bytes("match");
    if (pattern.isPresent() && (isCount(context) || pattern.get().length() > LONGEST_PATTERN)) {
      throw Rejection.invalid(
          "match takes at most %d bytes, and can't be combined with count=true"
              .formatted(LONGEST_PATTERN));
    }
    return isCount(context) ? count(context, prefix) : scan(context, prefix, pattern.map(Glob::of));
  }

  private static CompletionStage<HttpResponse> count(RequestContext context, Bytes prefix) {
    RequestContext.Sending sending = context.sending();
    CompletionStage<Outcome.Done> count = sending.submit(new Operation.Count(prefix));
    if (context.seesAllDatabases() && !sending.router().keyspace().isLeaderless()) {
      for (Bytes other : Database.hiddenUnder(prefix)) {
        count =
            count.thenCombine(
                sending.submit(new Operation.Count(other)), (all, more) -> plus(all, keys(more)));
      }
      Bytes clocks = Database.key(Database.SCRIPTS, Bytes.utf8(Database.CLOCK)).bytes();
      if (Database.hiddenUnder(prefix).contains(Database.prefix(Database.SCRIPTS))) {
        // no flush removes them, and a restore wants an empty keyspace
        count =
            count.thenCombine(
                sending.submit(new Operation.Count(clocks)), (all, own) -> plus(all, -keys(own)));
      }
    }
    return count.thenApply(ScanRoutes::counted);
  }

  private static Outcome.Done plus(Outcome.Done count, long more) {
    return new Outcome.Done(new Result.Counted(Math.max(0, keys(count) + more)), count.assurance());
  }

  private static long keys(Outcome.Done count) {
    return Responses.result(count, Result.Counted.class).keys();
  }

  /** Whether the request is for a number and not for a page. */
  static boolean isCount(RequestContext context) {
    boolean count = context.flag("count");
    if (count && (context.bytes("limit").isPresent() || context.bytes("after").isPresent())) {
      throw Rejection.invalid("count=true can't be combined with limit or after");
    }
    return count;
  }

  static HttpResponse counted(Outcome.Done done) {
    long count = keys(done);
    return Responses.object(done.assurance(), json -> json.writeNumberField("count", count));
  }

  /** The number of entries that a page may have. */
  static int limit(RequestContext context) {
    int most = context.limits().scan();
    long limit = context.integer("limit").orElse((long) context.limits().defaultPage());
    if (limit < 1 || limit > most) {
      throw Rejection.invalid("limit: %d is not from 1 to %d".formatted(limit, most));
    }
    return (int) limit;
  }

  private static CompletionStage<HttpResponse> scan(
      RequestContext context, Bytes prefix, Optional<Glob> match) {
    int limit =
        match.isPresent() && context.bytes("limit").isEmpty()
            ? context.limits().scan()
            : limit(context);
    Show show = context.choice("show", Show.VALUES);
    Optional<Key> after = context.bytes("after").map(Key::new);
    RequestContext.Sending sending = context.sending();
    Executor executor = context.backend().executor();
    Operation values = new Operation.Scan(prefix, after, limit);
    if (show == Show.VALUES || !sending.router().has(Feature.COLLECTIONS)) {
      return sending
          .submit(values)
          .thenApplyAsync(
              done -> answer(KeyPage.of(page(done), true), show, match, done), executor);
    }
    return sending
        .submit(new Operation.Names(prefix, after, limit))
        .thenComposeAsync(
            named -> {
              Result.Page names = page(named);
              if (show == Show.NAMES
                  || names.entries().stream().noneMatch(name -> name.value().isEmpty())) {
                return CompletableFuture.completedFuture(
                    answer(KeyPage.of(names, false), show, match, named));
              }
              return sending
                  .submit(values)
                  .thenApplyAsync(
                      done -> answer(KeyPage.join(names, page(done), limit), show, match, done),
                      executor);
            },
            executor);
  }

  private static Result.Page page(Outcome.Done done) {
    return Responses.result(done, Result.Page.class);
  }

  private static HttpResponse answer(
      KeyPage page, Show show, Optional<Glob> match, Outcome.Done done) {
    return Responses.object(done.assurance(), json -> write(json, page, show, match));
  }

  private static void write(JsonGenerator json, KeyPage page, Show show, Optional<Glob> match)
      throws IOException {
    json.writeArrayFieldStart("entries");
    for (KeyPage.Row row : page.rows()) {
      Result.Entry entry = row.entry();
      if (match.isPresent() && !match.get().matches(entry.key().bytes())) {
        continue;
      }
      json.writeStartObject();
      Json.writeBytes(json, "key", entry.key().bytes());
      if (show != Show.VALUES) {
        KeyRoutes.writeType(json, row.type());
      }
      if (row.hasValue() && show != Show.NAMES) {
        Json.writeBytes(json, "value", entry.value());
      }
      Json.writeRevision(json, entry.revision().index());
      Json.writeTtl(json, entry.ttl());
      json.writeEndObject();
    }
    json.writeEndArray();
    if (match.isPresent()) {
      json.writeNumberField("examined", page.rows().size());
    }
    if (page.next().isPresent()) {
      writeNext(json, page.next().get().bytes());
    }
  }

  /** Percent-encoded, so that clients can pass any bytes to {@code ?after=} as they are. */
  static void writeNext(JsonGenerator json, Bytes last) throws IOException {
    json.writeStringField("next", PercentCoding.encode(last));
  }
}
