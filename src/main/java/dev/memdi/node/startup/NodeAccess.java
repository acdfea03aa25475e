package dev.memdi.node.startup;

import dev.memdi.CannotStartException;
import dev.memdi.access.Access;
import dev.memdi.access.AccessControl;
import dev.memdi.access.OpenPorts;
import dev.memdi.api.Clock;
import dev.memdi.config.LiveSettings;
import dev.memdi.config.Settings;
import dev.memdi.edge.resp.StandardCommands;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.dispatch.ExecutionContexts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a node's access control, reloads its users, and checks for ports that need no
 * authentication.
 */
public final class NodeAccess {
  private static final Logger LOG = LoggerFactory.getLogger(NodeAccess.class);
  private static final Duration TICK = Duration.ofSeconds(1);

  private NodeAccess() {}

  /** Opens the access control of a node, which also has the users of its cluster. */
  public static Access open(
      ActorSystem<?> system, LiveSettings live, Clock clock, MeterRegistry meters) {
    var cluster =
        new AccessControl.Cluster(
            live.users(),
            () -> StandardCommands.table().ruled(),
            live.get().requests().timeout(),
            () -> InitialAccess.secret(System.getenv()));
    return open(system, live.get(), clock, meters, cluster);
  }

  /** Throws an {@link dev.memdi.config.InvalidConfigException} if the file of users is wrong. */
  public static Access open(
      ActorSystem<?> system,
      Settings settings,
      Clock clock,
      MeterRegistry meters,
      AccessControl.Cluster cluster) {
    AccessControl access =
        new AccessControl(settings.access(), settings.node().name(), clock, meters, cluster);
    AtomicBoolean ticks = new AtomicBoolean();
    Runnable tickOnceLimited =
        () -> {
          boolean hasUsers =
              cluster.feed().users().filter(all -> !all.isEmpty()).isPresent()
                  || settings.access().isLimited();
          if (hasUsers && !ticks.getAndSet(true)) {
            tick(system, access);
          }
        };
    access.listen(tickOnceLimited);
    tickOnceLimited.run();
    var _ = system.getWhenTerminated().thenRun(access::close);
    return access;
  }

  /**
   * Reloads the users every second. The scheduler batches timers of that length, so an idle node
   * wakes only once for it. The reload has its own thread, since a network disk may block it.
   */
  private static void tick(ActorSystem<?> system, AccessControl access) {
    ExecutorService thread =
        Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("memdi-access").factory());
    var _ =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                TICK, TICK, access::tick, ExecutionContexts.fromExecutor(thread));
    var _ = system.getWhenTerminated().thenRun(thread::shutdown);
  }

  /**
   * Warns of ports that everyone can use.
   *
   * @throws CannotStartException if there are no users, and the configuration does not say what
   *     anonymous clients may do
   */
  public static void check(OpenPorts ports, Access access, Settings settings) {
    List<String> refusals = refusals(ports, access, settings);
    if (!refusals.isEmpty()) {
      throw new CannotStartException(refusals);
    }
    ports.warnings(access).forEach(LOG::warn);
  }

  static List<String> refusals(OpenPorts ports, Access access, Settings settings) {
    return settings.access().isLimited() || access.expectsAuthentication()
        ? List.of()
        : ports.refusals();
  }
}
