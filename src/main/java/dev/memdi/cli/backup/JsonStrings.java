package dev.memdi.cli.backup;

import static dev.memdi.config.RequestDefaults.MAX_TTL;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.memdi.api.Result;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.recovery.backup.Part;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Writes the strings of a backup to a node of release 0.3 or earlier, which lacks {@code /strings}.
 * These routes refuse the empty key, and limit TTLs.
 *
 * @param parameters the query of each write
 */
record JsonStrings(NodeClient node, Part.Keyspace keyspace, String parameters) {
  /** The keys of one {@code /mset}, which may be a transaction of several shards. */
  private static final int MAX_KEYS = 256;

  void write(List<Result.Entry> entries) throws IOException {
    if (KeyspaceList.wantsContexts(keyspace)) {
      for (Result.Entry entry : entries) {
        String query = "?read=quorum&timeout=15s&keyspace=" + keyspace.name();
        String context = node.context(RestoredKeys.path(entry.key()) + query);
        put(entry, Map.of(NodeClient.CONTEXT, context));
      }
    } else if (entries.size() == 1) {
      put(entries.getFirst(), Map.of()); // in JSON, the largest value would not fit
    } else {
      for (int from = 0; from < entries.size(); from += MAX_KEYS) {
        setMany(entries.subList(from, Math.min(entries.size(), from + MAX_KEYS)));
      }
    }
  }

  private void setMany(List<Result.Entry> entries) throws IOException {
    ObjectNode body = JsonNodeFactory.instance.objectNode();
    ArrayNode sets = body.putArray("sets");
    for (Result.Entry entry : entries) {
      ObjectNode set = sets.addObject();
      set.put("keyBase64", entry.key().bytes().array());
      set.put("valueBase64", entry.value().array());
      entry.ttl().ifPresent(ttl -> set.put("ttl", text(ttl)));
    }
    node.send("POST", "/mset" + parameters, body.toString());
  }

  private void put(Result.Entry entry, Map<String, String> headers) throws IOException {
    String ttl = entry.ttl().map(left -> "&ttl=" + text(left)).orElse("");
    node.writeKey(
        "PUT", RestoredKeys.path(entry.key()) + parameters + ttl, headers, entry.value().array());
  }

  private static String text(Duration ttl) {
    return Math.clamp(ttl.toMillis(), 1, MAX_TTL.toMillis()) + "ms";
  }
}
