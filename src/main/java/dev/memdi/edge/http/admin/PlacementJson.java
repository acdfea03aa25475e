package dev.memdi.edge.http.admin;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.memdi.api.ClusterPlacement;
import dev.memdi.api.Keyspace;
import dev.memdi.api.NodeUsage;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/** Writes where the replicas are as JSON. What is unknown is null. */
final class PlacementJson {
  private PlacementJson() {}

  static void write(
      JsonGenerator json, ClusterPlacement placement, IntFunction<Optional<Keyspace>> keyspaces)
      throws IOException {
    json.writeStartObject();
    json.writeNumberField("epoch", placement.epoch());
    json.writeArrayFieldStart("nodes");
    for (ClusterPlacement.Node node : placement.nodes()) {
      node(json, node);
    }
    json.writeEndArray();
    json.writeArrayFieldStart("shards");
    for (ClusterPlacement.Shard shard : placement.shards()) {
      shard(json, shard, keyspaces);
    }
    json.writeEndArray();
    if (placement.balancer().isPresent()) {
      ClusterPlacement.Balancer balancer = placement.balancer().get();
      json.writeObjectFieldStart("balancer");
      text(json, "node", balancer.node());
      text(json, "cause", balancer.cause());
      text(json, "detail", balancer.detail());
      texts(json, "obstacles", balancer.obstacles());
      json.writeEndObject();
    } else {
      json.writeNullField("balancer");
    }
    json.writeEndObject();
  }

  private static void node(JsonGenerator json, ClusterPlacement.Node node) throws IOException {
    json.writeStartObject();
    json.writeStringField("node", node.name());
    text(json, "zone", node.zone());
    text(json, "state", node.state());
    time(json, node.since());
    json.writeBooleanField("reachable", node.reachable());
    space(json, "memory", node.memory());
    space(json, "disk", node.disk());
    json.writeNumberField("holds", node.holds());
    json.writeNumberField("leads", node.leads());
    if (node.state().equals("draining")) {
      json.writeBooleanField("drained", node.drained());
    }
    json.writeEndObject();
  }

  private static void shard(
      JsonGenerator json, ClusterPlacement.Shard shard, IntFunction<Optional<Keyspace>> keyspaces)
      throws IOException {
    json.writeStartObject();
    json.writeNumberField("shard", shard.shard());
    text(json, "keyspace", keyspaces.apply(shard.shard()).map(Keyspace::name).orElse(""));
    texts(json, "seats", shard.seats());
    texts(json, "members", shard.members());
    text(json, "leader", shard.leader().orElse(""));
    text(json, "why", shard.why());
    time(json, shard.since());
    number(json, "keys", shard.size().map(NodeUsage.ShardSize::keys));
    number(json, "bytes", shard.size().map(NodeUsage.ShardSize::bytes));
    json.writeEndObject();
  }

  private static void space(JsonGenerator json, String name, ClusterPlacement.Space space)
      throws IOException {
    json.writeObjectFieldStart(name);
    number(json, "used", space.used());
    number(json, "capacity", space.capacity());
    json.writeEndObject();
  }

  private static void time(JsonGenerator json, Optional<Long> since) throws IOException {
    text(json, "since", since.map(Instant::ofEpochMilli).map(Instant::toString).orElse(""));
  }

  private static void number(JsonGenerator json, String name, Optional<Long> number)
      throws IOException {
    if (number.isPresent()) {
      json.writeNumberField(name, number.get());
    } else {
      json.writeNullField(name);
    }
  }

  private static void text(JsonGenerator json, String name, String text) throws IOException {
    if (text.isEmpty()) {
      json.writeNullField(name);
    } else {
      json.writeStringField(name, text);
    }
  }

  private static void texts(JsonGenerator json, String name, List<String> texts)
      throws IOException {
    json.writeArrayFieldStart(name);
    for (String text : texts) {
      json.writeString(text);
    }
    json.writeEndArray();
  }
}
