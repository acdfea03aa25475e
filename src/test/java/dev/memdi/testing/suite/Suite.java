package dev.memdi.testing.suite;

import static java.util.Comparator.comparingDouble;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectPackage;

import dev.memdi.testing.suite.TestClass.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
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
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects the test classes of a tier, and runs them to the end. Its arguments:
 *
 * <ul>
 *   <li>{@code ci}: the classes with that tag
 *   <li>{@code full}: all classes without the tags {@code soak} and {@code release}
 *   <li>{@code release}: the classes with that tag
 *   <li>{@code soak FILE MINUTES}: all other classes with new seeds; the file keeps what each has
 *       had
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

  /** The system properties that tell the process tests about the build. */
  private static final List<String> OF_BUILD =
      List.of("test.jar", "test.version", "test.maven", "test.repository");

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
    List<String> full = suite.choices(FULL);
    switch (words.getFirst()) {
      case "ci", "release" -> suite.runOnce(full, test -> test.has(words.getFirst()));
      case "full" -> suite.runOnce(full, test -> !test.has("soak") && !test.has("release"));
      case "soak" -> suite.soak(Long.parseLong(words.get(2)), Path.of(words.get(1)));
      case "failed" -> suite.repeatFailures();
      case "only" -> suite.runNamed(full, words.subList(1, words.size()));
      default -> throw new IllegalArgumentException("unknown command: " + words.getFirst());
    }
    suite.report.finish(DIRECTORY);
    System.exit(suite.report.hasPassed() ? 0 : 1);
  }

  /** Returns the options that decide what a test does. The user's come last, and so prevail. */
  private List<String> choices(String... ofTier) {
    return Stream.concat(Stream.of(ofTier), options.stream()).toList();
  }

  private void runNamed(List<String> choices, List<String> names) throws Exception {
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

  private void runOnce(List<String> choices, Predicate<TestClass> wanted) throws Exception {
    Comparator<TestClass> order = longestFirst(Cost.read(COMMITTED_TIMES));
    List<TestClass> classes = all.stream().filter(wanted).sorted(order).toList();
    if (classes.isEmpty()) {
      throw new IllegalStateException("No test class was found");
    }
    run(choices, new ClassQueue(classes, _ -> 0), "logs", _ -> {});
  }

  /** Each round has a new seed and runs a class at most once. Running classes may finish late. */
  private void soak(long minutes, Path ledger) throws Exception {
    Instant end = Instant.now().plus(Duration.ofMinutes(minutes));
    Map<String, Cost> costs = Cost.read(ledger);
    List<TestClass> classes = all.stream().filter(test -> !test.has("release")).toList();
    while (Instant.now().isBefore(end)) {
      ClassQueue queue = leastRunFirst(classes, costs);
      long left = Duration.between(Instant.now(), end).toMillis();
      CompletableFuture.delayedExecutor(left, TimeUnit.MILLISECONDS).execute(queue::close);
      int seed = new Random().nextInt(2, 1_000_000_000);
      System.out.println("The soak begins a round with seed " + seed);
      List<String> choices = choices(SOAK, "-Dtest.seed=" + seed);
      Consumer<ClassResult> toLedger = result -> add(result, costs, ledger);
      run(choices, queue, "logs-" + seed, toLedger);
    }
  }

  private static synchronized void add(ClassResult result, Map<String, Cost> costs, Path ledger) {
    costs.merge(result.name(), result.cost(), Cost::plus);
    try {
      Cost.write(costs, ledger);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void run(
      List<String> choices, ClassQueue queue, String logs, Consumer<ClassResult> observer)
      throws Exception {
    List<String> jvm = new ArrayList<>(choices);
    OF_BUILD.forEach(key -> jvm.add("-D" + key + "=" + System.getProperty(key)));
    if (choices.contains(SOAK)) {
      jvm.add(WorkerJvm.NO_TIMEOUTS); // they are meant for the usual sizes
    }
    Duration limit = Duration.ofMinutes(choices.contains(SOAK) ? 60 : 15);
    Run run =
        new Run(Lane.forTwoCores(Cost.read(COMMITTED_TIMES)), jvm, DIRECTORY.resolve(logs), limit);
    run.execute(
        queue, observer.andThen(result -> report.add(result, choices, run.logOf(result.name()))));
  }

  /** A class without a known time may be long. A starved class's own time is its CPU time. */
  static Comparator<TestClass> longestFirst(Map<String, Cost> costs) {
    Cost unknown = new Cost(0, 30, 30, 0);
    return comparingDouble(test -> {
      Cost cost = costs.getOrDefault(test.name(), unknown);
      return test.kind() == Kind.VIRTUAL_TIME ? -cost.cpuSeconds() : -cost.seconds();
    });
  }

  static ClassQueue leastRunFirst(List<TestClass> classes, Map<String, Cost> costs) {
    Map<String, Cost> before = Map.copyOf(costs);
    Function<TestClass, Cost> cost = test -> before.getOrDefault(test.name(), Cost.NONE);
    return new ClassQueue(
        classes.stream().sorted(comparingDouble(test -> cost.apply(test).cpuSeconds())).toList(),
        test -> cost.apply(test).runs());
  }
}
