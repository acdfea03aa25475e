package dev.memdi.admin.json;

import dev.memdi.admin.json.RecordJson.OmitIfEmpty;
import java.util.List;
import java.util.Optional;

/** The response of a registry: the nodes that have reported to it. */
public record RegistryJson(List<Node> nodes) {
  public record Node(
      String name,
      String host,
      int port,
      @OmitIfEmpty Optional<String> cluster,
      @OmitIfEmpty String clusterName) {}
}
