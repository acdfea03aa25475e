package dev.memdi.edge.http.server;

import dev.memdi.access.Need;
import dev.memdi.edge.http.route.Route;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * Measures the duration of requests by method, route and outcome: {@code done} or the type of the
 * problem. A key never becomes a tag, which keeps the number of time series small.
 */
public final class RequestTimers {
  static final String NO_ROUTE = "none";
  static final String DONE = "done";
  private static final Set<Need> FOR_KEYS = EnumSet.of(Need.READ, Need.WRITE, Need.READ_OR_WRITE);

  private final MeterRegistry meters;
  private final Counter load;
  private final Map<Series, Timer> timers = new ConcurrentHashMap<>();

  public RequestTimers(MeterRegistry meters) {
    this.meters = meters;
    this.load =
        Counter.builder("memdi.http.key.requests")
            .description("HTTP requests for keys, except those of the console")
            .register(meters);
  }

  /** Monitoring and the console are no load of clients. */
  void count(Route route, HttpRequest request) {
    boolean isForKeys = FOR_KEYS.contains(route.needs()) || route.template().equals("/resp");
    if (isForKeys && request.getHeader("memdi-console").isEmpty()) {
      load.increment();
    }
  }

  private record Series(String method, String route, String outcome) {}

  Timer.Sample start() {
    return Timer.start(meters);
  }

  void stop(Timer.Sample sample, String method, String route, String outcome) {
    sample.stop(timers.computeIfAbsent(new Series(method, route, outcome), this::register));
  }

  private Timer register(Series series) {
    return Timer.builder("memdi.http.requests")
        .description("HTTP requests, until their answer began")
        .tag("method", series.method)
        .tag("route", series.route)
        .tag("outcome", series.outcome)
        .register(meters);
  }
}
