package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
@Tag("long")
class RespPlannedStopTest {
  private static final int COUNTERS = 4;

  RespNode start() {
    return RespNode.start(3);
  }

  @Test
  void everyCommandThatAStoppingNodeBeginsIsAnswered() throws Exception {
    try (RespNode nodes = start();
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        RawRespClient idle = nodes.raw(0);
        RawRespClient waiting = nodes.raw(0)) {
      assertThat(idle.call("PING")).isEqualTo("+PONG");
      assertThat(waiting.call("SET", "k", "v")).isEqualTo("+OK");
      waiting.send("WAIT", "9", "0"); // for more replicas than there are, without a time-out
      List<Future<Integer>> counting = new ArrayList<>();
      List<CompletableFuture<Void>> busy = new ArrayList<>();
      for (int i = 0; i < COUNTERS; i++) {
        String key = "n" + i;
        CompletableFuture<Void> begun = new CompletableFuture<>();
        busy.add(begun);
        counting.add(threads.submit(() -> count(nodes, key, begun)));
      }
      busy.forEach(CompletableFuture::join);

      nodes.cluster().stop(0);

      assertThat(idle.read()).isEqualTo("closed");
      List<String> acknowledged = new ArrayList<>();
      for (Future<Integer> counter : counting) {
        acknowledged.add(Integer.toString(counter.get()));
      }
      try (RawRespClient other = nodes.raw(1)) {
        assertThat(IntStream.range(0, COUNTERS).mapToObj(i -> other.call("GET", "n" + i)))
            .as("a command without an answer was not done")
            .isEqualTo(acknowledged);
      }
      assertThat(waiting.read()).startsWith("-UNKNOWN ").endsWith("the node has stopped");
      assertThat(waiting.read()).isEqualTo("closed");
    }
  }

  /** Adds 1 again and again until the node ends the connection; returns the last answer. */
  private static int count(RespNode nodes, String key, CompletableFuture<Void> begun) {
    try (RawRespClient client = nodes.raw(0)) {
      int done = 0;
      String answer = client.call("INCR", key);
      while (!answer.equals("closed")) {
        assertThat(answer).isEqualTo(":" + ++done);
        begun.complete(null);
        answer = client.call("INCR", key);
      }
      return done;
    }
  }
}
