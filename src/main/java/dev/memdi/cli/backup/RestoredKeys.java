package dev.memdi.cli.backup;

import static dev.memdi.config.RequestDefaults.LONGEST_TTL;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.memdi.api.Key;
import dev.memdi.api.Result;
import dev.memdi.api.codec.CopyStream;
import dev.memdi.cli.client.NodeClient;
import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/** Writes keys of a backup into a cluster. If a method throws, some of them may have been set. */
public final class RestoredKeys {
  private static final String PARAMETERS = "?ack=quorum&timeout=15s&keyspace=";

  private final NodeClient node;

  public RestoredKeys(NodeClient node) {
    this.node = node;
  }

  void setCollections(String keyspace, List<Result.Entry> parts) throws IOException {
    node.writeKey(
        "POST",
        "/collections" + PARAMETERS + keyspace,
        Map.of(),
        CopyStream.pageBytes(parts).array());
  }

  public void set(String keyspace, List<Result.Entry> entries) throws IOException {
    if (entries.size() == 1) {
      set(keyspace, entries.getFirst(), Map.of());
      return;
    }
    ObjectNode body = JsonNodeFactory.instance.objectNode();
    ArrayNode sets = body.putArray("sets");
    for (Result.Entry entry : entries) {
      ObjectNode set = sets.addObject();
      set.put("keyBase64", entry.key().bytes().array());
      set.put("valueBase64", entry.value().array());
      entry.ttl().ifPresent(ttl -> set.put("ttl", text(ttl)));
    }
    node.send("POST", "/mset" + PARAMETERS + keyspace, body.toString());
  }

  /**
   * Replaces all siblings of each key. For keyspaces in which a write without a causal context adds
   * a sibling or is refused.
   */
  void replace(String keyspace, List<Result.Entry> entries) throws IOException {
    for (Result.Entry entry : entries) {
      String context =
          node.context(path(entry.key()) + "?read=quorum&timeout=15s&keyspace=" + keyspace);
      set(keyspace, entry, Map.of(NodeClient.CONTEXT, context));
    }
  }

  private void set(String keyspace, Result.Entry entry, Map<String, String> headers)
      throws IOException {
    String ttl = entry.ttl().map(left -> "&ttl=" + text(left)).orElse("");
    node.writeKey(
        "PUT", path(entry.key()) + PARAMETERS + keyspace + ttl, headers, entry.value().array());
  }

  private static String text(Duration ttl) {
    Duration within = ttl.compareTo(LONGEST_TTL) > 0 ? LONGEST_TTL : ttl;
    return Math.max(1, within.toMillis()) + "ms";
  }

  private static String path(Key key) {
    return "/kv/" + HexFormat.of().withPrefix("%").withUpperCase().formatHex(key.bytes().array());
  }
}
