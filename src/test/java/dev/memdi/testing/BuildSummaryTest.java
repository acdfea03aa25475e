package dev.memdi.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.BuildSummary.Totals;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuildSummaryTest {
  @Test
  void totalsAddUpWithinOneBuildOnly(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("summary.txt");
    var _ = new Totals("earlier", 100, 100, 100, List.of("an old note")).addTo(file);
    var _ = new Totals("now", 5, 1, 0, List.of("a note")).addTo(file);

    assertThat(new Totals("now", 7, 0, 2, List.of("another")).addTo(file).text())
        .isEqualTo("a note\nanother\nTests of this build: 12 passed, 1 failed, 2 skipped\n");
  }
}
