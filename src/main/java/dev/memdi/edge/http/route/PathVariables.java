package dev.memdi.edge.http.route;

import dev.memdi.api.Bytes;
import java.util.List;

/**
 * The segments of a request's path that are variables in the template of its route, in their order.
 * They are still percent-encoded.
 */
public record PathVariables(List<String> segments) {
  public PathVariables {
    segments = List.copyOf(segments);
  }

  public Bytes bytes(int index) {
    String segment = segments.get(index);
    return PercentCoding.decodeSegment(segment)
        .orElseThrow(
            () -> Rejection.invalid("the path has an invalid escape: '%s'".formatted(segment)));
  }

  /** The first variable as text. */
  public String text() {
    return Utf8.text(bytes(0))
        .orElseThrow(
            () -> Rejection.invalid("the path is not UTF-8: '%s'".formatted(segments.getFirst())));
  }

  /** The first variable as a shard number; the shard may not exist. */
  public int shard() {
    String shard = text();
    if (!shard.matches("\\d{1,9}")) {
      throw Rejection.invalid("'%s' is not the number of a shard".formatted(shard));
    }
    return Integer.parseInt(shard);
  }
}
