package dev.memdi.edge.http.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.access.Access;
import dev.memdi.access.CommandPermissions;
import dev.memdi.access.FixedAccess;
import dev.memdi.access.Need;
import dev.memdi.access.Verb;
import dev.memdi.admin.RedisGateway;
import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.cluster.admission.KnownCluster;
import dev.memdi.edge.http.HttpAuthenticationTest;
import dev.memdi.edge.http.HttpEdge;
import dev.memdi.edge.http.HttpEdgeFixture;
import dev.memdi.edge.http.admin.LoadHistory;
import dev.memdi.edge.http.route.Route;
import dev.memdi.recovery.archive.feed.FeedCodec;
import dev.memdi.recovery.archive.feed.LogCursor;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Requests each route anonymously, with a wrong secret, and as users without and with the
 * permission.
 */
class RouteNeedsTest extends HttpEdgeFixture {
  private final FixedAccess access = new FixedAccess();

  /** A request that succeeds, by method and template. */
  private static final Map<String, Example> EXAMPLES =
      Map.ofEntries(
          Map.entry("GET /kv/{key}", new Example("/kv/a")),
          Map.entry("HEAD /kv/{key}", new Example("/kv/a")),
          Map.entry("PUT /kv/{key}", new Example("/kv/a", "1")),
          Map.entry("DELETE /kv/{key}", new Example("/kv/a")),
          Map.entry("POST /kv/{key}/incr", new Example("/kv/a/incr").withRead()),
          Map.entry("POST /kv/{key}/append", new Example("/kv/a/append", "1").withRead()),
          Map.entry(
              "POST /kv/{key}/cas",
              new Example("/kv/a/cas", "{\"expected\":\"1\",\"new\":\"2\"}").withRead()),
          Map.entry("GET /kv/{key}/type", new Example("/kv/a/type")),
          Map.entry("POST /kv/{key}/expire", new Example("/kv/a/expire?ttl=1h")),
          Map.entry("GET /kv/{key}/members", new Example("/kv/s/members")),
          Map.entry(
              "POST /kv/{key}/members",
              new Example("/kv/s/members", "{\"add\":[\"m\"],\"remove\":[\"n\"]}")),
          Map.entry("GET /kv/{key}/members/{member}", new Example("/kv/s/members/m")),
          Map.entry("GET /kv/{key}/fields", new Example("/kv/h/fields")),
          Map.entry(
              "POST /kv/{key}/fields", new Example("/kv/h/fields", "{\"set\":{\"f\":\"1\"}}")),
          Map.entry("GET /kv/{key}/fields/{field}", new Example("/kv/h/fields/f")),
          Map.entry(
              "POST /kv/{key}/fields/{field}/incr", new Example("/kv/h/fields/f/incr").withRead()),
          Map.entry("GET /kv", new Example("/kv")),
          Map.entry("GET /prefixes", new Example("/prefixes?prefix=none")),
          Map.entry("GET /databases", new Example("/databases")),
          Map.entry(
              "POST /batch",
              new Example("/batch", "{\"operations\":[{\"op\":\"delete\",\"key\":\"a\"}]}")),
          Map.entry("POST /command", new Example("/command", "{\"words\":[\"LLEN\",\"l\"]}")),
          Map.entry("POST /resp", new Example("/resp", "QUIT\r\n")),
          Map.entry("POST /collections", new Example("/collections", "")),
          Map.entry("POST /strings", new Example("/strings", "")),
          Map.entry("POST /present", new Example("/present", "")),
          Map.entry("GET /import", new Example("/import")),
          Map.entry("POST /import", new Example("/import", "")),
          Map.entry("POST /revisions", new Example("/revisions?above=7", "")),
          Map.entry("POST /mget", new Example("/mget", "{\"keys\":[\"a\"]}")),
          Map.entry(
              "POST /mset", new Example("/mset", "{\"sets\":[{\"key\":\"a\",\"value\":\"2\"}]}")),
          Map.entry("GET /watch", new Example("/watch")),
          Map.entry("GET /status", new Example("/status")),
          Map.entry("GET /cluster", new Example("/cluster")),
          Map.entry("GET /cluster/health", new Example("/cluster/health")),
          Map.entry("GET /cluster/load", new Example("/cluster/load")),
          Map.entry("GET /cluster/memory", new Example("/cluster/memory")),
          Map.entry("GET /cluster/history", new Example("/cluster/history")),
          Map.entry("GET /cluster/losses", new Example("/cluster/losses")),
          Map.entry("GET /cluster/operations", new Example("/cluster/operations")),
          Map.entry("GET /cluster/placement", new Example("/cluster/placement")),
          Map.entry("GET /cluster/keyspaces", new Example("/cluster/keyspaces")),
          Map.entry("PUT /cluster/keyspaces/{name}", new Example("/cluster/keyspaces/orders")),
          Map.entry(
              "PUT /cluster/keyspaces/{name}/freeze",
              new Example("/cluster/keyspaces/orders/freeze")),
          Map.entry(
              "DELETE /cluster/keyspaces/{name}/freeze",
              new Example("/cluster/keyspaces/orders/freeze")),
          Map.entry(
              "DELETE /cluster/keyspaces/{name}/quota",
              new Example("/cluster/keyspaces/orders/quota")),
          Map.entry(
              "PUT /cluster/keyspaces/{name}/quota",
              new Example("/cluster/keyspaces/orders/quota?bytes=1GiB")),
          Map.entry(
              "PUT /cluster/keyspaces/{name}/engine",
              new Example("/cluster/keyspaces/orders/engine?engine=rocksdb")),
          Map.entry("DELETE /cluster/keyspaces/{name}", new Example("/cluster/keyspaces/orders")),
          Map.entry("GET /cluster/shards", new Example("/cluster/shards?key=a")),
          Map.entry(
              "POST /cluster/shards/{n}/leader", new Example("/cluster/shards/0/leader?node=n1")),
          Map.entry("POST /cluster/primary", new Example("/cluster/primary?node=n1")),
          Map.entry("GET /cluster/reshardings", new Example("/cluster/reshardings")),
          Map.entry(
              "GET /cluster/keyspaces/{name}/resharding/plan",
              new Example("/cluster/keyspaces/orders/resharding/plan?shards=2")),
          Map.entry(
              "PUT /cluster/keyspaces/{name}/resharding",
              new Example("/cluster/keyspaces/orders/resharding?shards=2")),
          Map.entry(
              "DELETE /cluster/keyspaces/{name}/resharding",
              new Example("/cluster/keyspaces/orders/resharding")),
          Map.entry("GET /cluster/moves", new Example("/cluster/moves")),
          Map.entry(
              "POST /cluster/moves", new Example("/cluster/moves?shard=0&from=n1&to=n2:25521")),
          Map.entry("DELETE /cluster/moves/{n}", new Example("/cluster/moves/0")),
          Map.entry("GET /cluster/erasure", new Example("/cluster/erasure")),
          Map.entry("POST /cluster/erasure", new Example("/cluster/erasure")),
          Map.entry("GET /cluster/catalog", new Example("/cluster/catalog")),
          Map.entry("POST /cluster/catalog/rebuild", new Example("/cluster/catalog/rebuild")),
          Map.entry("GET /cluster/users", new Example("/cluster/users")),
          Map.entry(
              "POST /cluster/users/{name}",
              new Example("/cluster/users/ada", "{\"rules\":[\"on\"]}")),
          Map.entry("DELETE /cluster/users/{name}", new Example("/cluster/users/ada")),
          Map.entry("GET /cluster/setup", new Example("/cluster/setup")),
          Map.entry("GET /cluster/settings", new Example("/cluster/settings")),
          Map.entry(
              "PUT /cluster/settings/{key}",
              new Example("/cluster/settings/memdi.requests.timeout", "9s")),
          Map.entry(
              "DELETE /cluster/settings/{key}",
              new Example("/cluster/settings/memdi.requests.timeout")),
          Map.entry("DELETE /cluster/nodes/{name}", new Example("/cluster/nodes/n2:25521")),
          Map.entry("POST /cluster/nodes/{name}/stop", new Example("/cluster/nodes/n1/stop")),
          Map.entry("POST /cluster/nodes/{name}/drain", new Example("/cluster/nodes/n1/drain")),
          Map.entry("DELETE /cluster/nodes/{name}/drain", new Example("/cluster/nodes/n1/drain")),
          Map.entry("GET /cluster/shards/{n}/copy", new Example("/cluster/shards/0/copy")),
          Map.entry(
              "POST /cluster/archive/log",
              new Example(
                  "/cluster/archive/log",
                  FeedCodec.encode(new FeedCodec.LogRequest(1, LogCursor.NONE)).utf8())),
          Map.entry("POST /cluster/archive/point", new Example("/cluster/archive/point")),
          Map.entry("POST /cluster/archive/base", new Example("/cluster/archive/base")),
          Map.entry("GET /cluster/copy", new Example("/cluster/copy")),
          Map.entry("GET /registry", new Example("/registry")),
          Map.entry("POST /registry", new Example("/registry", "{\"name\":\"n1\",\"port\":25521}")),
          Map.entry("GET /health", new Example("/health")),
          Map.entry("GET /health/live", new Example("/health/live")),
          Map.entry("GET /health/ready", new Example("/health/ready")),
          Map.entry("GET /health/serving", new Example("/health/serving")),
          Map.entry("GET /health/stoppable", new Example("/health/stoppable")),
          Map.entry("GET /metrics", new Example("/metrics")),
          Map.entry("GET /access/me", new Example("/access/me")),
          Map.entry("GET /", new Example("/")),
          Map.entry("GET /console", new Example("/console")),
          Map.entry("GET /console/{file}", new Example("/console/main.js")),
          Map.entry("POST /set/{key}", new Example("/set/a", "value=1")),
          Map.entry("GET /get/{key}", new Example("/get/a")));

  /** {@code reads} if the answer tells a value, which takes the permission to read it too. */
  private record Example(String target, String body, boolean reads) {
    Example(String target, String body) {
      this(target, body, false);
    }

    Example(String target) {
      this(target, "");
    }

    Example withRead() {
      return new Example(target, body, true);
    }
  }

  @Override
  public Access access() {
    return access;
  }

  @BeforeEach
  void aKeyAndAUser() {
    KnownCluster.in(system());
    access.reset();
    access.with("other", "other-secret");
    router.set("a", "1");
    router.collections.add("s", CollectionType.SET, "m");
    router.collections.add("h", CollectionType.HASH, "f");
    router.requests.clear();
    RedisGateway.of(system())
        .register((_, _, _, _, _, closed) -> {
          closed.run();
          return new RedisGateway.Connection() {
            @Override
            public void send(Bytes requests) {}

            @Override
            public void closeOutput() {}

            @Override
            public void close() {}
          };
        });
  }

  Stream<Route> routes() {
    return HttpEdge.routes(administration, meters, heartbeat(), new LoadHistory())
        .routes()
        .stream();
  }

  @ParameterizedTest
  @MethodSource("routes")
  void aRouteServesWhoeverItsNeedsSay(Route route) throws Exception {
    Example example = EXAMPLES.get(route.method().value() + " " + route.template());
    assertThat(example).as("add a request to this route that succeeds").isNotNull();
    boolean open = route.needs() == Need.NOTHING;
    assertThat(open).isEqualTo(route.template().matches("/health(/.+)?"));

    assertThat(status(route, example, List.of())).isEqualTo(open ? 200 : 401);
    assertThat(status(route, example, basic("other", "wrong"))).isEqualTo(open ? 200 : 401);
    assertThat(router.requests).as("before it signed in").isEmpty();
    if (route.needs() == Need.USER) {
      assertThat(status(route, example, basic("other", "other-secret"))).isBetween(200, 399);
    } else if (!open) {
      Verb needed = route.needs().verb().orElseThrow();
      String[] others =
          Stream.of(Verb.values())
              .filter(verb ->
                  verb != needed && !(route.needs() == Need.READ_OR_WRITE && verb == Verb.WRITE))
              .map(Verb::word)
              .toArray(String[]::new);
      access.with("other", "other-secret", others);
      assertThat(status(route, example, basic("other", "other-secret"))).isEqualTo(403);
      assertThat(router.requests).as("without the right").isEmpty();
      if (route.needs() == Need.READ_OR_WRITE) { // this router runs no commands
        router.next(
            new Outcome.Done(
                new Result.Replied(ReplyValue.OK), new Assurance.Acknowledged(Ack.QUORUM)));
      }
      access.with("user", "secret", needed.word(), example.reads ? "read" : needed.word());
      assertThat(status(route, example, basic("user", "secret"))).isBetween(200, 299);
    }
  }

  @Test
  void onlyAnOperatorRaisesRevisionsFarBeyondTheClock() throws Exception {
    Route route = BackupRoutes.routes().getLast();
    Example far = new Example("/revisions?above=7000000000000000");
    access.with("user", "secret", "write");
    assertThat(status(route, far, basic("user", "secret"))).isEqualTo(403);
    access.with("user", "secret", "write", "operate");
    assertThat(status(route, far, basic("user", "secret"))).isEqualTo(204);
  }

  @Test
  void otherDatabasesNeedSelectAndSizesNeedTheirCommands() throws Exception {
    access.withCommands(
        "user",
        "secret",
        new CommandPermissions(
            CommandPermissions.Kind.ALL_BUT, List.of("select", "memory|usage", "hlen")));
    List<String> user = basic("user", "secret");
    List<Route> reads =
        routes()
            .filter(route -> route.parameters().contains("database"))
            .filter(route -> route.needs() != Need.WRITE)
            .toList();

    assertThat(reads).extracting(Route::template).contains("/kv", "/watch", "/command", "/resp");
    for (Route route : reads) {
      Example own = EXAMPLES.get(route.method().value() + " " + route.template());
      Example other = new Example(own.target.replaceFirst("\\?.*", "") + "?database=1", own.body);
      assertThat(status(route, other, user)).as(other.target).isEqualTo(403);
    }
    assertThat(router.requests).isEmpty();

    Route get = ScanRoutes.databases();
    assertThat(status(get, new Example("/databases"), user)).isEqualTo(200);
    assertThat(router.requests).as("only database 0 is counted").hasSize(1);
    assertThat(status(get, new Example("/kv?prefix=h&show=names"), user)).isEqualTo(200);
    assertThat(status(get, new Example("/kv?prefix=h&largest=1"), user)).isEqualTo(403);
    assertThat(status(get, new Example("/prefixes?prefix=h"), user)).isEqualTo(403);
    assertThat(status(get, new Example("/kv?prefix=h&sizes=true"), user)).isEqualTo(403);
  }

  private static List<String> basic(String user, String secret) {
    return List.of("Authorization", HttpAuthenticationTest.basic(user, secret));
  }

  /** Some answers have no end. */
  private int status(Route route, Example example, List<String> headers) throws Exception {
    HttpRequest.Builder request =
        request(
            route.method().value(), example.target, example.body.getBytes(StandardCharsets.UTF_8));
    HttpResponse<InputStream> response =
        client.send(
            (headers.isEmpty() ? request : request.headers(headers.toArray(String[]::new))).build(),
            BodyHandlers.ofInputStream());
    response.body().close();
    return response.statusCode();
  }
}
