package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A start cache with machine code crashes the JVM on a CPU that lacks some instructions. */
@Tag("long")
class StartCacheIT {
  private static final String USES_CODE = "-XX:+AOTAdapterCaching";
  private static final String HAS_CODE = "AOT code entries";

  @TempDir Path folder;

  @Test
  void cacheThatIsMadeWithTheUsualOptionsHasNoMachineCode() throws Exception {
    assertThat(logOfLoading(create("usual.aot"))).doesNotContain(HAS_CODE);
    assertThat(logOfLoading(create("code.aot", USES_CODE))).contains(HAS_CODE);
  }

  private Path create(String name, String... options) throws Exception {
    Path cache = folder.resolve(name);
    List<String> all = new ArrayList<>(List.of(options));
    all.add("-XX:AOTCacheOutput=" + cache);
    run(all);
    return cache;
  }

  /** With {@code AOTMode=on}, the JVM fails if it can't use the cache. */
  private static String logOfLoading(Path cache) throws Exception {
    return run(
        List.of("-XX:AOTCache=" + cache, "-XX:AOTMode=on", USES_CODE, "-Xlog:aot+codecache+init"));
  }

  private static String run(List<String> options) throws Exception {
    List<String> command =
        new ArrayList<>(List.of(MemdiProcess.JAVA.toString(), MemdiProcess.USUAL_OPTIONS));
    command.addAll(options);
    command.addAll(
        List.of("-cp", MemdiProcess.JAR.toString(), "dev.memdi.Main", "node", "--version"));
    return TestCommand.run(Path.of("."), command);
  }
}
