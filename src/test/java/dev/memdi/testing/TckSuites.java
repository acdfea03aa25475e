package dev.memdi.testing;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.scalatest.Args;
import org.scalatest.Reporter;
import org.scalatest.Suite;
import org.scalatest.events.SuiteAborted;
import org.scalatest.events.TestFailed;
import org.scalatest.events.TestSucceeded;

/** Runs a ScalaTest suite of Pekko's TCK as a plain object. Each test becomes one of JUnit's. */
public final class TckSuites {
  private TckSuites() {}

  public static Stream<DynamicTest> run(Suite suite) {
    Map<String, Optional<Throwable>> results = new LinkedHashMap<>();
    Reporter reporter =
        event -> {
          switch (event) {
            case TestSucceeded passed -> results.put(passed.testName(), Optional.empty());
            case TestFailed failed ->
                results.put(
                    failed.testName(),
                    Optional.of(
                        failed.throwable().isDefined()
                            ? failed.throwable().get()
                            : new AssertionError(failed.message())));
            case SuiteAborted aborted ->
                results.put(
                    "the suite",
                    Optional.of(
                        aborted.throwable().isDefined()
                            ? aborted.throwable().get()
                            : new AssertionError(aborted.message())));
            default -> {}
          }
        };
    suite.run(scala.Option.empty(), args(reporter));
    if (results.size() <= 8) {
      throw new AssertionError("the suite ran too few tests: " + results);
    }
    return results.entrySet().stream()
        .map(result ->
            DynamicTest.dynamicTest(
                result.getKey(),
                () -> {
                  if (result.getValue().isPresent()) {
                    throw result.getValue().get();
                  }
                }));
  }

  private static Args args(Reporter reporter) {
    return Args.apply(
        reporter,
        Args.apply$default$2(),
        Args.apply$default$3(),
        Args.apply$default$4(),
        Args.apply$default$5(),
        Args.apply$default$6(),
        Args.apply$default$7(),
        Args.apply$default$8(),
        Args.apply$default$9(),
        Args.apply$default$10());
  }
}
