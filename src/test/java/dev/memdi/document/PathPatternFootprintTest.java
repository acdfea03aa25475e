package dev.memdi.document;

import dev.memdi.api.Bytes;
import dev.memdi.testing.LiveHeap;
import java.lang.ref.Reference;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares what a compiled regular expression counts with its live heap. */
@Tag("long")
class PathPatternFootprintTest {
  private static final int COPIES = 20;

  @Test
  void liveHeapIsNearTheEstimateForLargeClassesAndRepetitions() throws Exception {
    LiveHeap.check(PathPatternFootprintTest.class);
  }

  public static void main(String[] unused) {
    LiveHeap heap = new LiveHeap();
    for (String source :
        List.of(
            "a",
            "(?i)^tea",
            "\\pL".repeat(160),
            "^\\pL{400}$",
            "^(\\pL\\pN){40}$",
            "^\\p{L}{2,200} \\p{L}{2,200}$",
            "(a|bc)*".repeat(70))) {
      Counter counter = new Counter();
      var _ =
          PathPattern.compile(
              Bytes.utf8(source), 0, JsonPath.Filters.ALL, counter); // loads the tables
      long before = LiveHeap.bytes();
      List<PathPattern> all =
          Stream.generate(() ->
                  PathPattern.compile(
                      Bytes.utf8(source), 0, JsonPath.Filters.ALL, DocumentBudget.UNLIMITED))
              .limit(COPIES)
              .toList();
      heap.compare(source, before, COPIES * counter.bytes);
      Reference.reachabilityFence(all);
    }
    heap.report();
  }

  private static final class Counter implements DocumentBudget {
    long bytes;

    @Override
    public void work(long steps) {}

    @Override
    public void hold(long more) {
      bytes += more;
    }
  }
}
