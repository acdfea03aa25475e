package dev.memdi.node.lookup;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.access.Access;
import dev.memdi.access.AccessControl;
import dev.memdi.access.OpenPorts;
import dev.memdi.config.AccessSettings;
import dev.memdi.config.Settings;
import dev.memdi.edge.http.HttpEdge;
import dev.memdi.link.LoopExecutor;
import dev.memdi.node.parts.SystemClock;
import dev.memdi.node.startup.NodeAccess;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.net.InetSocketAddress;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs {@code memdi registry}: a process that serves a registry of nodes and stores no data. */
public final class RegistryServer {
  private static final Logger LOG = LoggerFactory.getLogger(RegistryServer.class);

  /** A registry has only the addresses of nodes, so it may run without users. */
  private static final String OPEN = "memdi.access.anonymous = " + AccessSettings.ADMIN;

  private RegistryServer() {}

  /** Serves until the process ends. */
  public static void start(Config config) {
    Settings settings =
        Settings.from(
            Settings.from(config).access().isLimited()
                ? config
                : ConfigFactory.parseString(OPEN).withFallback(config));
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.<Void>empty(),
            "registry",
            ConfigFactory.parseString("pekko.actor.provider = local").withFallback(config));
    // the threads of the network end when no actor is on their dispatcher
    system.systemActorOf(
        Behaviors.empty(), "registry", DispatcherSelector.fromConfig(Settings.DATA_PATH));
    try {
      PrometheusMeterRegistry meters = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
      Access access =
          NodeAccess.open(
              system, settings, new SystemClock(), meters, AccessControl.Cluster.none());
      NodeAccess.check(OpenPorts.http(settings.node()), access, settings);
      InetSocketAddress address =
          HttpEdge.serveRegistry(
                  system,
                  LoopExecutor.threadsOf(system).toCompletableFuture().join(),
                  settings,
                  access,
                  meters)
              .toCompletableFuture()
              .join();
      LOG.info("serves a registry at {}:{}", address.getHostString(), address.getPort());
    } catch (RuntimeException e) {
      system.terminate();
      throw e;
    }
  }
}
