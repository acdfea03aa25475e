package dev.memdi.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.ProgressWait;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code memdi drain}: moves all replicas away from a node. */
@Command(
    name = "drain",
    description = {
      "Moves all replicas away from a node, which stays in the cluster and serves clients. Other"
          + " nodes need room for them.",
      "",
      "The command ends when the order is given, and names what can't move. Repeat it to see the"
          + " progress.",
      ""
    })
public final class DrainCommand extends ClusterCommand {
  private static final String DRAINING = "draining";

  /** What a balancer says when it has seen the order. */
  private static final List<String> ANSWERS = List.of("moving", "blocked");

  private static final long BALANCER_ANSWERS_IN_NANOS = 10_000_000_000L;
  private static final long PAUSE_MILLIS = 500;

  @Option(names = "--undo", description = "Let the node keep the replicas that it still has.")
  private boolean undo;

  @Option(names = "--wait", description = "Wait until the node has no replica any more.")
  private boolean wait;

  @Parameters(paramLabel = "NODE", description = "The name of the node.")
  private String name = "";

  private boolean wasDraining;

  @Override
  public void run(NodeClient node) throws IOException, InterruptedException {
    if (undo && wait) {
      throw wrong("--undo is done at once: leave out --wait");
    }
    String answer =
        order(
            node,
            undo ? "DELETE" : "POST",
            "/cluster/nodes/%s/drain?timeout=15s".formatted(escape(name)));
    if (!undo && !wait && !wantsJson() && parse(answer).path("obstacles").isEmpty()) {
      printLateAnswer(node);
    }
    if (wait) {
      String end =
          new ProgressWait(err())
              .until(() -> node.send("GET", PlacementAnswer.ROUTE), this::progress);
      if (!printed(end)) {
        out().println(name + " has no replica any more.");
      }
    }
  }

  /** The balancer may need longer than the node waits for it. */
  private void printLateAnswer(NodeClient node) throws IOException, InterruptedException {
    long begun = System.nanoTime();
    while (System.nanoTime() - begun < BALANCER_ANSWERS_IN_NANOS) {
      JsonNode placement = parse(node.send("GET", PlacementAnswer.ROUTE));
      if (drained(placement).path("holds").asInt() == 0) {
        return;
      }
      if (ANSWERS.contains(placement.path("balancer").path("cause").asText())) {
        PlacementAnswer.printBalancer(placement, out());
        return;
      }
      Thread.sleep(PAUSE_MILLIS);
    }
    out().println("The balancer has not answered yet: memdi nodes shows what it does.");
  }

  private JsonNode drained(JsonNode placement) {
    return placement
        .path("nodes")
        .valueStream()
        .filter(node -> node.path("node").asText().equals(name))
        .findFirst()
        .orElse(placement.path("none"));
  }

  private Optional<String> progress(JsonNode placement) throws IOException {
    JsonNode drained = drained(placement);
    int replicas = drained.path("holds").asInt();
    boolean isDraining = drained.path("state").asText().equals(DRAINING);
    boolean isEmpty = isDraining ? drained.path("drained").asBoolean(true) : wasDraining;
    if (drained.isMissingNode() || (replicas == 0 && isEmpty)) {
      return Optional.empty();
    }
    if (wasDraining && !isDraining) {
      throw new IOException(name + " is not draining any more: somebody took the order back");
    }
    wasDraining = isDraining; // the node that answers may hear of the order later
    StringBuilder text =
        new StringBuilder(
            replicas == 0
                ? name + " may still have a replica of the cluster's catalog"
                : name + " still has replicas of " + replicas + " shards");
    for (JsonNode obstacle : placement.path("balancer").path("obstacles")) {
      text.append(System.lineSeparator()).append("  ").append(obstacle.asText());
    }
    return Optional.of(text.toString());
  }
}
