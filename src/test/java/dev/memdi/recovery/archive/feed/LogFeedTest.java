package dev.memdi.recovery.archive.feed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.raft.LogPage;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Payload;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogFeedTest {
  private static LogPage page(int bytes) {
    var payload = new Payload.Commands(List.of(new Burst(1, Bytes.wrap(new byte[bytes]))));
    return new LogPage(LogPage.Status.COMPLETE, List.of(new Entry(1, 1, 0, payload)));
  }

  @Test
  void anAnswerHasOneHugeEntryAndAllSmallPages() {
    LogPage small = page(100);
    LogPage huge = page(9 << 20);
    assertThat(LogFeed.bounded(List.of(huge, small, huge, small)))
        .extracting(page -> page.status() + " " + page.entries().size())
        .containsExactly("COMPLETE 1", "COMPLETE 1", "MORE 0", "COMPLETE 1");
  }
}
