package dev.memdi.sim.engine;

import static dev.memdi.sim.engine.DeterminismTest.hash;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A seed gives the same run in each JVM. */
@Tag("long")
class OtherJvmDeterminismTest {

  @Test
  void anotherJvmGivesTheSameTrace() throws Exception {
    hash(1); // so that this JVM, unlike the other one, has all classes loaded already
    String inThisJvm = hash(42);

    assertThat(inAnotherJvm(42)).isEqualTo(inThisJvm);
  }

  private static String inAnotherJvm(long seed) throws Exception {
    String classPath =
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    Process jvm =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--sun-misc-unsafe-memory-access=allow",
                "--add-opens",
                "java.base/java.lang=ALL-UNNAMED",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classPath,
                OtherJvmDeterminismTest.class.getName(),
                Long.toString(seed))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try (var out =
        new BufferedReader(new InputStreamReader(jvm.getInputStream(), StandardCharsets.UTF_8))) {
      return out.readLine();
    } finally {
      jvm.destroy();
    }
  }

  /** The entry point of the other JVM. */
  public static void main(String[] seed) {
    System.out.println(hash(Long.parseLong(seed[0])));
  }
}
