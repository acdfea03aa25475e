package dev.memdi.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.memdi.api.ScanPages;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;

/** Reads a list of keys, fields or members from a node, a page at a time. */
final class Pages {
  /** As many as a node returns at once by default. */
  private static final int PAGE = 100;

  private final NodeClient node;
  private final String target;
  private final boolean isFiltered;
  private boolean isTrimmed;
  private final String show;
  private long left;
  private String after = "";
  private final Queue<JsonNode> ahead = new ArrayDeque<>();
  private long rounds;

  /**
   * @param show the value of the parameter {@code show}; empty for none
   * @param limit of the elements of all pages
   * @param isFiltered whether the node leaves out keys, so that its limit counts others too
   */
  Pages(NodeClient node, String target, String show, long limit, boolean isFiltered) {
    this.isFiltered = isFiltered;
    this.node = node;
    this.target = target + (target.contains("?") ? "" : "?");
    this.show = show.isEmpty() ? "" : "&show=" + show;
    this.left = limit;
  }

  boolean hasNext() {
    return !ahead.isEmpty() || hasUnread();
  }

  private boolean hasUnread() {
    return rounds == 0 || (left > 0 && !after.isEmpty());
  }

  /** Whether the limit was reached before the end. */
  boolean isCut() {
    return isTrimmed || (left <= 0 && !after.isEmpty());
  }

  /** A long list reads ahead, so that it overtakes writers. */
  JsonNode next() throws IOException {
    if (ahead.isEmpty()) {
      int pages = ScanPages.size(PAGE, rounds++) / PAGE;
      do {
        ahead.add(read());
      } while (ahead.size() < pages && hasUnread());
    }
    return ahead.remove();
  }

  private JsonNode read() throws IOException {
    JsonNode page = ClusterCommand.parse(ask());
    after = page.path("next").asText();
    while (isFiltered
        && page.path("entries") instanceof ArrayNode all
        && all.size() > Math.max(0, left)) {
      all.remove(all.size() - 1);
      ((ObjectNode) page).remove("next"); // it would skip these keys
      isTrimmed = true;
    }
    for (JsonNode list : page) {
      left -= list.size();
    }
    return page;
  }

  private String ask() throws IOException {
    String limit = left < PAGE && !isFiltered ? "&limit=" + left : "";
    String from = after.isEmpty() ? "" : "&after=" + after; // is encoded
    return node.send("GET", (target + limit + from + show).replace("?&", "?"));
  }
}
