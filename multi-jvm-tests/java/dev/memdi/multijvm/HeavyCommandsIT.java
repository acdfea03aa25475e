package dev.memdi.multijvm;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** No command ends a node with a small heap: see {@link HeavyCommands}. */
@Tag("long")
class HeavyCommandsIT {
  /** A slice has time for only a part of the table. Its seed chooses which. */
  private static final int STRIDE = System.getProperty("slice") == null ? 1 : 6;

  @Test
  void noCommandEndsANode(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
    try (SmallHeaps cluster = new SmallHeaps(1, Map.of(), folder)) {
      new HeavyCommands(cluster).run(STRIDE);
    }
  }
}
