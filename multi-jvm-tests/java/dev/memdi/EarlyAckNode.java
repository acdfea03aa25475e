package dev.memdi;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.store.StoreRules;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.ToLongFunction;

/**
 * A node with a planted bug: it commits an entry as soon as it holds the entry itself. The bug
 * starts when the {@linkplain #TRIGGER trigger file} appears, so that a change of leader during the
 * start loses nothing.
 */
public final class EarlyAckNode {
  /** The system property that names the trigger file. The bug is active while that exists. */
  public static final String TRIGGER = "earlyack.trigger";

  private static final Path TRIGGER_FILE = Path.of(System.getProperty(TRIGGER));

  private static final SafetyRules HASTY =
      new SafetyRules() {
        @Override
        public long heldByMajority(Configuration configuration, ToLongFunction<NodeId> match) {
          if (!Files.exists(TRIGGER_FILE)) {
            return SafetyRules.super.heldByMajority(configuration, match);
          }
          return configuration.voters().stream()
              .mapToLong(voter -> match.applyAsLong(voter.id()))
              .max()
              .orElse(0);
        }
      };

  private EarlyAckNode() {}

  /** Takes the arguments of the command. */
  public static void main(String[] arguments) {
    Main.configureLogging();
    int exitCode =
        Main.commandLine(config -> Memdi.start(config, HASTY, StoreRules.SOUND)).execute(arguments);
    if (exitCode != 0) {
      System.exit(exitCode);
    }
  }
}
