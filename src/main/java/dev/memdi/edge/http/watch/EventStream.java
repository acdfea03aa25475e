package dev.memdi.edge.http.watch;

import dev.memdi.api.Changes;
import dev.memdi.edge.http.route.Json;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Writes the frames of {@code text/event-stream}. A frame with only an ID dispatches no event, but
 * the client sends this ID as its next {@code Last-Event-ID}. Data fits in one line, since the JSON
 * has no line breaks.
 */
final class EventStream {
  private EventStream() {}

  /** The first frame, with the delay in milliseconds before a client reconnects. */
  static void opening(StringBuilder out) {
    out.append("retry: 1000\n\n");
  }

  static void position(StringBuilder out, String token) {
    out.append("id: ").append(token).append("\n\n");
  }

  /** A heartbeat: a comment, which clients ignore. */
  static void heartbeat(StringBuilder out) {
    out.append(": beat\n\n");
  }

  static void change(
      StringBuilder out, String token, int shard, long revision, List<Changes.Event> events) {
    byte[] data =
        Json.write(json -> {
          json.writeStartObject();
          json.writeNumberField("shard", shard);
          Json.writeRevision(json, revision);
          json.writeArrayFieldStart("changes");
          for (Changes.Event event : events) {
            json.writeStartObject();
            Json.writeBytes(json, "key", event.key().bytes());
            if (event.value().isPresent()) {
              Json.writeBytes(json, "value", event.value().get());
            } else {
              json.writeBooleanField("deleted", true);
            }
            json.writeEndObject();
          }
          json.writeEndArray();
          json.writeEndObject();
        });
    frame(out, token, "change", data);
  }

  /**
   * Reports that the history lacks the changes from {@code from} until before {@code to}. If {@code
   * to} is smaller, the shard has no revisions from {@code to} on.
   */
  static void gap(StringBuilder out, String token, int shard, long from, long to) {
    byte[] data =
        Json.write(json -> {
          json.writeStartObject();
          json.writeNumberField("shard", shard);
          json.writeNumberField("from", from);
          json.writeNumberField("to", to);
          json.writeEndObject();
        });
    frame(out, token, "gap", data);
  }

  private static void frame(StringBuilder out, String token, String event, byte[] data) {
    out.append("id: ").append(token).append("\nevent: ").append(event).append("\ndata: ");
    out.append(new String(data, StandardCharsets.UTF_8)).append("\n\n");
  }
}
