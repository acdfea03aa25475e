package dev.memdi.edge.resp.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ErrorCountsTest {
  @Test
  void codesThatScriptsInventAreBoundedInNumber() {
    ErrorCounts counts = new ErrorCounts();
    for (int i = 0; i < 200; i++) {
      counts.count("CODE" + i + " invented");
    }

    assertThat(counts.lines()).hasSize(129).containsEntry("errorstat_ERR", "count=72");
  }
}
