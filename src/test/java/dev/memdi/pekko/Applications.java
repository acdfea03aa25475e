package dev.memdi.pekko;

import com.typesafe.config.ConfigFactory;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Actor systems that only their configuration connects with memdi. */
final class Applications {
  static final String OWN_NODE =
      """
      pekko.actor.typed.extensions += "dev.memdi.pekko.MemdiNode"
      memdi.cluster { port = 0, expect = 1, shards = 2, durability = memory }
      memdi.node { name = own, http.enabled = off }
      """;

  private static final String PLUGINS =
      """
      pekko.loglevel = WARNING
      pekko.persistence {
        journal.plugin = memdi-cluster-journal
        snapshot-store.plugin = memdi-cluster-snapshot-store
        state.plugin = memdi-cluster-state
      }
      """;

  private Applications() {}

  static ActorSystem<Void> start(String settings) {
    return ActorSystem.create(
        Behaviors.empty(),
        "app",
        ConfigFactory.load(ConfigFactory.parseString(PLUGINS + settings)));
  }

  static void stop(ActorSystem<?> system) {
    system.terminate();
    await(system.getWhenTerminated());
  }

  static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().copy().orTimeout(60, TimeUnit.SECONDS).join();
  }
}
