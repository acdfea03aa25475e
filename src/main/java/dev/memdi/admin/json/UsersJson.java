package dev.memdi.admin.json;

import java.util.List;

/**
 * The response of {@code GET /cluster/users}. It has no hashes.
 *
 * @param open whether clients that have not authenticated have any permission at this node
 */
public record UsersJson(boolean open, List<Entry> users) {
  /**
   * @param source {@code cluster}, or {@code file} for the file of users of the node that received
   *     the request
   * @param rules for keys, channels and commands; for a user of the file, its roles
   */
  public record Entry(String name, String source, List<String> flags, List<String> rules) {}
}
