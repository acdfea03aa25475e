package dev.memdi.cli.admin;

import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.json.PlacementJson;
import java.io.PrintWriter;
import java.util.Optional;

/** Reads the parts of a node's answer about placement, as text for a terminal. */
final class PlacementText {
  static final String NO_ANSWER = "no answer";

  private PlacementText() {}

  static String bytes(Optional<Long> number) {
    return number.map(ProgressPrinter::bytes).orElse("");
  }

  /** Says why the balancer has changed a shard. An unknown reason stays as it is. */
  static String reason(String why) {
    return switch (why) {
      case "adopted" -> ""; // the replicas are where they were
      case "copies" -> "a copy was missing";
      case "drain" -> "a node is drained";
      case "zones" -> "spread over zones";
      case "full" -> "a node was full";
      case "space" -> "more room elsewhere";
      case "leaders" -> "spread the leaders";
      case "requests" -> "leader follows requests";
      case "stalled" -> "a move got stuck";
      default -> why;
    };
  }

  /** Prints what the balancer does and what it can't do, if there is one. */
  static void printBalancer(PlacementJson placement, PrintWriter out) {
    placement
        .balancer()
        .ifPresent(balancer -> {
          if (!balancer.detail().isEmpty()) {
            out.println();
            out.println("Balancer: " + balancer.detail());
          }
          balancer.obstacles().forEach(obstacle -> out.println("  " + obstacle));
        });
  }
}
