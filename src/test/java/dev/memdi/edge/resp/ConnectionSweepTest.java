package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConnectionSweepTest {
  @Test
  void runsShareTheCheckThatStillWaits() {
    EmbeddedChannel fast = new EmbeddedChannel();
    EmbeddedChannel busy = new EmbeddedChannel();
    List<String> checked = new ArrayList<>();
    Runnable sweep =
        new ConnectionSweep(
            List.<Channel>of(fast, busy), it -> checked.add(it.equals(fast) ? "fast" : "busy"));

    IntStream.range(0, 200).forEach(_ -> sweep.run());
    fast.runPendingTasks();
    sweep.run();
    fast.runPendingTasks();
    busy.runPendingTasks();

    assertThat(checked).containsExactly("fast", "fast", "busy");
  }
}
