package dev.memdi.edge.http.watch;

import dev.memdi.api.Changes;
import dev.memdi.edge.http.route.Json;
import java.io.OutputStream;
import java.util.List;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;

/**
 * Writes the frames of {@code text/event-stream}. A frame with only an ID dispatches no event, but
 * the client sends this ID as its next {@code Last-Event-ID}. Data fits in one line, since the JSON
 * has no line breaks.
 */
final class EventStream {
  private final ByteStringBuilder frames = ByteString.createBuilder();

  /** The first frame, with the delay in milliseconds before a client reconnects. */
  void opening() {
    append("retry: 1000\n\n");
  }

  void position(String token) {
    append("id: " + token + "\n\n");
  }

  /** A heartbeat: a comment, which clients ignore. */
  void heartbeat() {
    append(": beat\n\n");
  }

  void change(String token, int shard, long revision, List<Changes.Event> events) {
    frame(
        token,
        "change",
        json -> {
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
        });
  }

  /**
   * Reports that the history lacks the changes from {@code from} until before {@code to}. If {@code
   * to} is smaller, the shard has no revisions from {@code to} on.
   */
  void gap(String token, int shard, long from, long to) {
    frame(
        token,
        "gap",
        json -> {
          json.writeNumberField("shard", shard);
          json.writeNumberField("from", from);
          json.writeNumberField("to", to);
        });
  }

  int length() {
    return frames.length();
  }

  ByteString bytes() {
    return frames.result();
  }

  private void frame(String token, String event, Json.Writing fields) {
    append("id: " + token + "\nevent: " + event + "\ndata: ");
    Json.write(Json.object(fields), new Pieces());
    append("\n\n");
  }

  private void append(String text) {
    frames.append(ByteString.fromString(text));
  }

  /** Appends each piece by itself, since a growing array would hold a large value three times. */
  private final class Pieces extends OutputStream {
    @Override
    public void write(int next) {
      frames.putByte((byte) next);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      frames.append(ByteString.fromArray(bytes, offset, length));
    }
  }
}
