package dev.memdi.command.sortedset;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.SizeEstimate;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A reply takes no more heap than its command has counted. */
class ScoredTest {
  @Test
  void aReplySharesTheLongMembersOfItsList() {
    Bytes member = Bytes.wrap(new byte[1000]);

    var reply = (ReplyValue.Aggregate) Scored.reply(List.of(new Scored(member, 1)), true);

    assertThat(((ReplyValue.Bulk) reply.items().getFirst()).bytes()).isSameAs(member);
  }

  @Test
  void longMembersDoNotEnlargeTheShortOnesBehindThem() {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    byte[] member = new byte[2000];
    long before = threads.getCurrentThreadAllocatedBytes();

    ReplyValue reply =
        Scored.reply(
            found -> {
              for (int i = 0; i < 100_000; i++) {
                found.visit(member, 0, i < 64 ? member.length : 8, i + 1);
              }
            },
            true);

    assertThat(threads.getCurrentThreadAllocatedBytes() - before)
        .isLessThan(2 * SizeEstimate.of(reply));
  }
}
