package dev.memdi.testing.suite;

import java.io.IOException;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the runs of a test class have taken together.
 *
 * @param cpuSeconds includes the processes that the class has started
 * @param starts the number of node processes
 */
record Cost(int runs, double seconds, double cpuSeconds, int starts) implements Serializable {
  static final Cost NONE = new Cost(0, 0, 0, 0);

  private static final String HEADER = "class\truns\tseconds\tCPU seconds\tnode starts";

  Cost plus(Cost other) {
    return new Cost(
        runs + other.runs,
        seconds + other.seconds,
        cpuSeconds + other.cpuSeconds,
        starts + other.starts);
  }

  boolean isMostlyWaiting() {
    return seconds >= 5 && cpuSeconds < 0.4 * seconds;
  }

  /** Reads the cost of each class. A missing file is an empty table. */
  static Map<String, Cost> read(Path table) throws IOException {
    Map<String, Cost> costs = new TreeMap<>();
    for (String line : Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
      if (!line.equals(HEADER)) {
        String[] cells = line.split("\t", 5);
        costs.put(
            cells[0],
            new Cost(
                Integer.parseInt(cells[1]),
                Double.parseDouble(cells[2]),
                Double.parseDouble(cells[3]),
                Integer.parseInt(cells[4])));
      }
    }
    return costs;
  }

  /** Replaces the file in one step, so that an interrupted run leaves a whole table. */
  static void write(Map<String, Cost> costs, Path table) throws IOException {
    List<String> lines = new ArrayList<>(List.of(HEADER));
    new TreeMap<>(costs).forEach((name, cost) -> lines.add(cost.row(name)));
    Files.createDirectories(table.toAbsolutePath().getParent());
    Path next = Files.write(table.resolveSibling(table.getFileName() + ".new"), lines);
    Files.move(next, table, StandardCopyOption.ATOMIC_MOVE);
  }

  private String row(String name) {
    return String.format(
        Locale.ROOT, "%s\t%d\t%.1f\t%.1f\t%d", name, runs, seconds, cpuSeconds, starts);
  }
}
