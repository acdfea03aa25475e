package dev.memdi.cli.admin;

import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.json.KeyspacesJson;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code memdi keyspace quota}: shows or changes the quota of a keyspace. */
@Command(
    name = "quota",
    description = {
      "Shows the quota of a keyspace, or changes it. Limits that are not given are taken away then.",
      "",
      "  memdi keyspace quota carts",
      "  memdi keyspace quota carts --bytes 1GiB",
      "  memdi keyspace quota carts --none",
      ""
    })
public final class QuotaCommand extends ClusterCommand {
  @Parameters(paramLabel = "NAME", description = "The name of the keyspace.")
  private String name = "";

  @Mixin private QuotaOptions quota = new QuotaOptions();

  @Option(names = "--none", description = "Take all limits away.")
  private boolean none;

  @Override
  protected void run(NodeClient node) throws IOException {
    Map<String, String> limits = quota.parameters();
    if (none && !limits.isEmpty()) {
      throw wrong("--none takes all limits away: leave out the others");
    }
    String target = "/cluster/keyspaces/" + escape(name) + "/quota";
    if (none) {
      order(node, "DELETE", target + query(limits));
    } else if (limits.isEmpty()) {
      show(node);
    } else {
      order(node, "PUT", target + query(limits));
    }
  }

  private void show(NodeClient node) throws IOException {
    String answer = node.send("GET", KeyspacesJson.ROUTE);
    List<KeyspacesJson.Entry> all = parse(answer, KeyspacesJson.class).keyspaces();
    int index = all.stream().map(KeyspacesJson.Entry::keyspace).toList().indexOf(name);
    if (index < 0) {
      throw new NodeClient.RefusedException(404, false, "there is no keyspace " + name);
    }
    // --json prints the node's own object, with the fields of later releases
    if (!printed(parse(answer).at("/keyspaces/" + index).toString())) {
      Optional<String> limits = all.get(index).quota().map(ListKeyspacesCommand::limits);
      out()
          .printf(
              "keyspace %s has %s%n", name, limits.map("a quota of "::concat).orElse("no quota"));
    }
  }
}
