package dev.memdi.multijvm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads hundreds of keys with a few requests. */
final class ManyKeys {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int AT_ONCE = 500;

  private ManyKeys() {}

  /**
   * The values of those keys that have one, seen through {@code node}. Keys and values are of plain
   * letters.
   */
  static Map<Key, Bytes> read(Node node, List<Key> keys) {
    Map<Key, Bytes> values = new HashMap<>();
    for (int from = 0; from < keys.size(); from += AT_ONCE) {
      BodyPublisher request = request(keys.subList(from, Math.min(from + AT_ONCE, keys.size())));
      Await.until(
          "a read of many keys",
          () -> {
            HttpResponse<String> answer = node.send("POST", "/mget", request);
            if (answer.statusCode() != 200) {
              return Optional.of(answer.body());
            }
            add(answer.body(), values);
            return Optional.empty();
          });
    }
    return values;
  }

  private static BodyPublisher request(List<Key> keys) {
    ObjectNode body = JSON.createObjectNode();
    ArrayNode names = body.putArray("keys");
    keys.forEach(key -> names.add(key.bytes().utf8()));
    return BodyPublishers.ofString(body.toString());
  }

  private static void add(String answer, Map<Key, Bytes> values) throws IOException {
    for (JsonNode result : JSON.readTree(answer).path("results")) {
      if (result.path("found").asBoolean()) {
        values.put(
            Key.utf8(result.path("key").asText()), Bytes.utf8(result.path("value").asText()));
      }
    }
  }
}
