package dev.memdi.edge.http.admin;

import com.sun.management.ThreadMXBean;
import dev.memdi.access.Need;
import dev.memdi.admin.ClusterAdministration;
import dev.memdi.admin.Probe;
import dev.memdi.admin.json.Endpoint;
import dev.memdi.admin.json.StatusJson;
import dev.memdi.edge.http.route.HttpBackend;
import dev.memdi.edge.http.route.Problem;
import dev.memdi.edge.http.route.ProblemType;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Routes for monitoring: liveness, readiness, whether a node serves clients, and Prometheus
 * metrics.
 */
public final class ProbeRoutes {
  private static final String ALLOCATED = "jvm.gc.memory.allocated";
  private static final ContentType PROMETHEUS =
      ContentTypes.parse("text/plain; version=0.0.4; charset=utf-8");

  private static final Problem STOPPING = Problem.of(ProblemType.NOT_READY, "the node is stopping");

  private final Optional<ClusterAdministration> node;
  private final PrometheusMeterRegistry meters;

  /**
   * {@code node} checks no permissions, since probes need no user. It is empty in a standalone
   * registry, which passes every probe.
   */
  public ProbeRoutes(Optional<ClusterAdministration> node, PrometheusMeterRegistry meters) {
    this.node = node;
    this.meters = meters;
  }

  public List<Route> routes() {
    Set<String> none = Set.of();
    return List.of(
        new Route(HttpMethods.GET, "/health", Need.NOTHING, none, this::ready),
        new Route(Endpoint.LIVE, Need.NOTHING, none, this::live),
        new Route(Endpoint.READY, Need.NOTHING, Set.of("ignore", "timeout"), this::ready),
        new Route(
            HttpMethods.GET,
            "/health/serving",
            Need.NOTHING,
            Set.of("keyspace", "timeout"),
            this::serving),
        new Route(
            HttpMethods.GET,
            "/health/stoppable",
            Need.NOTHING,
            Set.of("timeout"),
            context -> answer(context, "stoppable", ClusterAdministration::stopObstacle)),
        new Route(HttpMethods.GET, "/metrics", Need.STATUS, none, this::metrics));
  }

  /** Always succeeds: a node that can answer is alive. Readiness is a separate probe. */
  private CompletionStage<HttpResponse> live(RequestContext context) {
    return CompletableFuture.completedFuture(status("live"));
  }

  private CompletionStage<HttpResponse> ready(RequestContext context) {
    Optional<String> ignore = context.text("ignore");
    if (isStopping(context)) {
      throw new Rejection(STOPPING);
    }
    if (ignore.isEmpty()) {
      return answer(
          context,
          "ready",
          it ->
              it.node()
                  .thenApply(own -> own.ready() ? Optional.empty() : Optional.of(own.readiness())));
    }
    if (!ignore.get().equals("majority-lost")) {
      throw Rejection.invalid("parameter 'ignore' can only be majority-lost");
    }
    return answer(context, "ready", it -> it.probe(new Probe.ReadyButForLostMajority()));
  }

  private CompletionStage<HttpResponse> serving(RequestContext context) {
    if (isStopping(context)) {
      // With this status, HAProxy sends no new clients, but leaves the open connections alone.
      throw new Rejection(STOPPING.withStatus(404));
    }
    return answer(context, "serving", it -> it.probe(new Probe.Serving(context.text("keyspace"))));
  }

  private static boolean isStopping(RequestContext context) {
    return CoordinatedShutdown.get(context.backend().system()).getShutdownReason().isPresent();
  }

  private CompletionStage<HttpResponse> answer(
      RequestContext context,
      String status,
      Function<ClusterAdministration, CompletionStage<Optional<String>>> probe) {
    CompletionStage<Optional<String>> obstacle =
        node.map(probe).orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
    return context
        .sending()
        .await(obstacle, ProblemType.NOT_READY)
        .thenApply(why -> {
          if (why.isPresent()) {
            throw new Rejection(ProblemType.NOT_READY, why.get());
          }
          return status(status);
        });
  }

  private static HttpResponse status(String status) {
    return Responses.json(200, new StatusJson.Probe(status));
  }

  /** The first scrape adds the JVM's figures, since loading JMX would delay each start. */
  private synchronized String scrape(HttpBackend backend) {
    if (meters.find("jvm.memory.used").meter() == null) {
      JvmGcMetrics collections = new JvmGcMetrics();
      Stream.of(
              new JvmMemoryMetrics(),
              new JvmThreadMetrics(),
              new ProcessorMetrics(),
              new UptimeMetrics(),
              new FileDescriptorMetrics(),
              collections)
          .forEach(binder -> binder.bindTo(meters));
      var _ = backend.system().getWhenTerminated().thenRun(collections::close);
      countAllocationsSinceStart();
    }
    return meters.scrape();
  }

  /** Micrometer's counter would begin at the first scrape, and grow only with each collection. */
  private void countAllocationsSinceStart() {
    if (ManagementFactory.getThreadMXBean() instanceof ThreadMXBean threads
        && threads.getTotalThreadAllocatedBytes() > 0) {
      meters.find(ALLOCATED).meters().forEach(meters::remove);
      FunctionCounter.builder(ALLOCATED, threads, ThreadMXBean::getTotalThreadAllocatedBytes)
          .description("The bytes that all threads have allocated on the heap")
          .baseUnit("bytes")
          .register(meters);
    }
  }

  private CompletionStage<HttpResponse> metrics(RequestContext context) {
    HttpBackend backend = context.backend();
    return CompletableFuture.supplyAsync(() -> scrape(backend), backend.executor())
        .thenApply(text -> Responses.of(PROMETHEUS, text.getBytes(StandardCharsets.UTF_8)));
  }
}
