package dev.memdi.edge.http.watch;

import dev.memdi.access.Need;
import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import dev.memdi.edge.http.route.ShutdownSignal;
import dev.memdi.routing.ForwardingRouter;
import dev.memdi.routing.Router;
import dev.memdi.routing.guard.GuardedRouter;
import dev.memdi.routing.watch.WatchPermit;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.stream.javadsl.Source;

/** Route that streams changes as server-sent events. */
public final class WatchRoute {
  /** A node's port and the routes in an application's server share one gauge. */
  private static final Map<MeterRegistry, AtomicInteger> WATCHING =
      Collections.synchronizedMap(new WeakHashMap<>());

  private final Duration heartbeat;
  private final AtomicInteger watching;

  /** {@code heartbeat} is the heartbeat interval of a watch. */
  public WatchRoute(Duration heartbeat, MeterRegistry meters) {
    this.heartbeat = heartbeat;
    this.watching = WATCHING.computeIfAbsent(meters, WatchRoute::newGauge);
  }

  private static AtomicInteger newGauge(MeterRegistry meters) {
    AtomicInteger watching = new AtomicInteger();
    Gauge.builder("memdi.http.watches", watching, AtomicInteger::get)
        .description("Clients that watch changes over HTTP")
        .register(meters);
    return watching;
  }

  public Route route() {
    return new Route(
        HttpMethods.GET, "/watch", Need.READ, Set.of("keyspace", "prefix", "from"), this::watch);
  }

  private CompletionStage<HttpResponse> watch(RequestContext context) {
    Bytes prefix = context.bytes("prefix").orElse(Bytes.EMPTY);
    // a browser reconnects with its first URL, so Last-Event-ID takes precedence over ?from=
    Optional<String> lastSeen = context.header("Last-Event-ID").filter(id -> !id.isEmpty());
    String from = lastSeen.or(() -> context.text("from")).orElse("");
    Router router = context.router();
    // GuardedServices has only guarded routers
    int database = context.database();
    context.rejectIf(
        ((GuardedRouter) router).checks().refuseAll(Database.key(database, prefix).bytes()));
    WatchPermit permit =
        new WatchPermit(context.node().caller(), context.node().routers(), router, prefix);
    List<ShutdownSignal> endings = List.of(context.backend().ending(), context.clientGone());
    WatchStream watch =
        new WatchStream(
            database == 0 ? router : new OneDatabase(router, database),
            context.backend().memory().account(),
            prefix,
            from,
            heartbeat,
            watching::addAndGet,
            () -> permit.hasSamePermissions() && permit.hasKeyspace(),
            endings);
    return CompletableFuture.completedFuture(
        Responses.stream(
            ContentTypes.create(MediaTypes.TEXT_EVENT_STREAM), Source.fromGraph(watch)));
  }

  /** Reports the changes of one database, with the names that its keys have there. */
  private static final class OneDatabase extends ForwardingRouter {
    private final Router router;
    private final int database;

    OneDatabase(Router router, int database) {
      this.router = router;
      this.database = database;
    }

    @Override
    protected Router delegate() {
      return router;
    }

    @Override
    protected Router around(Router view) {
      return new OneDatabase(view, database);
    }

    @Override
    public void changes(int shard, Bytes prefix, long from, Consumer<Changes> whenDone) {
      Bytes stored = Database.key(database, prefix).bytes();
      router.changes(shard, stored, from, all -> whenDone.accept(named(all)));
    }

    private static Changes named(Changes all) {
      List<Changes.Event> events =
          all.events().stream()
              .map(one ->
                  new Changes.Event(
                      new Key(Database.name(one.key())), one.revision(), one.value(), one.causes()))
              .toList();
      return new Changes(all.shard(), all.from(), all.next(), all.gap(), events);
    }
  }
}
