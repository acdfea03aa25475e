package dev.memdi.pekko;

import com.typesafe.config.Config;
import dev.memdi.api.Internal;
import dev.memdi.api.jdk.Failures;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * Checks memdi's default plugins of Pekko Persistence when an actor system starts. Pekko itself
 * creates a plugin only for the first entity. {@code reference.conf} lists this extension.
 */
@Internal
public final class SetupCheck extends ExtensionId<Extension> {
  private static final SetupCheck INSTANCE = new SetupCheck();
  private static final Duration RETRY_AFTER = Duration.ofSeconds(5);

  private SetupCheck() {}

  /** Pekko loads the extension with this method. */
  public static SetupCheck getInstance() {
    return INSTANCE;
  }

  @Override
  public Extension createExtension(ActorSystem<?> system) {
    Config config = system.settings().config();
    for (String kind : List.of("journal", "snapshot-store", "state")) {
      String plugin = config.getString("pekko.persistence." + kind + ".plugin");
      if (!plugin.isBlank()
          && !OwnNode.isDisabled(system)
          && !KeyspaceConnection.isDisabled(system)
          && config.hasPath(plugin + ".class")
          && config.getString(plugin + ".class").startsWith(getClass().getPackageName())) {
        check(system, plugin, KeyspaceConnection.of(system, plugin).persistent());
      }
    }
    return new Extension() {};
  }

  /** Any other failure may pass: the node starts slowly, or the keyspace comes later. */
  private static void check(ActorSystem<?> system, String plugin, KeyspaceConnection connection) {
    var unusedStage =
        connection
            .store()
            .whenComplete((store, failure) -> {
              if (Failures.causeOf(failure) instanceof ConfigurationException refused) {
                system.log().error("{} can't start: {}", plugin, refused.getMessage());
                CoordinatedShutdown.get(system).runAll(Failure.MEMDI_KEYSPACE_REFUSED);
              } else if (failure != null) {
                system
                    .scheduler()
                    .scheduleOnce(
                        RETRY_AFTER,
                        () -> check(system, plugin, connection),
                        system.executionContext());
              }
            });
  }
}
