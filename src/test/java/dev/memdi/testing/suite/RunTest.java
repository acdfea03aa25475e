package dev.memdi.testing.suite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.memdi.testing.suite.TestClass.Kind;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the nested classes, which no build runs, in real JVMs. */
@Tag("long")
class RunTest {
  private static final String NESTED = "testing.suite.RunTest$";
  private static final List<String> CHOICES = List.of("-Dtest.tier=full", "-Da=b c");

  @TempDir Path folder;

  static class Passes {
    @Test
    void passes() {
      System.out.println("some output");
    }

    @Test
    @Tag("soak")
    void belongsToTheSoak() {
      throw new AssertionError("not in a full run");
    }
  }

  static class Fails {
    @Test
    void fails() {
      throw new AssertionError("on purpose");
    }

    @Test
    void skips() {
      assumeTrue(false, "a program is missing");
    }
  }

  static class Crashes {
    @Test
    void crashes() {
      Runtime.getRuntime().halt(3);
    }
  }

  static class Empty {}

  static class Hangs {
    @Test
    void waitsForEver() throws InterruptedException {
      new CountDownLatch(1).await();
    }
  }

  @Test
  void runContinuesAfterFailuresAndListsThem() throws Exception {
    Report report = run(Duration.ofMinutes(5), "Crashes", "Fails", "Empty", "Passes");

    assertThat(report.hasPassed()).isFalse();
    assertThat(folder.resolve("counts")).hasContent("1 4");
    assertThat(Files.readString(folder.resolve("summary")))
        .contains("exit code 3", "fails(): java.lang.AssertionError: on purpose")
        .contains("a program is missing", "no test ran");
    assertThat(Report.failedIn(folder).get(CHOICES))
        .containsExactlyInAnyOrder(NESTED + "Crashes", NESTED + "Fails", NESTED + "Empty");
    assertThat(Cost.read(folder.resolve("times.tsv"))).hasSize(4);
    assertThat(folder.resolve(NESTED + "Passes.log")).hasContent("some output");
  }

  @Test
  void hungClassFailsWithADumpOfItsThreads() throws Exception {
    assertThat(run(Duration.ofSeconds(3), "Hangs").hasPassed()).isFalse();

    assertThat(Report.failedIn(folder)).isEqualTo(Map.of(CHOICES, List.of(NESTED + "Hangs")));
    assertThat(folder.resolve(NESTED + "Hangs.log.threads")).content().contains("Worker.main");
  }

  private Report run(Duration limit, String... classes) throws Exception {
    List<TestClass> tests =
        Stream.of(classes)
            .map(name -> new TestClass(NESTED + name, Kind.REAL_TIME, Set.of()))
            .toList();
    Report report = new Report(new PrintStream(OutputStream.nullOutputStream()));
    Run run = new Run(Lane.forTwoCores(Map.of()), CHOICES, folder, limit);
    run.execute(new ClassQueue(tests, _ -> 0), result -> report.add(result, CHOICES, folder));
    report.finish(folder);
    return report;
  }
}
