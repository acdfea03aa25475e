package dev.memdi.edge.http.watch;

import dev.memdi.access.Caller;
import dev.memdi.access.Need;
import dev.memdi.access.Prefixes;
import dev.memdi.access.User;
import dev.memdi.access.Verb;
import dev.memdi.api.Bytes;
import dev.memdi.api.Keyspace;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import dev.memdi.edge.http.route.ShutdownSignal;
import dev.memdi.edge.http.server.RequestPipeline;
import dev.memdi.routing.Router;
import dev.memdi.routing.guard.GuardedRouter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.stream.javadsl.Source;

/** Route that streams changes as server-sent events. */
public final class WatchRoute {
  private final Duration heartbeat;
  private final AtomicInteger watching = new AtomicInteger();

  /** {@code heartbeat} is the heartbeat interval of a watch. */
  public WatchRoute(Duration heartbeat, MeterRegistry meters) {
    this.heartbeat = heartbeat;
    Gauge.builder("memdi.http.watches", watching, AtomicInteger::get)
        .description("Clients that watch changes over HTTP")
        .register(meters);
  }

  public List<Route> routes() {
    return List.of(
        new Route(
            HttpMethods.GET,
            "/watch",
            Need.READ,
            Set.of("keyspace", "prefix", "from"),
            this::watch));
  }

  private CompletionStage<HttpResponse> watch(RequestContext context) {
    Bytes prefix = context.bytes("prefix").orElse(Bytes.EMPTY);
    // a browser reconnects with its first URL, so Last-Event-ID takes precedence over ?from=
    Optional<String> lastSeen = context.header("Last-Event-ID").filter(id -> !id.isEmpty());
    String from = lastSeen.or(() -> context.text("from")).orElse("");
    Router router = context.router();
    // GuardedServices has only guarded routers
    context.rejectIf(((GuardedRouter) router).refuseAll(prefix));
    ReadableKeys readable =
        new ReadableKeys(context.node().caller(), router.keyspace().name(), prefix);
    Keyspace keyspace = router.keyspace();
    ShutdownSignal client = new ShutdownSignal();
    List<ShutdownSignal> endings = List.of(context.backend().ending(), client);
    WatchStream watch =
        new WatchStream(
            router,
            prefix,
            from,
            heartbeat,
            watching::addAndGet,
            () -> readable.areTheSame() && isThere(context, keyspace),
            endings);
    return CompletableFuture.completedFuture(
        Responses.stream(ContentTypes.create(MediaTypes.TEXT_EVENT_STREAM), Source.fromGraph(watch))
            .addAttribute(RequestPipeline.CLIENT, client));
  }

  /** Whether the keyspace was not dropped, even if there is another one of its name. */
  private static boolean isThere(RequestContext context, Keyspace keyspace) {
    return context.node().routers().of(keyspace.first()).isPresent();
  }

  /** The keys below a prefix that a caller may read, as they were when a watch began. */
  private static final class ReadableKeys {
    private final Caller caller;
    private final String keyspace;
    private final Bytes prefix;
    private final Prefixes first;
    private volatile User last;

    ReadableKeys(Caller caller, String keyspace, Bytes prefix) {
      this.caller = caller;
      this.keyspace = keyspace;
      this.prefix = prefix;
      this.last = caller.user();
      this.first = of(last);
    }

    private Prefixes of(User user) {
      return user.grants().keys(Verb.READ, keyspace).within(prefix);
    }

    /** Whether the caller may still read the same keys. */
    @SuppressWarnings("ReferenceEquality") // fast, and a needless comparison does no harm
    boolean areTheSame() {
      User now = caller.user();
      if (now == last) {
        return true;
      }
      if (!of(now).equals(first)) {
        return false;
      }
      last = now;
      return true;
    }
  }
}
