package dev.memdi.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.cli.terminal.ProgressPrinter;
import java.io.PrintWriter;
import java.util.stream.Collectors;

/** Reads the parts of a node's answer about placement, as text for a terminal. */
final class PlacementAnswer {
  static final String ROUTE = "/cluster/placement";
  static final String NO_ANSWER = "no answer";

  private PlacementAnswer() {}

  /** Empty if the value is unknown. */
  static String text(JsonNode value) {
    return value.isNull() ? "" : value.asText();
  }

  static String bytes(JsonNode number) {
    return number.isNumber() ? ProgressPrinter.bytes(number.asLong()) : "";
  }

  static String names(JsonNode nodes) {
    return nodes.valueStream().map(JsonNode::asText).collect(Collectors.joining(","));
  }

  /** Says why the balancer has changed a shard. An unknown reason stays as it is. */
  static String reason(JsonNode why) {
    return switch (text(why)) {
      case "adopted" -> ""; // the replicas are where they were
      case "copies" -> "a copy was missing";
      case "drain" -> "a node is drained";
      case "zones" -> "spread over zones";
      case "full" -> "a node was full";
      case "space" -> "more room elsewhere";
      case "leaders" -> "spread the leaders";
      case "requests" -> "leader follows requests";
      case "stalled" -> "a move got stuck";
      default -> text(why);
    };
  }

  /** Prints what the balancer does and what it can't do, if there is one. */
  static void printBalancer(JsonNode placement, PrintWriter out) {
    JsonNode balancer = placement.path("balancer");
    String detail = text(balancer.path("detail"));
    if (!detail.isEmpty()) {
      out.println();
      out.println("Balancer: " + detail);
    }
    for (JsonNode obstacle : balancer.path("obstacles")) {
      out.println("  " + obstacle.asText());
    }
  }
}
