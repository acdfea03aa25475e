package dev.memdi.edge.http.data;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import dev.memdi.edge.http.data.PrefixGroups.Group;
import dev.memdi.edge.http.route.Json;
import dev.memdi.edge.http.route.ProblemType;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import java.io.IOException;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * {@code GET /prefixes}: the memory of keys by prefix. It reads one page at a time, from the
 * database that is furthest behind, and streams the sums so far as lines of JSON. Nothing outlives
 * the request.
 */
public final class PrefixRoute {
  private static final int MAX_GROUPS = 100;
  private static final long LINE_NANOS = 500_000_000;
  private static final long GROUP_BYTES = 128 + 2 * PrefixGroups.MAX_LENGTH;

  /** How far a database is read. {@code context} selects it. */
  private record Cursor(RequestContext context, Optional<Key> after, Bytes name) {}

  private record Line(Bytes json, boolean isLast, long heap) {}

  private final RequestContext context;
  private final Bytes prefix;
  private final Optional<Bytes> type;
  private final PrefixGroups groups; // of the names without the prefix
  private final Queue<Cursor> cursors = new PriorityQueue<>(Comparator.comparing(Cursor::name));

  private PrefixRoute(RequestContext context) {
    context.refuseHeaders("Memdi-Databases");
    long limit = context.integer("limit", 1, MAX_GROUPS).orElse(20L);
    this.context = context;
    this.prefix = context.bytes("prefix").orElse(Bytes.EMPTY);
    this.type = ScanRoutes.type(context);
    this.groups = new PrefixGroups((int) limit);
    boolean readsAll = context.bytes("database").isEmpty() && context.hasDatabases();
    (readsAll ? IntStream.range(0, Database.COUNT) : IntStream.of(context.database()))
        .forEach(each -> cursors.add(new Cursor(context.in(each), Optional.empty(), Bytes.EMPTY)));
  }

  public static Route route() {
    return Route.read(
        HttpMethods.GET,
        "/prefixes",
        context -> new PrefixRoute(context).answer(),
        "prefix",
        "limit",
        "type");
  }

  /** The response waits for the first line, so that an early problem has its own status. */
  private CompletionStage<HttpResponse> answer() {
    ContentType lines = ContentTypes.parse("application/x-ndjson");
    return nextLine().thenApply(first -> Responses.stream(lines, linesFrom(first)));
  }

  private Source<ByteString, ?> linesFrom(Line first) {
    Reservation held = context.backend().memory().account().reserve(Use.SEARCHES);
    return Source.repeat(this)
        .mapAsync(1, scan -> scan.nextLine().exceptionally(PrefixRoute::problem))
        .prependLazy(Source.single(first))
        .takeWhile(line -> !line.isLast, true)
        .map(line -> {
          held.set(line.heap);
          return ByteString.fromArrayUnsafe(line.json.array());
        })
        .watchTermination((_, ended) -> ended.whenComplete((_, _) -> held.close()));
  }

  private static Line problem(Throwable failure) {
    if (!(failure.getCause() instanceof Rejection refused)) {
      throw new CompletionException(failure);
    }
    Map<String, String> fields = Map.of("problem", refused.problem().detail());
    return new Line(Bytes.wrap(Json.document(json -> json.writeObject(fields))), true, 0);
  }

  private CompletionStage<Line> nextLine() {
    return readUntil(System.nanoTime() + LINE_NANOS)
        .thenApply(_ ->
            new Line(
                Bytes.wrap(Json.document(Json.object(this::write))),
                cursors.isEmpty(),
                GROUP_BYTES * groups.size()));
  }

  private CompletionStage<Void> readUntil(long due) {
    if (cursors.isEmpty() || System.nanoTime() - due > 0) {
      return CompletableFuture.completedFuture(null);
    }
    long bytes = ScanRoutes.ROW_BYTES * context.limits().scan();
    return ScanRoutes.whenPaid(context, bytes, () -> readPage(cursors.element()))
        .thenCompose(_ -> readUntil(due));
  }

  private CompletionStage<Void> readPage(Cursor cursor) {
    if (context.backend().ending().isTriggered() || context.clientGone().isTriggered()) {
      throw new Rejection(
          ProblemType.UNAVAILABLE, "the node is stopping, or the client has closed the connection");
    }
    Bytes start = Database.key(cursor.context.database(), prefix).bytes();
    return cursor
        .context
        .sending()
        .submit(new Operation.Names(start, cursor.after, context.limits().scan()))
        .thenApply(done -> Responses.result(done, Result.Page.class))
        .thenComposeAsync(
            page -> add(cursor.context, KeyPage.of(page, false), start.length()),
            context.backend().executor());
  }

  /** {@code hidden} is the length of the database's prefix and the request's. */
  private CompletionStage<Void> add(RequestContext selected, KeyPage page, int hidden) {
    int database = selected.database();
    KeySizes sizes = KeySizes.ofMemory(selected);
    return sizes
        .measure(
            page.rows().stream()
                .filter(row -> type.isEmpty() || type.get().equals(row.type()))
                .toList())
        .thenAccept(rows -> {
          rows.forEach(row -> groups.add(row.name(hidden), sizes.sizeOf(row), database));
          cursors.remove();
          page.next()
              .ifPresent(last ->
                  cursors.add(new Cursor(selected, page.next(), last.bytes().from(hidden))));
          if (!cursors.isEmpty()) {
            groups.passed(cursors.element().name);
          }
        });
  }

  private void write(JsonGenerator json) throws IOException {
    json.writeBooleanField("done", cursors.isEmpty());
    writeSum(json, groups.all().keys(), groups.all().bytes());
    long otherKeys = groups.all().keys() - groups.ungrouped().keys();
    long otherBytes = groups.all().bytes() - groups.ungrouped().bytes();
    json.writeArrayFieldStart("prefixes");
    for (Group group : groups.largest()) {
      json.writeStartObject();
      Json.writeBytes(json, "prefix", prefix.concat(group.prefix()));
      writeSum(json, group.keys(), group.bytes());
      json.writeObjectField(
          "databases", BitSet.valueOf(new long[] {group.databases()}).stream().toArray());
      json.writeEndObject();
      otherKeys -= group.keys();
      otherBytes -= group.bytes();
    }
    json.writeEndArray();
    json.writeObjectFieldStart("others");
    writeSum(json, otherKeys, otherBytes);
    json.writeEndObject();
    json.writeObjectFieldStart("ungrouped");
    writeSum(json, groups.ungrouped().keys(), groups.ungrouped().bytes());
    json.writeEndObject();
  }

  private static void writeSum(JsonGenerator json, long keys, long bytes) throws IOException {
    json.writeNumberField("keys", keys);
    json.writeNumberField("memoryBytes", bytes);
  }
}
