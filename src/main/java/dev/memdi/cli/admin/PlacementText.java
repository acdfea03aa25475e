package dev.memdi.cli.admin;

import dev.memdi.admin.json.PlacementJson;
import dev.memdi.api.ByteSize;
import java.io.PrintWriter;
import java.util.Optional;

/** Formats parts of the cluster's placement for a terminal. */
final class PlacementText {
  static final String NO_ANSWER = "no answer";

  private PlacementText() {}

  static String bytes(Optional<Long> number) {
    return number.map(ByteSize::text).orElse("");
  }

  /** Explains why the balancer has changed a shard. An unknown reason stays as it is. */
  static String reason(String why) {
    return switch (why) {
      case "adopted" -> ""; // the replicas are where they were
      case "copies" -> "a replica was missing";
      case "drain" -> "a node is drained";
      case "zones" -> "spread over zones";
      case "full" -> "a node was full";
      case "space" -> "more capacity elsewhere";
      case "leaders" -> "spread the leaders";
      case "requests" -> "leader follows requests"; // stored by earlier releases
      case "stalled" -> "a move got stuck";
      default -> why;
    };
  }

  /** Prints the balancer's current work and its obstacles. */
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
