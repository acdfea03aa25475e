package dev.memdi.search.query;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.memdi.search.SearchException;
import dev.memdi.search.query.SampleQueries.Sample;
import dev.memdi.testing.TestProfile;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Any query gets a tree or an error with a position, within caps on allocation and CPU time. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class QueryFuzzTest {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final long MAX_ALLOCATION = 64 << 20;
  private static final Duration MAX_CPU = Duration.ofSeconds(2);
  private static final Pattern ERROR = Pattern.compile("[^\r\n]*? at offset (\\d+)[^\r\n]{0,300}");
  private static final String LETTERS = "()[]{}|-~*@$%:;\"'\\=>!<?., \n\0\303\377w1X";

  private final List<Sample> samples = SampleQueries.all();
  private final Random random = new Random(TestProfile.firstSeed());

  @Test
  void damagedQueriesGetATreeOrAPosition() {
    int count = TestProfile.count(3_000, 500_000);
    int accepted = 0;
    for (int i = 0; i < count; i++) {
      String query = sample();
      for (int changes = random.nextInt(4); changes >= 0; changes--) {
        query = change(query);
      }
      accepted += isAccepted(query) ? 1 : 0;
    }
    assertThat(accepted).isBetween(count / 10, count * 9 / 10);
  }

  @Test
  void repeatedFragmentsStayWithinTheCaps() {
    for (int i = TestProfile.count(5, 1_000); i > 0; i--) {
      String query = change(sample()) + " ";
      int from = random.nextInt(query.length());
      String part = query.substring(from, random.nextInt(from, query.length()) + 1);
      isAccepted(
          query.substring(0, from) + part.repeat(900_000 / part.length()) + query.substring(from));
    }
  }

  @Test
  void phrasesWithoutWordsAndGroupsCountAsClauses() {
    assertThat(isAccepted("\" \" ".repeat(QueryParser.MAX_CLAUSES + 1))).isFalse();
    assertThat(isAccepted(("(".repeat(100) + "x" + ")".repeat(100)).repeat(200))).isFalse();
  }

  @Test
  void escapedBytesStayOneTag() {
    for (int i = TestProfile.count(300, 30_000); i > 0; i--) {
      String tag = change(sample()) + letter();
      String query = "@c:{" + tag.replaceAll("\\W", "\\\\$0") + "}";
      QueryNode.Tag parsed = (QueryNode.Tag) SampleQueries.parse(query, 1 + i % 2).filter();
      assertThat(parsed.text()).isEqualTo(SampleQueries.bytes(tag));
      assertThat(parsed.match()).isEqualTo(QueryNode.Match.WHOLE);
    }
  }

  private boolean isAccepted(String query) {
    int dialect = 1 + random.nextInt(3);
    String name = "dialect " + dialect + ": " + query.substring(0, Math.min(300, query.length()));
    long allocated = THREADS.getCurrentThreadAllocatedBytes();
    long cpu = THREADS.getCurrentThreadCpuTime();
    boolean isAccepted = true;
    try {
      SampleQueries.parse(query, dialect);
    } catch (SearchException e) {
      isAccepted = false;
      Matcher error = ERROR.matcher(String.valueOf(e.getMessage()));
      if (error.matches()) {
        assertThat(Integer.parseInt(error.group(1))).as(name).isBetween(0, query.length());
      } else {
        assertThat(e).as(name).hasMessageStartingWith("Error parsing vector similarity query");
      }
    } catch (RuntimeException e) {
      throw new AssertionError(name, e);
    }
    assertThat(THREADS.getCurrentThreadCpuTime() - cpu).as(name).isLessThan(MAX_CPU.toNanos());
    assertThat(THREADS.getCurrentThreadAllocatedBytes() - allocated)
        .as(name)
        .isLessThan(MAX_ALLOCATION);
    return isAccepted;
  }

  private String change(String query) {
    int at = random.nextInt(query.length() + 1);
    String before = query.substring(0, at);
    return switch (random.nextInt(5)) {
      case 0 -> before + query.substring(random.nextInt(at, query.length() + 1));
      case 1 -> before + sample() + query.substring(at);
      case 2 -> "(" + query + ")" + letter() + sample();
      default -> before + letter() + query.substring(at);
    };
  }

  private String sample() {
    return samples.get(random.nextInt(samples.size())).query();
  }

  private char letter() {
    return LETTERS.charAt(random.nextInt(LETTERS.length()));
  }
}
