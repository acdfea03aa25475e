package dev.memdi.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import java.io.IOException;
import picocli.CommandLine.Command;

/** {@code memdi status}: says whether a cluster is well. */
@Command(
    name = "status",
    description = {
      "Says whether the cluster is well: a write and a read would succeed in every keyspace, and"
          + " every shard has all its copies. If it is not, says what is wrong and what still works,"
          + " and ends with exit code 1.",
      ""
    })
public final class StatusCommand extends ClusterCommand {
  @Override
  public void run(NodeClient node) throws IOException, InterruptedException {
    String answer = settled(node, "/cluster/health", report -> report.path("well").asBoolean());
    JsonNode health = parse(answer);
    if (!printed(answer)) {
      out().println(health.path("summary").asText());
      if (health.path("problems").size() > 1) {
        health.path("problems").forEach(problem -> out().println("  " + problem.asText()));
      }
      health.path("warnings").forEach(warning -> out().println("Warning: " + warning.asText()));
    }
    if (!health.path("well").asBoolean()) {
      fail();
    }
  }
}
