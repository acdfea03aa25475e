package dev.memdi.search.index;

import static org.apache.lucene.search.DocIdSetIterator.NO_MORE_DOCS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExpansionCacheTest {
  private int scans;

  @Test
  void eachMatcherScansAGapOnce() throws IOException {
    BitSet rare =
        new BitSet() {
          @Override
          public int nextSetBit(int from) {
            scans++;
            return super.nextSetBit(from);
          }
        };
    rare.set(500);
    var matches = new ExpansionCache.Matches(1, rare, List.of());

    for (int page = 1; page <= 2; page++) {
      DocumentMatcher matcher = matches.matcher();
      for (int doc = 0; doc < 1000; doc++) {
        assertThat(matcher.candidates().from(doc)).isEqualTo(doc <= 500 ? 500 : NO_MORE_DOCS);
      }
      assertThat(scans).isEqualTo(2 * page);
    }
  }
}
