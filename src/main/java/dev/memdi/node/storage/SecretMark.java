package dev.memdi.node.storage;

import dev.memdi.config.DurableFile;
import dev.memdi.config.Settings;
import dev.memdi.durable.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A file in the data directory of a node that last ran with a secret or certificates. */
public final class SecretMark {
  private static final String NAME = "had-secret";

  /** How a node last ran in its cluster. */
  public enum Past {
    /** It has been in no cluster yet, or has no directory. */
    UNKNOWN,
    WITHOUT_SECRET,
    WITH_SECRET
  }

  private SecretMark() {}

  /** Needs no lock, and changes nothing. */
  public static Past read(Settings settings) {
    if (!DataClaim.peek(settings, DataDirectory::wasUsed).orElse(false)) {
      return Past.UNKNOWN;
    }
    return Files.exists(file(settings)) ? Past.WITH_SECRET : Past.WITHOUT_SECRET;
  }

  /** Call it when the directory is claimed, and before the node joins its cluster. */
  public static void write(Settings settings, boolean hasSecret) {
    if (!DataClaim.isClaimed(settings) || Files.exists(file(settings)) == hasSecret) {
      return;
    }
    try {
      if (hasSecret) {
        DurableFile.replace(file(settings), "This node does not start without its secret.\n");
      } else {
        Files.delete(file(settings));
        DurableFile.forceName(file(settings));
      }
    } catch (IOException e) {
      throw DataClaim.refusal("can't write " + file(settings) + ": " + e.getMessage());
    }
  }

  private static Path file(Settings settings) {
    return Path.of(settings.node().storage().data(), NAME);
  }
}
