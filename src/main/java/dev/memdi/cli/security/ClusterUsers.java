package dev.memdi.cli.security;

import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.memdi.admin.json.Endpoint;
import dev.memdi.admin.json.UsersJson;
import dev.memdi.admin.json.VerdictJson;
import dev.memdi.api.admin.AdminCommand.ChangeUser;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.NodesOption;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The users of a cluster, as {@code memdi user} reaches them through a node. */
public record ClusterUsers(NodeClient node) {
  /** Whether a node answers that has such users. Another program may have the port. */
  static boolean areAt(NodesOption.Nodes nodes) {
    try {
      return ClusterCommand.parse(nodes.client().send(Endpoint.USERS)).has("open");
    } catch (NodeClient.RefusedException e) {
      return Stream.of("unauthenticated", "denied", "unavailable", "not-ready").anyMatch(e::is);
    } catch (IOException e) {
      return false;
    }
  }

  public UsersJson list() throws IOException {
    return node.get(Endpoint.USERS);
  }

  /** Returns the node's message. */
  public String change(String name, List<String> rules, ChangeUser.Expected expected)
      throws IOException {
    String body = new JsonMapper().writeValueAsString(Map.of("rules", rules));
    String query = "&expect=" + expected.name().toLowerCase(Locale.ROOT);
    return message(node.send(target(Endpoint.CHANGE_USER, name).with(query), body));
  }

  /** Returns the node's message. */
  public String remove(String name) throws IOException {
    return message(node.send(target(Endpoint.REMOVE_USER, name)));
  }

  private static Endpoint<?> target(Endpoint<?> command, String name) {
    return command.at(ClusterCommand.escape(name)).with(ClusterCommand.query(Map.of()));
  }

  private String message(String answer) throws IOException {
    return "Cluster at %s: %s"
        .formatted(node.reached(), ClusterCommand.parse(answer, VerdictJson.class).message());
  }
}
