package dev.memdi.edge.http.admin;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.memdi.access.Need;
import dev.memdi.api.NodeLoad;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.Status;
import dev.memdi.edge.http.route.ProblemType;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Answers what each node does: requests, latencies, CPU time and memory. */
public final class LoadRoute {
  private LoadRoute() {}

  public static List<Route> routes() {
    return List.of(
        new Route(
            HttpMethods.GET, "/cluster/load", Need.STATUS, Set.of("timeout"), LoadRoute::load));
  }

  private static CompletionStage<HttpResponse> load(RequestContext context) {
    return context
        .sending()
        .await(context.node().administration().usage(), ProblemType.UNAVAILABLE)
        .thenApplyAsync(
            nodes -> Responses.json(200, json -> write(json, nodes)), context.backend().executor());
  }

  private static void write(JsonGenerator json, List<NodeUsage> nodes) throws IOException {
    json.writeStartObject();
    json.writeArrayFieldStart("nodes");
    for (NodeUsage node : nodes) {
      json.writeStartObject();
      json.writeStringField("node", node.node().name());
      if (node.load().isPresent()) {
        write(json, node.load().get());
      }
      memory(json, "memory", node.memory());
      json.writeNumberField("disk", node.disk());
      json.writeArrayFieldStart("leads");
      for (NodeUsage.ShardSize shard : node.leads()) {
        json.writeStartObject();
        json.writeNumberField("shard", shard.shard());
        json.writeNumberField("keys", shard.keys());
        json.writeNumberField("bytes", shard.bytes());
        json.writeEndObject();
      }
      json.writeEndArray();
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  private static void write(JsonGenerator json, NodeLoad load) throws IOException {
    json.writeNumberField("seconds", rounded(load.window().toMillis() / 1e3));
    json.writeNumberField("requestsPerSecond", rounded(load.requestRate()));
    json.writeObjectFieldStart("latencyMillis");
    latency(json, "median", load.median());
    latency(json, "p99", load.p99());
    json.writeEndObject();
    json.writeNumberField("processors", rounded(load.processors()));
    memory(json, "heap", load.heap());
  }

  private static void latency(JsonGenerator json, String name, Duration latency)
      throws IOException {
    if (latency.isZero()) {
      json.writeNullField(name);
    } else {
      json.writeNumberField(name, latency.toNanos() / 1e6);
    }
  }

  private static void memory(JsonGenerator json, String name, Status.Memory memory)
      throws IOException {
    json.writeObjectFieldStart(name);
    json.writeNumberField("used", memory.used());
    json.writeNumberField("limit", memory.limit());
    json.writeEndObject();
  }

  /** With two digits after the point. */
  private static double rounded(double number) {
    return Math.round(number * 100) / 100.0;
  }
}
