package dev.memdi.edge.http.admin;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.memdi.api.Keyspace;
import dev.memdi.api.KeyspaceSize;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Quota;
import dev.memdi.config.LiveSettings;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.routing.Router;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Writes the settings of keyspaces as JSON. */
final class KeyspacesJson {
  private KeyspacesJson() {}

  /**
   * @param unused the nodes that have unused data of a keyspace on disk, by the keyspace
   */
  static void write(
      JsonGenerator json,
      List<Router> routers,
      Map<String, List<String>> unused,
      LiveSettings settings)
      throws IOException {
    json.writeStartObject();
    json.writeArrayFieldStart("keyspaces");
    for (Router router : routers) {
      write(json, settings.keyspace(router.keyspace()), router);
    }
    json.writeEndArray();
    if (!unused.isEmpty()) {
      unused(json, unused);
    }
    json.writeEndObject();
  }

  private static void unused(JsonGenerator json, Map<String, List<String>> unused)
      throws IOException {
    json.writeArrayFieldStart("unused");
    for (Map.Entry<String, List<String>> keyspace : unused.entrySet()) {
      json.writeStartObject();
      json.writeStringField("keyspace", keyspace.getKey());
      json.writeArrayFieldStart("nodes");
      for (String node : keyspace.getValue()) {
        json.writeString(node);
      }
      json.writeEndArray();
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private static void write(JsonGenerator json, Keyspace keyspace, Router router)
      throws IOException {
    json.writeStartObject();
    json.writeStringField("keyspace", keyspace.name());
    if (keyspace.isLeaderless()) {
      // between the two, so that "memdi backup" of earlier versions overlooks the keyspace
      json.writeStringField("mode", "leaderless");
    }
    json.writeNumberField("firstShard", keyspace.first());
    json.writeNumberField("shards", keyspace.shards());
    json.writeStringField("durability", RequestContext.word(keyspace.durability()));
    json.writeStringField("onMajorityLoss", RequestContext.word(keyspace.onMajorityLoss()));
    json.writeStringField("ack", RequestContext.word(keyspace.ack()));
    json.writeStringField("read", RequestContext.word(keyspace.read()));
    if (!keyspace.isLeaderless()) {
      json.writeStringField("mode", "leader");
    }
    if (router.leaderless().isPresent()) {
      leaderless(json, router.leaderless().get());
    }
    Optional<KeyspaceSize> size = router.size();
    if (size.isPresent()) {
      json.writeNumberField("keys", size.get().keys());
      json.writeNumberField("bytes", size.get().bytes());
    }
    quota(json, keyspace.quota());
    json.writeEndObject();
  }

  private static void leaderless(JsonGenerator json, LeaderlessKeyspace keyspace)
      throws IOException {
    if (keyspace.copies() != LeaderlessKeyspace.EVERYWHERE) {
      json.writeNumberField("copies", keyspace.copies());
    }
    json.writeStringField("merge", keyspace.siblings().shown() ? "siblings" : "last");
    if (keyspace.siblings().shown()) {
      json.writeStringField("blind", RequestContext.word(keyspace.siblings().blind()));
    }
  }

  /** Writes the limits that there are. */
  private static void quota(JsonGenerator json, Quota quota) throws IOException {
    if (quota.equals(Quota.NONE)) {
      return;
    }
    json.writeObjectFieldStart("quota");
    if (quota.bytes() > 0) {
      json.writeNumberField("bytes", quota.bytes());
    }
    if (quota.keys() > 0) {
      json.writeNumberField("keys", quota.keys());
    }
    if (quota.writesPerSecond() > 0) {
      json.writeNumberField("writesPerSecond", quota.writesPerSecond());
    }
    json.writeEndObject();
  }
}
