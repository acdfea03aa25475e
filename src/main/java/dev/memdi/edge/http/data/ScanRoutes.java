package dev.memdi.edge.http.data;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.memdi.access.Verb;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.jdk.Futures;
import dev.memdi.command.scan.Glob;
import dev.memdi.config.Limits;
import dev.memdi.edge.http.route.Json;
import dev.memdi.edge.http.route.PercentCoding;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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

  // The heap of a row without its value, and of a page with values.
  static final long ROW_BYTES = 256;
  private static final long PAGE_BYTES = 4 << 20;

  /** A pattern is short, since a match may take the product of its length and the key's. */
  private static final int MAX_PATTERN = 256;

  private static final List<String> TYPES =
      Stream.concat(
              Stream.of("string"), Stream.of(CollectionType.values()).map(CollectionType::text))
          .toList();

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
            "type",
            "sizes",
            "largest",
            "show"));
  }

  /** {@code GET /databases}: the number of keys that the user may read in each database. */
  public static Route databases() {
    return Route.read(HttpMethods.GET, "/databases", ScanRoutes::countEachDatabase);
  }

  private static CompletionStage<HttpResponse> countEachDatabase(RequestContext context) {
    RequestContext.Sending sending = context.sending().toAllDatabases();
    CompletableFuture<List<Outcome.Done>> counted =
        Futures.all(
            IntStream.range(0, context.hasDatabases() ? Database.COUNT : 1)
                .mapToObj(each -> sending.submit(new Operation.Count(Database.prefix(each)))));
    String keyspace = sending.router().keyspace().name();
    boolean readsAll = context.node().caller().user().grants().keys(Verb.READ, keyspace).isAll();
    CompletionStage<Long> internal =
        readsAll && context.hasDatabases()
            ? sending
                .submit(new Operation.Count(Database.prefix(Database.SCRIPTS)))
                .thenApply(ScanRoutes::keys)
            : CompletableFuture.completedFuture(0L);
    return counted.thenCombine(
        internal,
        (counts, own) ->
            Responses.object(
                counts.getFirst().assurance(),
                json -> {
                  json.writeArrayFieldStart("keys");
                  for (var count : counts) {
                    json.writeNumber(keys(count));
                  }
                  json.writeEndArray();
                  json.writeNumberField("internal", own);
                }));
  }

  private static CompletionStage<HttpResponse> scanOrCount(RequestContext context) {
    Bytes prefix =
        Database.key(context.database(), context.bytes("prefix").orElse(Bytes.EMPTY)).bytes();
    if (Stream.of("type", "sizes", "largest").anyMatch(name -> context.bytes(name).isPresent())
        && (isCount(context) || context.choice("show", Show.NAMES) == Show.VALUES)) {
      throw Rejection.invalid(
          "type, sizes and largest can't be combined with count=true or show=values");
    }
    Optional<Bytes> pattern = context.bytes("match");
    if (pattern.isPresent() && (isCount(context) || pattern.get().length() > MAX_PATTERN)) {
      throw Rejection.invalid(
          "match takes at most %d bytes, and can't be combined with count=true"
              .formatted(MAX_PATTERN));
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
    Limits limits = context.limits();
    return context
        .integer("limit", 1, limits.scan())
        .map(Long::intValue)
        .orElse(limits.defaultPage());
  }

  private static CompletionStage<HttpResponse> scan(
      RequestContext context, Bytes prefix, Optional<Glob> match) {
    Optional<Bytes> type = type(context);
    KeySizes sizes = KeySizes.of(context);
    boolean selects = match.isPresent() || type.isPresent() || sizes.selects();
    int limit =
        selects && context.bytes("limit").isEmpty() ? context.limits().scan() : limit(context);
    Show show =
        context.choice("show", type.isPresent() || sizes.areWanted() ? Show.NAMES : Show.VALUES);
    int database = context.database();
    int hidden = Database.prefix(database).length();
    Optional<Key> after = context.bytes("after").map(name -> Database.key(database, name));
    Predicate<KeyPage.Row> isWanted =
        row ->
            (type.isEmpty() || type.get().equals(row.type()))
                && (match.isEmpty() || match.get().matches(row.name(hidden)));
    boolean needsValues = type.isEmpty() || type.get().isEmpty();
    Show read = show == Show.ALL && !needsValues ? Show.NAMES : show;
    Function<ReadPage, CompletionStage<HttpResponse>> respond =
        found -> {
          KeyPage page = found.page();
          return sizes
              .measure(page.rows().stream().filter(isWanted).toList())
              .thenApplyAsync(
                  rows ->
                      Responses.object(
                          found.assurance(),
                          json -> {
                            write(json, rows, show, hidden, sizes);
                            if (selects) {
                              json.writeNumberField("examined", page.rows().size());
                            }
                            if (page.next().isPresent()) {
                              writeNext(json, page.next().get().bytes().from(hidden));
                            }
                          }),
                  context.backend().executor());
        };
    return whenPaid(
        context,
        waitingBytes(read, sizes, limit),
        () ->
            read(context, new Operation.Scan(prefix, after, limit), read)
                .thenComposeAsync(respond, context.backend().executor()));
  }

  /** What a scan holds while it reads the values or the sizes of its keys. */
  private static long waitingBytes(Show read, KeySizes sizes, int limit) {
    if (sizes.areWanted()) {
      return read == Show.NAMES ? ROW_BYTES * limit : PAGE_BYTES;
    }
    return read == Show.ALL ? ROW_BYTES * limit : 0;
  }

  /** A page that waits for a further read counts like the rows of a search. */
  static <T> CompletionStage<T> whenPaid(
      RequestContext context, long bytes, Supplier<CompletionStage<T>> scan) {
    if (bytes == 0) {
      return scan.get();
    }
    Reservation paid = context.backend().memory().account().reserve(Use.SEARCHES);
    CompletableFuture<Void> granted = new CompletableFuture<>();
    if (paid.growOrWait(bytes, () -> granted.complete(null))) {
      granted.complete(null);
    }
    return granted
        .thenComposeAsync(_ -> scan.get(), context.backend().executor())
        .whenComplete((_, _) -> paid.close());
  }

  /** The wanted type as a row has it: empty for a string. */
  static Optional<Bytes> type(RequestContext context) {
    Optional<String> type = context.text("type");
    if (type.isPresent() && !TYPES.contains(type.get())) {
      throw Rejection.invalid(
          "type: '%s' is not one of %s".formatted(type.get(), String.join(", ", TYPES)));
    }
    return type.map(name -> name.equals("string") ? Bytes.EMPTY : Bytes.utf8(name));
  }

  private record ReadPage(KeyPage page, Assurance assurance) {}

  private static CompletionStage<ReadPage> read(
      RequestContext context, Operation.Scan values, Show show) {
    RequestContext.Sending sending = context.sending();
    if (show == Show.VALUES) {
      return sending
          .submit(values)
          .thenApply(done -> new ReadPage(KeyPage.of(page(done), true), done.assurance()));
    }
    return sending
        .submit(new Operation.Names(values.prefix(), values.after(), values.limit()))
        .thenComposeAsync(
            named -> {
              Result.Page names = page(named);
              if (show == Show.NAMES
                  || names.entries().stream().noneMatch(name -> name.value().isEmpty())) {
                return CompletableFuture.completedFuture(
                    new ReadPage(KeyPage.of(names, false), named.assurance()));
              }
              return sending
                  .submit(values)
                  .thenApplyAsync(
                      done ->
                          new ReadPage(
                              KeyPage.join(names, page(done), values.limit()), done.assurance()),
                      context.backend().executor());
            },
            context.backend().executor());
  }

  private static Result.Page page(Outcome.Done done) {
    return Responses.result(done, Result.Page.class);
  }

  /** {@code hidden} is the length of the database's prefix. */
  private static void write(
      JsonGenerator json, List<KeyPage.Row> rows, Show show, int hidden, KeySizes sizes)
      throws IOException {
    json.writeArrayFieldStart("entries");
    for (KeyPage.Row row : rows) {
      Result.Entry entry = row.entry();
      json.writeStartObject();
      Json.writeBytes(json, "key", row.name(hidden));
      if (show != Show.VALUES) {
        KeyRoutes.writeType(json, row.type());
      }
      if (row.hasValue() && show != Show.NAMES) {
        Json.writeBytes(json, "value", entry.value());
      }
      sizes.write(json, row);
      Json.writeRevision(json, entry.revision().index());
      Json.writeTtl(json, entry.ttl());
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  /** Percent-encoded, so that clients can pass any bytes to {@code ?after=} as they are. */
  static void writeNext(JsonGenerator json, Bytes last) throws IOException {
    json.writeStringField("next", PercentCoding.encode(last));
  }
}
