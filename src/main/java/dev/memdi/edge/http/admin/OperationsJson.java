package dev.memdi.edge.http.admin;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.memdi.api.ClusterOperation;
import java.io.IOException;
import java.time.Instant;
import java.util.List;

/** Writes the operations of a cluster as JSON. */
final class OperationsJson {
  private OperationsJson() {}

  /**
   * @param from the revision that was asked for
   */
  static void write(JsonGenerator json, List<ClusterOperation> operations, long from)
      throws IOException {
    json.writeStartObject();
    json.writeArrayFieldStart("operations");
    for (ClusterOperation operation : operations) {
      json.writeStartObject();
      json.writeNumberField("revision", operation.revision().index());
      json.writeStringField("at", Instant.ofEpochMilli(operation.epochMillis()).toString());
      json.writeStringField("node", operation.node());
      if (!operation.user().isEmpty()) {
        json.writeStringField("user", operation.user());
      }
      json.writeStringField("action", operation.action());
      json.writeStringField("target", operation.target());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeNumberField(
        "next", operations.isEmpty() ? from : operations.getLast().revision().index() + 1);
    json.writeEndObject();
  }
}
