package dev.memdi.testing;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A deliberate bug, and the check that has to catch it. Any other failure does not count: a broken
 * simulator fails too.
 *
 * @param check the name of the check, or other whole words in the message of its failure
 * @param notedSeed the seed that last caught the bug
 */
public record PlantedBug(String name, String check, long notedSeed) {
  /** After this many failures of other checks, further seeds only delay the report. */
  private static final int MAX_OTHER_FAILURES = 50;

  /** Reads a row of a table: {@code name | check | noted seed}. */
  public static PlantedBug parse(String row) {
    String[] cells = row.split(" \\| ", 3);
    return new PlantedBug(cells[0], cells[1], Long.parseLong(cells[2]));
  }

  /**
   * Runs the noted seed first, and then the seeds below {@code seeds} until the check fails. A
   * change of the product can shift all schedules. The test then takes longer, and the summary of
   * the build names the seed to note.
   */
  public void assertCaught(long seeds, LongConsumer run) {
    Map<Long, Throwable> others = new TreeMap<>();
    LongStream rest = LongStream.range(0, seeds).filter(seed -> seed != notedSeed);
    for (long seed : LongStream.concat(LongStream.of(notedSeed), rest).toArray()) {
      try {
        run.accept(seed);
      } catch (AssertionError | RuntimeException failure) {
        if (isFromCheck(failure)) {
          if (seed != notedSeed) {
            BuildSummary.note(
                "Stale seed: note %d instead of %d for the bug: %s"
                    .formatted(seed, notedSeed, name));
          }
          return;
        }
        others.put(seed, failure);
        if (others.size() == MAX_OTHER_FAILURES) {
          break;
        }
      }
    }
    AssertionError missed =
        new AssertionError(
            "%s did not catch the bug: %s. Seeds with other failures: %s"
                .formatted(check, name, others.keySet()));
    others.values().stream().limit(3).forEach(missed::addSuppressed);
    throw missed;
  }

  /** Returns whether the check raised this failure, or one of its causes. */
  public boolean isFromCheck(Throwable failure) {
    Pattern words = Pattern.compile("\\b" + Pattern.quote(check) + "\\b");
    return Stream.iterate(failure, cause -> cause != null, Throwable::getCause)
        .anyMatch(cause -> words.matcher(String.valueOf(cause.getMessage())).find());
  }

  @Override
  public String toString() {
    return name;
  }
}
