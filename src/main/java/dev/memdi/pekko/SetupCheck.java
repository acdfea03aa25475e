package dev.memdi.pekko;

import com.typesafe.config.Config;
import dev.memdi.api.Internal;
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

  private enum Reason implements CoordinatedShutdown.Reason {
    MEMDI_KEYSPACE_REFUSED
  }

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
          && config.hasPath(plugin + ".class")
          && config.getString(plugin + ".class").startsWith(getClass().getPackageName())) {
        var _ =
            new KeyspaceConnection(system, config.getConfig(plugin))
                .store()
                .whenComplete((_, failure) -> {
                  // Any other failure may pass: the cluster is away, or the keyspace comes later.
                  if (EventLog.causeOf(failure) instanceof ConfigurationException refused) {
                    system.log().error("{} can't start: {}", plugin, refused.getMessage());
                    var _ = CoordinatedShutdown.get(system).runAll(Reason.MEMDI_KEYSPACE_REFUSED);
                  }
                });
      }
    }
    return new Extension() {};
  }
}
