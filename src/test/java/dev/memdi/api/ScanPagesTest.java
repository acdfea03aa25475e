package dev.memdi.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScanPagesTest {
  private static final int PAGE = 10;
  private static final int JOBS = 1000;

  @ParameterizedTest
  @ValueSource(ints = {0, PAGE, 30 * PAGE})
  void endsWithAllLastingNamesAtAnyRateOfTheWriters(int rate) {
    TreeSet<Integer> names = new TreeSet<>(List.of(-1, Integer.MAX_VALUE));
    IntStream.range(0, JOBS).forEach(names::add);
    ScanPages<Integer> pages =
        new ScanPages<>(
            PAGE,
            (last, into) -> {
              var rest = names.tailSet(last.orElse(-2), false);
              rest.stream().limit(PAGE).forEach(into::add);
              return rest.size() > PAGE;
            });
    List<Integer> found = new ArrayList<>();
    for (int page = 0, oldest = 0; pages.hasNext(); page++) {
      assertThat(page).isLessThan(300);
      found.addAll(pages.next());
      for (int end = oldest + rate; oldest < end; oldest++) {
        names.remove(oldest);
        names.add(oldest + JOBS);
      }
    }
    assertThat(found).startsWith(-1).endsWith(Integer.MAX_VALUE).isSorted().doesNotHaveDuplicates();
    assertThat(found.size()).isGreaterThanOrEqualTo(JOBS + 2);
  }
}
