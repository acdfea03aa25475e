package dev.memdi.cli.admin;

import dev.memdi.admin.json.Endpoint;
import dev.memdi.admin.json.PlacementJson;
import dev.memdi.admin.json.VerdictJson;
import dev.memdi.cli.client.NodeClient;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code memdi drain}: moves all replicas away from a node. */
@Command(
    name = "drain",
    description = {
      "Moves all replicas away from a node, which stays in the cluster and serves clients. Other"
          + " nodes need free capacity for them.",
      "",
      "The command returns once the cluster accepts it, and names the replicas that can't move."
          + " Repeat it to see the progress.",
      ""
    })
public final class DrainCommand extends MembershipCommands.OfNode {

  /** The states of the balancer that show that it has seen the drain. */
  private static final List<String> ANSWERS = List.of("moving", "blocked");

  private static final long BALANCER_ANSWERS_IN_NANOS = 10_000_000_000L;
  private static final long PAUSE_MILLIS = 500;

  @Option(
      names = "--undo",
      description = "Cancel the drain. The node keeps its remaining replicas.")
  private boolean undo;

  @Option(names = "--wait", description = "Wait until the node has no replica any more.")
  private boolean wait;

  private boolean wasDraining;

  @Override
  protected void run(NodeClient node) throws IOException, InterruptedException {
    require(!(undo && wait), "--undo is done at once: leave out --wait");
    var command = undo ? Endpoint.CANCEL_DRAIN : Endpoint.DRAIN_NODE;
    String answer = submit(node, command.at(escape(name)).with("?timeout=15s"));
    if (!undo && !wait && !wantsJson() && parse(answer, VerdictJson.class).obstacles().isEmpty()) {
      printLateAnswer(node);
    }
    if (wait) {
      String end = await(node, Endpoint.PLACEMENT, this::progress);
      if (!printedAsJson(end)) {
        out().println(name + " has no replica any more.");
      }
    }
  }

  /** Polls for the balancer's obstacles, since they may come after the node has answered. */
  private void printLateAnswer(NodeClient node) throws IOException, InterruptedException {
    long begun = System.nanoTime();
    while (System.nanoTime() - begun < BALANCER_ANSWERS_IN_NANOS) {
      PlacementJson placement = node.get(Endpoint.PLACEMENT);
      if (target(placement).filter(target -> target.holds() > 0).isEmpty()) {
        return;
      }
      if (placement.balancer().filter(balancer -> ANSWERS.contains(balancer.cause())).isPresent()) {
        PlacementText.printBalancer(placement, out());
        return;
      }
      Thread.sleep(PAUSE_MILLIS);
    }
    out().println("The balancer has not answered yet: memdi nodes shows what it does.");
  }

  private Optional<PlacementJson.Node> target(PlacementJson placement) {
    return placement.nodes().stream().filter(node -> node.node().equals(name)).findFirst();
  }

  private Optional<String> progress(PlacementJson placement) throws IOException {
    Optional<PlacementJson.Node> target = target(placement);
    if (target.isEmpty()) {
      return Optional.empty();
    }
    int replicas = target.get().holds();
    boolean isDraining = target.get().state().equals("draining");
    if (replicas == 0 && (isDraining ? target.get().drained().orElse(true) : wasDraining)) {
      return Optional.empty();
    }
    if (wasDraining && !isDraining) {
      throw new IOException(name + " is not draining any more: somebody has cancelled the drain");
    }
    wasDraining = isDraining; // the node that answers may learn of the drain later
    StringBuilder text =
        new StringBuilder(
            replicas == 0
                ? name
                    + " may still have a replica of the cluster's catalog, or of leaderless partitions"
                : name + " still has replicas of " + replicas + " shards");
    for (String obstacle :
        placement.balancer().map(PlacementJson.Balancer::obstacles).orElse(List.of())) {
      text.append(System.lineSeparator()).append("  ").append(obstacle);
    }
    return Optional.of(text.toString());
  }
}
