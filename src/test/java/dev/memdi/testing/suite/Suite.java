package dev.memdi.testing.suite;

import static java.util.Comparator.comparingDouble;
import static java.util.Comparator.comparingInt;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectPackage;

import dev.memdi.testing.suite.TestClass.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Selects the test classes of a tier, and runs them to the end. Its arguments:
 *
 * <ul>
 *   <li>{@code ci}: the classes with that tag
 *   <li>{@code full}: all classes without the tag {@code soak}
 *   <li>{@code soak FILE MINUTES}: all classes with new seeds; the file keeps what each has had
 *   <li>{@code failed}: the classes that failed in the last run, with their tiers and seeds
 *   <li>{@code only CLASS...}: these classes
 * </ul>
 *
 * <p>Arguments that begin with {@code -D} go to the JVMs of the tests.
 */
public final class Suite {
  private static final Path DIRECTORY = Path.of("target", "suite");
  private static final Path COMMITTED_TIMES = Path.of("src", "test", "times.tsv");
  private static final String FULL = "-Dtest.tier=full";
  private static final String SOAK = "-Dtest.tier=soak";

  private final List<TestClass> all = TestClass.discover(List.of(selectPackage("dev.memdi")));
  private final Report report = new Report(System.out);
  private final List<String> options;

  private Suite(List<String> options) {
    this.options = options;
  }

  public static void main(String[] arguments) throws Exception {
    Map<Boolean, List<String>> isOption =
        List.of(arguments).stream().collect(Collectors.partitioningBy(it -> it.startsWith("-D")));
    List<String> words = isOption.get(false);
    Suite suite = new Suite(isOption.get(true));
    switch (words.getFirst()) {
      case "ci" -> suite.runOnce(FULL, test -> test.tags().contains("ci"));
      case "full" -> suite.runOnce(FULL, test -> !test.tags().contains("soak"));
      case "soak" -> suite.soak(Long.parseLong(words.get(2)), Path.of(words.get(1)));
      case "failed" -> suite.repeatFailures();
      case "only" -> suite.runNamed(FULL, words.subList(1, words.size()));
      default -> throw new IllegalArgumentException("unknown command: " + words.getFirst());
    }
    suite.report.finish(DIRECTORY);
    System.exit(suite.report.hasPassed() ? 0 : 1);
  }

  private void runNamed(String choices, List<String> names) throws Exception {
    List<TestClass> named = new ArrayList<>();
    for (String name : names) {
      if (!named.addAll(all.stream().filter(test -> test.isNamed(name)).toList())) {
        throw new IllegalArgumentException("There is no test class " + name);
      }
    }
    runOnce(choices, named::contains);
  }

  private void repeatFailures() throws Exception {
    for (var failed : Report.failedIn(DIRECTORY).entrySet()) {
      runNamed(failed.getKey(), failed.getValue());
    }
  }

  private void runOnce(String choices, Predicate<TestClass> wanted) throws Exception {
    Comparator<TestClass> order = longestFirst(Cost.read(COMMITTED_TIMES));
    List<TestClass> classes = all.stream().filter(wanted).sorted(order).toList();
    if (classes.isEmpty()) {
      throw new IllegalStateException("No test class was found");
    }
    run(choices, new Schedule(classes), _ -> {});
  }

  /** Each round has a new seed and runs a class at most once. Running classes may finish late. */
  private void soak(long minutes, Path ledger) throws Exception {
    Instant end = Instant.now().plus(Duration.ofMinutes(minutes));
    Map<String, Cost> costs = Cost.read(ledger);
    while (Instant.now().isBefore(end)) {
      Schedule schedule = new Schedule(all.stream().sorted(leastRunFirst(costs)).toList());
      long left = Duration.between(Instant.now(), end).toMillis();
      CompletableFuture.delayedExecutor(left, TimeUnit.MILLISECONDS).execute(schedule::close);
      String choices = SOAK + " -Dtest.seed=" + new Random().nextInt(2, 1_000_000_000);
      System.out.println("A round of the soak: " + choices);
      run(choices, schedule, result -> add(result, costs, ledger));
    }
  }

  private static synchronized void add(Result result, Map<String, Cost> costs, Path ledger) {
    costs.merge(result.name(), result.cost(), Cost::plus);
    try {
      Cost.write(costs, ledger);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Runs the classes of the schedule.
   *
   * @param choices the options that repeat a failure, separated by spaces
   */
  private void run(String choices, Schedule schedule, Consumer<Result> observer) throws Exception {
    List<String> jvm = new ArrayList<>(List.of(choices.split(" ")));
    jvm.addAll(options);
    String seed = choices.contains(SOAK) ? choices.substring(choices.lastIndexOf('=') + 1) : "";
    Duration limit = Duration.ofMinutes(jvm.contains(SOAK) ? 60 : 15);
    Run run = new Run(jvm, Files.createDirectories(DIRECTORY.resolve("logs" + seed)), limit);
    run.execute(
        schedule,
        observer.andThen(result -> report.add(result, choices, run.logOf(result.name()))));
  }

  /** A class without a known time may be long. A starved class's own time is its CPU time. */
  static Comparator<TestClass> longestFirst(Map<String, Cost> costs) {
    Cost unknown = new Cost(0, 30, 30, 0);
    return comparingDouble(test -> {
      Cost cost = costs.getOrDefault(test.name(), unknown);
      return test.kind() == Kind.VIRTUAL_TIME ? -cost.cpuSeconds() : -cost.seconds();
    });
  }

  static Comparator<TestClass> leastRunFirst(Map<String, Cost> costs) {
    return Comparator.comparing(
        test -> costs.getOrDefault(test.name(), Cost.NONE),
        comparingInt(Cost::runs).thenComparingDouble(Cost::cpuSeconds));
  }
}
