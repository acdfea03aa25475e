package dev.memdi.pekko;

import com.typesafe.config.Config;
import dev.memdi.KeyValues;
import java.lang.reflect.InvocationTargetException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.typed.ActorSystem;

/** The node of an actor system. The artifact memdi-pekko has this type, but no implementation. */
interface OwnNode {
  String DISABLED =
      "this actor system has no memdi node, since memdi.node.enabled is off. In a unit test, use the"
          + " plugins of pekko-persistence-testkit, also for snapshots";

  /** Waits for the node's start, but fails in time to tell an entity what the node waits for. */
  CompletionStage<KeyValues> keyspace(String name);

  CompletionStage<Boolean> isReady();

  /** Whether the keyspace is in memory only because the node has no directory. Starts no node. */
  boolean isInMemoryByDefault(String keyspace);

  /** Starts no node. Throws {@link ConfigurationException} if the system can't have one. */
  static OwnNode of(ActorSystem<?> system) {
    if (isDisabled(system)) {
      throw new ConfigurationException(DISABLED);
    }
    try {
      return Class.forName("dev.memdi.pekko.NodeOfSystem")
          .asSubclass(OwnNode.class)
          .getDeclaredConstructor(ActorSystem.class)
          .newInstance(system);
    } catch (InvocationTargetException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    } catch (ReflectiveOperationException e) {
      throw new ConfigurationException(
          "memdi-pekko has no node: name a cluster with memdi-adapters.url = \"memdi://HOST:PORT\"",
          e);
    }
  }

  static boolean isDisabled(ActorSystem<?> system) {
    Config config = system.settings().config();
    return config.hasPath("memdi.node.enabled") && !config.getBoolean("memdi.node.enabled");
  }
}
