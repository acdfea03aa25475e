package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.memdi.testing.Await;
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

/** Leaders follow a client that uses one node only. */
@Tag("long")
class RequestsMoveIT {
  private static final int SHARDS = 8;
  private static final int CLIENTS = 16;

  @RegisterExtension static final RealCluster CLUSTER = RealCluster.direct(SHARDS);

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
  }

  /** Leaders don't follow few requests, and one client may send too few on a slow machine. */
  private static void write(Node node) throws InterruptedException {
    List<Callable<HttpResponse<String>>> writes =
        IntStream.range(0, 200)
            .<Callable<HttpResponse<String>>>mapToObj(
                i -> () -> node.send("PUT", "/kv/" + i, BodyPublishers.ofString("v")))
            .toList();
    try (ExecutorService clients = Executors.newFixedThreadPool(CLIENTS)) {
      for (Future<HttpResponse<String>> write : clients.invokeAll(writes)) {
        assertThat(write)
            .succeedsWithin(Duration.ZERO)
            .matches(
                answer -> answer.statusCode() < 300 || answer.body().contains(Troubles.TIMED_OUT),
                "done, or timed out in a stall");
      }
    }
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
