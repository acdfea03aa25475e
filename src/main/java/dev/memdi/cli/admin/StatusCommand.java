package dev.memdi.cli.admin;

import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.json.HealthJson;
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
  protected void run(NodeClient node) throws IOException, InterruptedException {
    String answer = settled(node, "/cluster/health", HealthJson.class, HealthJson::well);
    HealthJson health = parse(answer, HealthJson.class);
    if (!printed(answer)) {
      out().println(health.summary());
      if (health.problems().size() > 1) {
        health.problems().forEach(problem -> out().println("  " + problem));
      }
      health.warnings().forEach(warning -> out().println("Warning: " + warning));
    }
    if (!health.well()) {
      fail();
    }
  }
}
