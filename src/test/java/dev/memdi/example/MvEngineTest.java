package dev.memdi.example;

import dev.memdi.testkit.EngineContract;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class MvEngineTest {
  @Test
  void keepsTheContract(@TempDir Path directory) throws Exception {
    EngineContract.check(MvEngine.class, directory);
  }
}
