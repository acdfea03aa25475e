package dev.memdi.edge.http.admin;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.memdi.api.Keyspace;
import dev.memdi.api.NodeId;
import dev.memdi.api.ReplicaMove;
import dev.memdi.api.Status;
import dev.memdi.edge.http.route.Json;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.routing.ClusterHealth;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * Writes {@link Status} as JSON. An incarnation is hexadecimal text, since JSON numbers lose digits
 * in many clients.
 */
final class StatusJson {
  private final IntFunction<Optional<Keyspace>> keyspaces;

  /**
   * @param keyspaces the keyspace that a shard belongs to
   */
  StatusJson(IntFunction<Optional<Keyspace>> keyspaces) {
    this.keyspaces = keyspaces;
  }

  static void health(JsonGenerator json, ClusterHealth health) throws IOException {
    json.writeStartObject();
    json.writeBooleanField("well", health.isWell());
    json.writeStringField("summary", health.summary());
    texts(json, "problems", health.problems());
    texts(json, "affectedKeyspaces", health.affected());
    texts(json, "silentNodes", health.silent());
    if (!health.warnings().isEmpty()) {
      texts(json, "warnings", health.warnings());
    }
    json.writeEndObject();
  }

  /**
   * Writes a shard's number and its keyspace, which is null if this node does not know it. During a
   * restart with new settings, another node may know more keyspaces.
   */
  private void number(JsonGenerator json, int shard) throws IOException {
    json.writeNumberField("shard", shard);
    Optional<Keyspace> keyspace = keyspaces.apply(shard);
    if (keyspace.isPresent()) {
      json.writeStringField("keyspace", keyspace.get().name());
    } else {
      json.writeNullField("keyspace");
    }
  }

  void node(JsonGenerator json, Status.Node node) throws IOException {
    json.writeStartObject();
    json.writeStringField("node", node.id().name());
    json.writeStringField("incarnation", incarnation(node.id()));
    json.writeStringField("version", node.version());
    json.writeNumberField("uptimeMillis", node.uptime().toMillis());
    json.writeBooleanField("ready", node.ready());
    json.writeStringField("readiness", node.readiness());
    json.writeArrayFieldStart("shards");
    for (Status.Replica replica : node.replicas()) {
      replica(json, replica);
    }
    json.writeEndArray();
    json.writeObjectFieldStart("memory");
    json.writeNumberField("used", node.memory().used());
    json.writeNumberField("limit", node.memory().limit());
    json.writeEndObject();
    json.writeEndObject();
  }

  private void replica(JsonGenerator json, Status.Replica replica) throws IOException {
    json.writeStartObject();
    number(json, replica.shard());
    json.writeStringField("role", RequestContext.word(replica.role()));
    json.writeStringField("recall", RequestContext.word(replica.recall()).replace('_', '-'));
    json.writeNumberField("term", replica.term());
    id(json, "votedFor", replica.votedFor());
    id(json, "leader", replica.leader());
    json.writeNumberField("commitIndex", replica.commitIndex());
    json.writeNumberField("appliedIndex", replica.appliedIndex());
    json.writeNumberField("lastIndex", replica.lastIndex());
    json.writeNumberField("keys", replica.keys());
    peers(json, "peers", replica.peers());
    json.writeEndObject();
  }

  /** Writes {@code warnings} of the node that answers only if there are some. */
  void cluster(JsonGenerator json, Status.Cluster cluster, List<String> warnings)
      throws IOException {
    json.writeStartObject();
    json.writeArrayFieldStart("nodes");
    for (Status.Member member : cluster.nodes()) {
      json.writeStartObject();
      json.writeStringField("node", member.id().name());
      json.writeStringField("incarnation", incarnation(member.id()));
      json.writeStringField("address", member.address());
      if (member.http().isPresent()) {
        json.writeStringField("http", member.http().get());
      } else {
        json.writeNullField("http");
      }
      json.writeStringField("state", member.state());
      json.writeBooleanField("reachable", member.reachable());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeArrayFieldStart("shards");
    for (Status.Shard shard : cluster.shards()) {
      shard(json, shard);
    }
    json.writeEndArray();
    if (!warnings.isEmpty()) {
      texts(json, "warnings", warnings);
    }
    json.writeEndObject();
  }

  void losses(JsonGenerator json, Status.Losses losses) throws IOException {
    json.writeStartObject();
    json.writeArrayFieldStart("nodes");
    for (Status.NodeLosses node : losses.nodes()) {
      json.writeStartObject();
      json.writeStringField("node", node.node().name());
      json.writeStringField("incarnation", incarnation(node.node()));
      json.writeNumberField("lost", node.lost());
      json.writeNumberField("dropped", node.dropped());
      json.writeArrayFieldStart("writes");
      for (Status.Loss loss : node.losses()) {
        json.writeStartObject();
        number(json, loss.shard());
        Json.writeBytes(json, "key", loss.key().bytes());
        Json.writeRevision(json, loss.revision().index());
        json.writeStringField("state", loss.lost() ? "lost" : "undecided");
        json.writeStringField("removedAt", Instant.ofEpochMilli(loss.removedAtMillis()).toString());
        json.writeStringField("why", loss.why());
        json.writeEndObject();
      }
      json.writeEndArray();
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeArrayFieldStart("silent");
    for (NodeId node : losses.silent()) {
      json.writeStartObject();
      json.writeStringField("node", node.name());
      json.writeStringField("incarnation", incarnation(node));
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  void moves(JsonGenerator json, List<ReplicaMove> moves) throws IOException {
    json.writeStartObject();
    json.writeArrayFieldStart("moves");
    for (ReplicaMove move : moves) {
      json.writeStartObject();
      number(json, move.shard());
      texts(json, "from", move.from());
      texts(json, "to", move.to());
      if (move.lag().isPresent()) {
        json.writeNumberField("lag", move.lag().get());
      }
      progress(json, move);
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  /** Writes what is known of it. */
  private static void progress(JsonGenerator json, ReplicaMove move) throws IOException {
    if (!move.why().isEmpty()) {
      json.writeStringField("why", move.why());
    }
    if (move.percent().isPresent()) {
      json.writeNumberField("percent", move.percent().get());
    }
    if (move.copy().isPresent()) {
      json.writeNumberField("copied", move.copy().get().copied());
      json.writeNumberField("bytes", move.copy().get().bytes());
      json.writeNumberField("bytesPerSecond", move.copy().get().bytesPerSecond());
    }
    if (!move.waitsFor().isEmpty()) {
      json.writeStringField("waitsFor", move.waitsFor());
    }
  }

  private static void texts(JsonGenerator json, String field, List<String> texts)
      throws IOException {
    json.writeArrayFieldStart(field);
    for (String text : texts) {
      json.writeString(text);
    }
    json.writeEndArray();
  }

  void shard(JsonGenerator json, Status.Shard shard) throws IOException {
    json.writeStartObject();
    number(json, shard.shard());
    id(json, "leader", shard.leader());
    json.writeNumberField("term", shard.term());
    json.writeNumberField("commitIndex", shard.commitIndex());
    peers(json, "replicas", shard.replicas());
    json.writeEndObject();
  }

  private static void peers(JsonGenerator json, String name, List<Status.Peer> peers)
      throws IOException {
    json.writeArrayFieldStart(name);
    for (Status.Peer peer : peers) {
      json.writeStartObject();
      json.writeStringField("node", peer.node().name());
      json.writeStringField("incarnation", incarnation(peer.node()));
      json.writeBooleanField("voter", peer.voter());
      if (peer.lag().isPresent()) {
        json.writeNumberField("lag", peer.lag().get());
      } else {
        json.writeNullField("lag");
      }
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private static void id(JsonGenerator json, String name, Optional<NodeId> id) throws IOException {
    if (id.isEmpty()) {
      json.writeNullField(name);
      return;
    }
    json.writeObjectFieldStart(name);
    json.writeStringField("node", id.get().name());
    json.writeStringField("incarnation", incarnation(id.get()));
    json.writeEndObject();
  }

  private static String incarnation(NodeId id) {
    return Long.toHexString(id.incarnation());
  }
}
