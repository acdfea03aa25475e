package dev.memdi.testing;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/**
 * Prints the number of tests and the stale seeds of planted bugs when a JVM has run its tests. A
 * build has two such JVMs, which Maven counts apart. So the second adds to the result of the first,
 * and prints that of the build.
 */
public final class BuildSummary implements LauncherSessionListener {
  private static final Path FILE = Path.of("target", "test-summary.txt");
  private static final Queue<String> NOTES = new ConcurrentLinkedQueue<>();

  private final SummaryGeneratingListener counts = new SummaryGeneratingListener();

  /** The result of the build with this name, so far. */
  record Totals(String build, long passed, long failed, long skipped, List<String> notes) {
    /** Adds the totals in the file if they are of this build, and stores the sum there. */
    Totals addTo(Path file) throws IOException {
      List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
      Totals sum = lines.size() > 1 && lines.getFirst().equals(build) ? after(lines) : this;
      List<String> text = new ArrayList<>(sum.notes);
      text.addAll(0, List.of(build, sum.passed + " " + sum.failed + " " + sum.skipped));
      Files.write(file, text);
      return sum;
    }

    private Totals after(List<String> lines) {
      String[] earlier = lines.get(1).split(" ", 3);
      List<String> all = new ArrayList<>(lines.subList(2, lines.size()));
      all.addAll(notes);
      return new Totals(
          build,
          passed + Long.parseLong(earlier[0]),
          failed + Long.parseLong(earlier[1]),
          skipped + Long.parseLong(earlier[2]),
          all);
    }

    String text() {
      StringBuilder text = new StringBuilder();
      notes.forEach(note -> text.append(note).append('\n'));
      return text
          + "Tests of this build: %d passed, %d failed, %d skipped\n"
              .formatted(passed, failed, skipped);
    }
  }

  /** Adds a line to the summary. */
  static void note(String line) {
    NOTES.add(line);
  }

  /** Returns the lines that were added since the last call. */
  public static List<String> takeNotes() {
    return Stream.generate(NOTES::poll).takeWhile(Objects::nonNull).toList();
  }

  @Override
  public void launcherSessionOpened(LauncherSession session) {
    session.getLauncher().registerTestExecutionListeners(counts);
  }

  @Override
  public void launcherSessionClosed(LauncherSession session) {
    TestExecutionSummary run = counts.getSummary();
    if (run == null) {
      return; // the session has only searched for tests
    }
    Totals own =
        new Totals(
            System.getProperty("test.build", ""),
            run.getTestsSucceededCount(),
            run.getTotalFailureCount(),
            run.getTestsSkippedCount() + run.getTestsAbortedCount(),
            takeNotes());
    try {
      Totals all = own.build().isEmpty() ? own : own.addTo(FILE);
      // Surefire sends System.err to a log. The stream stays open, since it is the process's own.
      new FileOutputStream(FileDescriptor.err).write(all.text().getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
