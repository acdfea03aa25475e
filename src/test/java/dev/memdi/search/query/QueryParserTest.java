package dev.memdi.search.query;

import static dev.memdi.search.query.SampleQueries.parse;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.search.SearchException;
import dev.memdi.search.query.SampleQueries.Sample;
import java.util.List;
import org.junit.jupiter.api.Test;

class QueryParserTest {
  @Test
  void samplesGiveTheirTreeOrError() {
    assertThat(SampleQueries.all())
        .isNotEmpty()
        .allSatisfy(sample -> sample.dialects().chars().forEach(d -> check(sample, d - '0')));
  }

  private static void check(Sample sample, int dialect) {
    if (sample.expected().startsWith("!")) {
      assertRefused(sample.query(), dialect, sample.expected().substring(1));
    } else {
      assertThat(SampleQueries.show(parse(sample.query(), dialect))).isEqualTo(sample.expected());
    }
  }

  @Test
  void deepNestingIsRefusedWhereItExceedsTheLimit() {
    assertThat(SampleQueries.show(parse("(".repeat(127) + "x" + ")".repeat(127), 2)))
        .isEqualTo("x");
    for (String opener : List.of("(", "-", "~", "@t:")) {
      assertRefused(opener.repeat(100_000), 2, "offset " + 128 * opener.length() + " ");
    }
  }

  @Test
  void largeQueriesAreRefused() {
    assertRefused("x ".repeat(8193), 1, "16384 clauses");
    assertRefused('"' + "x ".repeat(8193) + '"', 2, "16384 clauses");
    assertRefused("@g:{" + "x|".repeat(16_384) + "x}", 2, "16384 clauses");
    assertRefused("x".repeat(QueryScanner.MAX_BYTES + 1), 2, "1048576 bytes");
    assertRefused("$long ".repeat(11), 2, "1048576 bytes");
  }

  private static void assertRefused(String query, int dialect, String error) {
    assertThatThrownBy(() -> parse(query, dialect))
        .isInstanceOf(SearchException.class)
        .hasMessageContaining(error);
  }
}
