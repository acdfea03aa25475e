package dev.memdi.admin.json;

import dev.memdi.admin.json.RecordJson.NullIfEmpty;
import java.util.List;

/** The response of {@code GET /access/me}. The lists of permissions hold prefixes of names. */
public record AccessJson(
    @NullIfEmpty String user,
    List<String> roles,
    List<String> cluster,
    List<Keys> keyspaces,
    Channels channels) {
  public record Keys(String keyspace, List<String> read, List<String> write) {}

  public record Channels(List<String> publish, List<String> subscribe) {}
}
