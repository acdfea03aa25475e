package dev.memdi.cli.admin;

import dev.memdi.admin.json.CatalogJson;
import dev.memdi.admin.json.Endpoint;
import dev.memdi.api.CatalogState;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.CommandGroup;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.NodesOption;
import dev.memdi.cli.terminal.Confirmation;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * {@code memdi catalog}: the settings, replica assignments, created keyspaces and operations of the
 * cluster.
 */
@Command(
    name = "catalog",
    description =
        "Rebuilds the catalog: the settings, moves, created keyspaces and operations of the"
            + " cluster.",
    subcommands = CatalogCommand.Rebuild.class)
public final class CatalogCommand extends CommandGroup {

  @SuppressWarnings("unused") // subcommands read it
  @Mixin
  private NodesOption at = new NodesOption();

  @Command(
      name = "rebuild",
      description = {
        "Rebuilds the cluster's catalog from the newest cached catalog of any node.",
        "",
        "Use it if a majority of the disks with the catalog is lost for good, or of the memories"
            + " in a cluster without disks. Start all other nodes first: one of them may have a"
            + " newer one. A catalog that has a leader is left as it is.",
        ""
      })
  public static final class Rebuild extends ClusterCommand {

    @Mixin private Confirmation.Typed confirmation;

    @Override
    protected void run(NodeClient node) throws IOException {
      confirmation.requirePossible();
      CatalogJson catalog = node.get(Endpoint.CATALOG.with("?timeout=15s"));
      if (catalog.answers()) {
        throw new IOException("the catalog has a leader, so there is nothing to rebuild");
      }
      if (catalog.copies().isEmpty()) {
        throw new IOException("the node has not joined the cluster yet: try again");
      }
      err().println(loss(catalog));
      confirmation.ask(
          "Type rebuild to continue: ", "rebuild", "the catalog stays as it is", err());
      submit(node, Endpoint.REBUILD_CATALOG.with("?timeout=50s"));
    }

    /** Describes the changes that the rebuilt catalog may lack. */
    private static String loss(CatalogJson catalog) {
      CatalogState.Copy newest = catalog.copies().getFirst();
      String source =
          newest.revision() == 0
              ? "No node has a cached catalog, so the new one will be empty."
              : "The newest cached catalog is on %s, at revision %d. Changes after it are lost."
                  .formatted(newest.node(), newest.revision());
      String silent = String.join(", ", catalog.silent());
      return silent.isEmpty()
          ? source + " All nodes have answered."
          : source + " These nodes did not answer, and may have a newer one: " + silent;
    }
  }
}
