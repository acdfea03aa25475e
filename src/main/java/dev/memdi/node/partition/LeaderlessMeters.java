package dev.memdi.node.partition;

import dev.memdi.api.KeyspaceSize;
import dev.memdi.routing.Router;
import dev.memdi.routing.Routers;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.util.function.ToLongFunction;
import org.apache.pekko.actor.typed.ActorSystem;

/** The sizes of the keyspaces without leaders, as far as this node knows. */
public final class LeaderlessMeters {
  /** How often it looks for keyspaces that were created or dropped. */
  private static final Duration PERIOD = Duration.ofSeconds(5);

  private final Routers routers;
  private final MultiGauge keys;
  private final MultiGauge bytes;

  LeaderlessMeters(Routers routers, MeterRegistry meters) {
    this.routers = routers;
    this.keys =
        MultiGauge.builder("memdi.leaderless.keys")
            .description("Keys of a leaderless keyspace, as this node sees it")
            .register(meters);
    this.bytes =
        MultiGauge.builder("memdi.leaderless.bytes")
            .description("Size of a leaderless keyspace, as this node sees it")
            .register(meters);
  }

  /** Shows them until the actor system stops. */
  public static void start(ActorSystem<?> system, Routers routers, MeterRegistry meters) {
    LeaderlessMeters shown = new LeaderlessMeters(routers, meters);
    var _ =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                Duration.ZERO, PERIOD, shown::refresh, system.executionContext());
  }

  /** Shows the keyspaces that are there now. */
  void refresh() {
    show(keys, KeyspaceSize::keys);
    show(bytes, KeyspaceSize::bytes);
  }

  private void show(MultiGauge gauge, ToLongFunction<KeyspaceSize> part) {
    gauge.register(
        routers.leaderless().stream()
            .map(Router::keyspace)
            .map(keyspace ->
                MultiGauge.Row.of(
                    Tags.of("keyspace", keyspace.name()), () -> size(keyspace.name(), part)))
            .toList());
  }

  /** One that is created again has another router. */
  private double size(String keyspace, ToLongFunction<KeyspaceSize> part) {
    return routers.leaderless().stream()
        .filter(router -> router.keyspace().name().equals(keyspace))
        .flatMap(router -> router.size().stream())
        .mapToLong(part)
        .findFirst()
        .orElse(0);
  }
}
