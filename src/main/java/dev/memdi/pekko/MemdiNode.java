package dev.memdi.pekko;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.Memdi;
import java.util.List;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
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

  /**
   * Pekko looks for this field before it calls {@link #getInstance}. So a disabled node needs no
   * instance of {@link Memdi}.
   */
  @SuppressWarnings("unused")
  private static final ExtensionId<Extension> MODULE$ =
      new ExtensionId<>() {
        @Override
        public Extension createExtension(ActorSystem<?> system) {
          return OwnNode.isDisabled(system) ? new Extension() {} : INSTANCE.apply(system);
        }
      };

  private MemdiNode() {}

  /** The ID of the extension. */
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
    if (OwnNode.isDisabled(system)) {
      throw new IllegalStateException(OwnNode.DISABLED);
    }
    try {
      return start(system);
    } catch (RuntimeException e) {
      if (system.settings().config().getBoolean("pekko.coordinated-shutdown.exit-jvm")) {
        // Else the JVM would exit with 0, and perhaps before the exception is shown.
        system.log().error("memdi can't start: {}", e.getMessage());
        var _ = CoordinatedShutdown.get(system).runAll(Failure.MEMDI_NODE_FAILED);
      }
      throw e;
    }
  }

  private static Memdi start(ActorSystem<?> system) {
    if (Memdi.isConfigured(system)) {
      Memdi node = Memdi.get(system);
      var _ = node.serveResp();
      var _ = node.serveGrpc();
      var _ = node.serveHttp();
      return node;
    }
    Memdi node =
        Memdi.start(ofOwnSystem(system.settings().config(), system.dynamicAccess().classLoader()));
    OrderlyStop.prepare(system, node);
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
}
