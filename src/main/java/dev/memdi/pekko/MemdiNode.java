package dev.memdi.pekko;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.Memdi;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * Starts a node and its enabled ports with any typed actor system. {@link Memdi#get} returns it.
 *
 * <pre>{@code
 * pekko.actor.typed.extensions += "dev.memdi.pekko.MemdiNode"
 * }</pre>
 *
 * <p>The node gets an actor system of its own, which stops after the application's entities. So the
 * application keeps its own provider, cluster and split brain resolver. Only a system that was
 * created with {@link Memdi#configure} hosts the node itself.
 */
public final class MemdiNode extends ExtensionId<Memdi> {
  private static final MemdiNode INSTANCE = new MemdiNode();

  /** The section with the Pekko settings of the node's own actor system. */
  private static final String OWN_SYSTEM = "memdi-node";

  /** The reason of a coordinated shutdown after the node has stopped by itself. */
  private enum Reason implements CoordinatedShutdown.Reason {
    MEMDI_NODE_STOPPED
  }

  private MemdiNode() {}

  /** Pekko loads the extension with this method. */
  public static MemdiNode getInstance() {
    return INSTANCE;
  }

  /** Whether the configuration of that system starts a node. */
  public static boolean isListedIn(ActorSystem<?> system) {
    Config config = system.settings().config();
    return List.of("extensions", "library-extensions").stream()
        .flatMap(list -> config.getStringList("pekko.actor.typed." + list).stream())
        .anyMatch(MemdiNode.class.getName()::equals);
  }

  @Override
  public Memdi createExtension(ActorSystem<?> system) {
    if (Memdi.isConfigured(system)) {
      Memdi node = Memdi.get(system);
      var _ = node.serveResp();
      var _ = node.serveGrpc();
      var _ = node.serveHttp();
      return node;
    }
    Memdi node =
        Memdi.start(ofOwnSystem(system.settings().config(), system.dynamicAccess().classLoader()));
    stopTogether(system, node.system());
    return node;
  }

  /** The application's settings, but Pekko's defaults in place of its Pekko settings. */
  static Config ofOwnSystem(Config application, ClassLoader loader) {
    Config defaults =
        ConfigFactory.parseResources(loader, "reference.conf")
            .withFallback(ConfigFactory.systemProperties().withoutPath("pekko"))
            .resolve();
    return application
        .getConfig(OWN_SYSTEM)
        .withFallback(application.withoutPath("pekko"))
        .withFallback(defaults.withOnlyPath("pekko"))
        .withFallback(ConfigFactory.parseString("pekko = null")); // ends all further fallbacks
  }

  private static void stopTogether(ActorSystem<?> application, ActorSystem<?> node) {
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(application);
    Supplier<CompletionStage<Done>> stopNode =
        () -> CoordinatedShutdown.get(node).runAll(CoordinatedShutdown.unknownReason());
    // The stop may outlast the timeout of the first phase, so the last one waits for it too.
    shutdown.addTask(
        CoordinatedShutdown.PhaseBeforeActorSystemTerminate(), "memdi-stops", stopNode);
    shutdown.addTask(CoordinatedShutdown.PhaseActorSystemTerminate(), "memdi-stopped", stopNode);
    var _ = application.getWhenTerminated().thenRun(node::terminate);
    var _ =
        node.getWhenTerminated()
            .thenRun(() -> {
              if (!application.whenTerminated().isCompleted()) {
                var _ = shutdown.runAll(Reason.MEMDI_NODE_STOPPED);
              }
            });
  }
}
