package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.memdi.multijvm.FailedRequests.Failure;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Leaders move to the only node that a client uses. */
@Tag("long")
class RequestsMoveIT {
  private static final int SHARDS = 8;
  private static final int CLIENTS = 16;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  @RegisterExtension static final RealCluster CLUSTER = RealCluster.direct(SHARDS).balancingSoon();

  private int writes;
  private int timeouts;

  @Test
  void theNodeThatAllRequestsComeThroughLeadsMoreThanHalfOfTheShards() throws Exception {
    Node edge = CLUSTER.nodes().getLast();
    Await.until(
        "an even share of the leaders on " + edge,
        () -> {
          JsonNode shards = shards(edge);
          return Await.unless(shards.size() == SHARDS && ledBy(edge, shards) < 4, "" + shards);
        });

    Await.until(
        "most leaders on " + edge + " for its requests, but not all",
        () -> {
          write(edge);
          JsonNode shards = shards(edge);
          long led = ledBy(edge, shards);
          boolean followed = shards.findValuesAsText("why").contains("requests");
          return Await.unless(followed && led > SHARDS / 2 && led < SHARDS, "" + shards);
        });
    // A stall ends the requests in flight, which is one for each client.
    assertThat(timeouts).as("timeouts among %d writes", writes).isLessThanOrEqualTo(writes / 100);
  }

  /** Leaders don't follow few requests, and one client may send too few on a slow machine. */
  private void write(Node node) throws InterruptedException {
    List<Callable<Boolean>> round =
        IntStream.range(0, 200)
            .<Callable<Boolean>>mapToObj(key -> () -> timesOut(node, key))
            .toList();
    try (ExecutorService clients = Executors.newFixedThreadPool(CLIENTS)) {
      for (Future<Boolean> write : clients.invokeAll(round)) {
        assertThat(write).succeedsWithin(Duration.ZERO);
        writes++;
        timeouts += write.resultNow() ? 1 : 0;
      }
    }
  }

  /** Writes a key. Any failure but a timeout fails the test. */
  private static boolean timesOut(Node node, int key) throws IOException, InterruptedException {
    long begun = System.nanoTime();
    String target = "/kv/%d?timeout=%dms".formatted(key, TIMEOUT.toMillis());
    HttpResponse<String> answer = node.send("PUT", target, BodyPublishers.ofString("v"));
    if (answer.statusCode() < 300) {
      return false;
    }
    assertThat(Failure.of(answer.statusCode(), begun, TIMEOUT))
        .as(answer.body())
        .isEqualTo(Failure.TIMED_OUT);
    return true;
  }

  private static JsonNode shards(Node node) throws Exception {
    String placement = node.send("GET", "/cluster/placement").body();
    return new ObjectMapper().readTree(placement).path("shards");
  }

  private static long ledBy(Node node, JsonNode shards) {
    return shards
        .valueStream()
        .filter(shard -> shard.path("leader").asText().equals(node.name()))
        .count();
  }
}
