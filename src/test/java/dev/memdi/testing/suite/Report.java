package dev.memdi.testing.suite;

import static java.util.Comparator.comparingDouble;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** Prints each result as it comes, and leaves the run's summary in files for {@code .ci/run}. */
final class Report {
  private static final int MAX_FAILURES_OF_A_CLASS = 10;

  private final PrintStream out;
  private final Map<String, Cost> costs = new TreeMap<>();
  private final TreeSet<String> notes = new TreeSet<>();
  private final List<String> failures = new ArrayList<>();
  private final List<String> toRepeat = new ArrayList<>();
  private long passed;
  private long failed;

  Report(PrintStream out) {
    this.out = out;
  }

  /**
   * Adds the result of a class.
   *
   * @param choices the options that repeat this run of it
   */
  synchronized void add(ClassResult result, List<String> choices, Path log) {
    costs.merge(result.name(), result.cost(), Cost::plus);
    notes.addAll(result.notes());
    passed += result.passed();
    failed += result.failures().size();
    out.println((result.hasFailed() ? "FAILED " : "passed ") + line(result.name(), result.cost()));
    if (result.hasFailed()) {
      List<String> lines = new ArrayList<>();
      lines.add(
          "FAILED %s with %s; the log is %s"
              .formatted(result.name(), String.join(" ", choices), log));
      result.failures().stream().limit(MAX_FAILURES_OF_A_CLASS).forEach(it -> lines.add("  " + it));
      lines.forEach(out::println);
      failures.addAll(lines);
      toRepeat.add(result.name() + "\t" + String.join("\t", choices));
    }
  }

  synchronized boolean hasPassed() {
    return failed == 0;
  }

  /** Writes {@code summary}, {@code counts}, {@code failed} and {@code times.tsv}. */
  synchronized void finish(Path directory) throws IOException {
    List<String> summary = new ArrayList<>(List.of("The classes with the most CPU time:"));
    costs.entrySet().stream()
        .sorted(comparingDouble(entry -> -entry.getValue().cpuSeconds()))
        .limit(10)
        .forEach(entry -> summary.add("       " + line(entry.getKey(), entry.getValue())));
    summary.addAll(notes);
    summary.addAll(failures);
    // A repetition of failures keeps the times of the other classes.
    Map<String, Cost> times = Cost.read(directory.resolve("times.tsv"));
    times.putAll(costs);
    Cost.write(times, directory.resolve("times.tsv"));
    Files.write(directory.resolve("summary"), summary);
    Files.write(directory.resolve("failed"), toRepeat);
    Files.writeString(directory.resolve("counts"), passed + " " + failed + "\n");
  }

  /** Returns the failed classes of the last run, by the options that repeat them. */
  static Map<List<String>, List<String>> failedIn(Path directory) throws IOException {
    Map<List<String>, List<String>> classes = new LinkedHashMap<>();
    for (String line : Files.readAllLines(directory.resolve("failed"))) {
      List<String> cells = List.of(line.split("\t", -1));
      List<String> choices = cells.subList(1, cells.size());
      classes.computeIfAbsent(choices, _ -> new ArrayList<>()).add(cells.getFirst());
    }
    return classes;
  }

  private static String line(String name, Cost cost) {
    return String.format(
        Locale.ROOT, "%6.1f s, %6.1f s of CPU time: %s", cost.seconds(), cost.cpuSeconds(), name);
  }
}
