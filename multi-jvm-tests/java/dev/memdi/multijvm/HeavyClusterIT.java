package dev.memdi.multijvm;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** No command ends one of three nodes with small heaps, also if it comes through all at once. */
@Tag("long")
class HeavyClusterIT {
  /** The seed chooses one of that many commands. {@code -Dheavy.stride=1} tries all. */
  private static final int STRIDE =
      Integer.getInteger("heavy.stride", System.getProperty("slice") == null ? 8 : 24);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  void largeReadThatIsForwardedEndsNoNode() throws Exception {
    try (SmallHeaps cluster = new SmallHeaps(3, Map.of(), folder)) {
      new HeavyCommands(cluster).runWhenFull("hpttl");
    }
  }

  @Test
  void noCommandEndsANode() throws Exception {
    try (SmallHeaps cluster = new SmallHeaps(3, Map.of(), folder)) {
      new HeavyCommands(cluster).run(STRIDE);
    }
  }
}
